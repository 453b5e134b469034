// The classes of writes. Each has its own queue on every node, so that none can starve another.
#pragma once

#include <cstddef>
#include <cstdint>

namespace mainstay::requests {

enum class WriteClass : std::uint8_t {
  small,    // clients' single writes and transactions
  bulk,     // clients' batches and large requests
  hosted,   // adapters, services and the region link
  control,  // Mainstay's own collections: leases, placements and administration
};
inline constexpr std::size_t write_classes = 4;

}  // namespace mainstay::requests
