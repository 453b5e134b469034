// The part of the Driver that keeps the log from filling up, and that proposes the entries which
// drive the expiry of old rows.
#include <algorithm>
#include <utility>

#include "runtime/record/expiry_pace.hpp"
#include "runtime/replica/driver.hpp"
#include "runtime/wire/codec.hpp"

namespace mainstay::replica {

// Keeps the log's entries within storage.log_map_max, although its file may be larger. Entries are
// discarded only after the next checkpoint of the records, so a burst of writes must wait for that.
// Entries held for other members are released when the log is half full (log_keeper.cpp), which is
// below both limits here. A follower's limit is higher than the leader's, because it must have room
// for all entries that the leader may leave uncommitted.
bool Driver::log_has_room() const {
  if (!options_.log_usage) return true;
  const store::StoreUsage usage = options_.log_usage();
  std::uint64_t bytes = usage.used_bytes + admitted_bytes_;
  for (const InFlight& write : in_flight_) bytes += write.bytes;
  const std::uint64_t sixteenths = core_->role() == consensus::CoreRole::leader ? 9 : 11;
  return bytes < usage.map_bytes / 16 * sixteenths;
}

// Returns false to drop an append with further writes if the log has no room. This is like a lost
// message, and the leader sends the entries again.
bool Driver::admit(const consensus::Message& message) {
  std::size_t bytes = 0;
  for (const consensus::Entry& entry : message.entries)
    if (entry.kind == consensus::EntryKind::batch) bytes += entry.bytes();
  if (bytes != 0 && !log_has_room() && message.index == core_->status().last) return false;
  admitted_bytes_ += bytes;
  return true;
}

// While expired rows are overdue, a check entry is due at every tick, and each removes a large step
// of rows. Client writes would wait for each step, so a check yields to them for a few ticks.
bool Driver::postpones_check() {
  constexpr std::uint32_t postponed_ticks_max = 3;
  const bool postpones = std::exchange(has_proposed_, false) &&
                         version_ >= record::spread_expiry_version &&
                         postponed_ticks_ < postponed_ticks_max;
  postponed_ticks_ = postpones ? postponed_ticks_ + 1 : 0;
  return postpones;
}

// Proposes an empty entry after a long time without writes, so that rows keep expiring. Only time
// that this leader has observed counts, so neither a restart nor a clock jump causes an entry.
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
