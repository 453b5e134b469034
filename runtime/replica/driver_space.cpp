// The part of the Driver that keeps the stores from filling up.
#include <algorithm>
#include <utility>

#include "runtime/record/expiry_pace.hpp"
#include "runtime/replica/driver.hpp"
#include "runtime/wire/codec.hpp"

namespace mainstay::replica {

// While rows are overdue, a check is due at every tick and expires a large step of them. Clients
// would wait for each step, so a check gives way to their writes for a few ticks.
bool Driver::postpones_check() {
  constexpr std::uint32_t postponed_ticks_max = 3;
  const bool postpones = std::exchange(has_proposed_, false) &&
                         version_ >= record::spread_expiry_version &&
                         postponed_ticks_ < postponed_ticks_max;
  postponed_ticks_ = postpones ? postponed_ticks_ + 1 : 0;
  return postpones;
}

// Only time that this leader has seen pass counts, so neither a start nor a jump of the clocks
// causes an entry.
void Driver::advance_idle_time(std::uint64_t wall_millis, const record::TimeProof& proof) {
  last_entry_millis_ = std::min(last_entry_millis_, wall_millis);
  if (version_ < record::spread_expiry_version || !proof.confirmed ||
      core_->role() != consensus::CoreRole::leader ||
      wall_millis < std::max(last_entry_millis_, proof.steady_since) + record::idle_time_entry_ms)
    return;
  if (core_.propose(Bytes{wire::encode_log_batch(wall_millis, {}, proof)}))
    last_entry_millis_ = wall_millis;
}

}  // namespace mainstay::replica
