// Dates and times of counterparts as records have them, RFC 3339 in UTC or a plain date, and back
// as a counterpart wants them: by patterns, in the time of a place. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"
#include "runtime/integration/mapping/date_pattern.hpp"
#include "runtime/integration/mapping/zones.hpp"

namespace mainstay::integration {

struct DateForm {
  std::optional<DatePattern> pattern;  // of what is read; none: RFC 3339, or a date alone
  ZonePtr zone;                        // whose clocks a text shows that has no offset
  std::optional<DatePattern> as;       // of what is written; none: RFC 3339 in UTC
  ZonePtr as_zone;                     // whose clocks `as` writes; null: those of the text
};

// Errors: invalid_argument: no whole date is read, or there is no way to know the offset.
Result<void> check_form(const DateForm& form);

// Sets `is_guess` if the result depends on a local time that was repeated or skipped.
// Errors: invalid_argument. REQUIRES: the form is good.
Result<std::string> date_text(std::string_view text, const DateForm& form,
                              bool* is_guess = nullptr);

}  // namespace mainstay::integration
