// Splits an ISO 8601 time into its parts. Each caller decides which forms it accepts. Pure.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/time.hpp"

namespace mainstay {

struct TimeParts {
  std::chrono::year_month_day date{};
  int hour = 0, minute = 0, second = 0;  // Any two digits.
  std::string fraction;                  // The digits after the seconds.
  std::string separators;                // Between the six numbers: "--", "--T:" or "--T::".
  std::string zone;                      // As written: "", "Z", "+01", "+0100" or "+01:00".
  std::chrono::minutes offset{};         // Ahead of UTC.
  bool ends_as_rfc3339 = false;          // It has seconds and a zone, in the forms of that RFC.

  bool is_time_of_day() const { return hour < 24 && minute < 60 && second < 60; }
  // Since 1970. Without a zone, the time counts as UTC.
  Millis unix_time() const;
};

// Reads a valid date, optionally followed by a time with or without seconds, fraction and zone.
std::optional<TimeParts> time_parts_of(std::string_view text);

}  // namespace mainstay
