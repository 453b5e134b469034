// Finds unused TCP ports for servers that this process is about to start.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "runtime/base/result.hpp"

namespace mainstay::sys {

// Returns distinct loopback ports that are free at the moment. Fails with `unavailable`.
Result<std::vector<std::uint16_t>> free_ports(std::size_t count);

}  // namespace mainstay::sys
