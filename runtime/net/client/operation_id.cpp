#include "runtime/net/client/operation_id.hpp"

#include <fmt/format.h>

#include "runtime/sys/clock.hpp"

namespace mainstay::client {

std::string new_operation_id(std::string_view prefix, WallTime now, Random& random) {
  const std::uint64_t high = random.next() & 0xffff;
  const std::uint64_t low = random.next();
  return fmt::format("{}{:012x}{:04x}{:016x}", prefix, sys::millis_of(now), high, low);
}

}  // namespace mainstay::client
