// How expiry shares the log with clients, from cluster version 4 on.
#pragma once

#include <cstddef>
#include <cstdint>

#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

inline constexpr ClusterVersion spread_expiry_version = 4;

// An entry with writes expires this many rows, or twice as many as it adds. This decides what
// replicas store, so only a new cluster version may change it.
inline constexpr std::size_t expire_rows_with_writes = 32;

// Rows expire by the time of the log entries. After so long without a write, the leader adds an
// entry that carries only the time.
inline constexpr std::uint64_t idle_time_entry_ms = 600'000;

}  // namespace mainstay::record
