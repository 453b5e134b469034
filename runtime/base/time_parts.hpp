// Splits an ISO 8601 time into its parts. Each caller decides which forms it accepts. The code has
// no side effects.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/time.hpp"

namespace mainstay {

struct TimeParts {
  std::chrono::year_month_day date{};
  int hour = 0, minute = 0, second = 0;  // Two digits each. Their range is not checked.
  std::string fraction;                  // The digits of the fraction of a second.
  std::string separators;         // The characters between the numbers: "--", "--T:" or "--T::".
  std::string zone;               // As written: "", "Z", "+01", "+0100" or "+01:00".
  std::chrono::minutes offset{};  // Positive for zones that are ahead of UTC.
  // Whether the time has seconds and a zone in the forms that RFC 3339 allows.
  bool ends_as_rfc3339 = false;

  bool is_time_of_day() const { return hour < 24 && minute < 60 && second < 60; }
  // Returns the time since 1970. A time without a zone is taken as UTC.
  Millis unix_time() const;
};

// Reads a valid date, optionally followed by a time with or without seconds, fraction and zone.
std::optional<TimeParts> time_parts_of(std::string_view text);

}  // namespace mainstay
