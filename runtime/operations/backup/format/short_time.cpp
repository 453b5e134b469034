#include "runtime/operations/backup/format/short_time.hpp"

#include <fmt/format.h>

#include "runtime/base/time_text.hpp"

namespace mainstay::backup {

std::string short_millis(WallTime time) {
  std::string text = time_text(time);
  std::erase_if(text, [](char c) { return c == '-' || c == ':'; });
  return text;
}

std::string short_time(WallTime time) {
  return short_millis(time).substr(0, 15) + "Z";
}

std::optional<WallTime> time_of_short(std::string_view text) {
  // "20261221T002500Z" has 16 characters, and the form with milliseconds has 20. Both are rewritten
  // as "2026-12-21T00:25:00.000Z" for time_of().
  if (text.size() != 16 && text.size() != 20) return std::nullopt;
  const std::string_view fraction_and_zone = text.size() == 16 ? ".000Z" : text.substr(15);
  const auto time = time_of(fmt::format("{}-{}-{}:{}:{}{}", text.substr(0, 4), text.substr(4, 2),
                                        text.substr(6, 5), text.substr(11, 2), text.substr(13, 2),
                                        fraction_and_zone));
  // Formatting the time again detects any parse error.
  const bool round_trips = time && (short_time(*time) == text || short_millis(*time) == text);
  return round_trips ? time : std::nullopt;
}

}  // namespace mainstay::backup
