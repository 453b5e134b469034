// Converts times to and from text. Stored rows and API responses use RFC 3339 in UTC, with
// milliseconds. The functions have no side effects.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/time.hpp"

namespace mainstay {

std::string time_text(WallTime time);  // Returns a text such as "2026-01-02T03:04:05.678Z".
// Reads any RFC 3339 time of the years 1678 to 2261, such as "2026-01-02T03:04:05Z" or
// "2026-01-02T11:04:05.5+08:00". Digits after the milliseconds are ignored.
std::optional<WallTime> time_of(std::string_view text);
// Returns whether `text` is a valid ISO 8601 date, optionally followed by a time and a zone.
bool is_iso_time(std::string_view text);

// Formats a time in UTC. `format` is as for strftime(), such as "%FT%TZ". Names are in English.
std::string utc_text(std::chrono::sys_seconds time, const char* format);
std::string utc_text(WallTime time, const char* format);

}  // namespace mainstay
