// Converts dates and times between the formats of external systems and the format of records.
// Records hold RFC 3339 times in UTC, or plain dates. An external format consists of a pattern and
// a time zone. All functions are pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"
#include "runtime/base/time_zone.hpp"
#include "runtime/integration/mapping/date_pattern.hpp"

namespace mainstay::integration {

// Describes one conversion: how the input is read, and how the output is written.
struct DateForm {
  // The input pattern. By default, the input is RFC 3339 or a plain date.
  std::optional<DatePattern> pattern;
  ZonePtr zone;                   // The time zone of an input that has no UTC offset.
  std::optional<DatePattern> as;  // The output pattern. By default, the output is RFC 3339 in UTC.
  // The time zone of the output of `as`. If null, the output keeps the input's offset.
  ZonePtr as_zone;
};

// REQUIRES: the text is a valid pattern.
DatePattern known_pattern(std::string_view text);

// Validates a form. Errors: invalid_argument if the input pattern has no complete date, if the UTC
// offset is needed but cannot be determined, or if the output pattern has %E.
Result<void> check_form(const DateForm& form);

// Converts `text` as `form` specifies. Sets `is_guess` if the result depends on a local time that a
// clock change repeated or skipped. Errors: invalid_argument. REQUIRES: `form` has passed
// check_form().
Result<std::string> date_text(std::string_view text, const DateForm& form,
                              bool* is_guess = nullptr);
// Works like date_text(), for a text that has already been read as `parts`.
Result<std::string> converted_date(std::string_view given, const DateParts& parts,
                                   const DateForm& form, bool* is_guess);

}  // namespace mainstay::integration
