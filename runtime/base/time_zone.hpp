// Time zones by their names in the tz database, such as "Europe/Berlin", including all rule changes
// that the database records. Each process reads the system's database (Debian's package tzdata)
// once. Nodes with the same package version therefore compute the same times.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay {

// A time zone. It is immutable and thread-safe.
class Zone {
 public:
  virtual ~Zone() = default;

  // Returns the UTC offset at `moment`, which is positive east of UTC.
  virtual std::chrono::seconds offset_at(std::chrono::sys_seconds moment) const = 0;
  // Converts a local time to UTC. In a repeated hour, it returns the first occurrence. For a
  // skipped time, it uses the offset from before the change: if 02:00 jumps to 03:00, then 02:30
  // means 03:30.
  virtual std::chrono::sys_seconds moment_of(std::chrono::local_seconds shown) const = 0;
};
using ZonePtr = std::shared_ptr<const Zone>;

// Parses a UTC offset such as "+02:00", "-0530" or "Z". Errors: invalid_argument.
Result<std::chrono::seconds> offset_of(std::string_view text);
// Like offset_of(), but consumes the offset from the front of a longer text.
std::optional<std::chrono::seconds> take_offset(std::string_view& text);

// Returns the zone for a name such as "Europe/Berlin", or for a fixed offset such as "+08:00" or
// "Z". Errors: invalid_argument for any other text.
Result<ZonePtr> find_zone(std::string_view name);

}  // namespace mainstay
