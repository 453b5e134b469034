// The memory page that the torture test shares with the hook library (hook.cpp) in a node. Both
// processes map the same file. The test sets the fault fields, and the hook updates the counters
// `recorded` and `syncs`.
#pragma once

#include <atomic>
#include <cstdint>

namespace mainstay::torture {

// The environment variables that configure the hook. They lack the prefix MAINSTAY_, so that a node
// does not read them as settings.
inline constexpr const char* control_variable = "TORTURE_CONTROL";  // The path of the shared page.
// Disk faults affect only the files below this directory.
inline constexpr const char* data_variable = "TORTURE_DATA";
// The file in which disk operations are recorded. If it is unset, nothing is recorded.
inline constexpr const char* record_variable = "TORTURE_RECORD";

struct Control {
  // The offset of the wall clock. The monotonic clock is not affected.
  std::atomic<std::int64_t> clock_ahead_ms;
  std::atomic<std::uint32_t> sync_delay_ms;  // Each sync takes this much longer.
  // If this is not 0, the next sync fails with this errno, and the hook resets the field.
  std::atomic<std::uint32_t> sync_error;
  std::atomic<std::uint64_t> recorded;  // The number of operations recorded so far.
  std::atomic<std::uint64_t> syncs;     // The number of syncs so far.
};

static_assert(std::atomic<std::uint64_t>::is_always_lock_free);

}  // namespace mainstay::torture
