// Constants that pace the removal of expired rows, so that it does not delay client writes. They
// apply from cluster version 4 on.
#pragma once

#include <cstddef>
#include <cstdint>

#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

inline constexpr ClusterVersion spread_expiry_version = 4;

// A log entry with writes removes up to this many expired rows, or twice as many rows as it adds if
// that is more. This number affects the replicated state, so only a new cluster version may change
// it.
inline constexpr std::size_t expire_rows_with_writes = 32;

// Expiry is driven by the time in the log entries. After this long without a write, the leader
// appends an entry that carries only the time.
inline constexpr std::uint64_t idle_time_entry_ms = 600'000;

}  // namespace mainstay::record
