// The part of the Driver (driver.hpp) that keeps the Raft log from filling up, and that proposes
// the entries which drive the expiry of old rows. Besides the Raft core (`core_`), it uses these
// members:
// - `in_flight_`: the log writes that are in progress.
// - `admitted_bytes_`: the size of received entries whose log write has not started.
// - `has_proposed_`: whether writes were proposed since a check entry was last due.
// - `postponed_ticks_`: for how many ticks the due check entry has been postponed.
// - `last_entry_millis_`: the time in the last entry that this node proposed.
// - `version_`: the cluster version that this node has applied.
#include <algorithm>
#include <utility>

#include "runtime/record/expiry_pace.hpp"
#include "runtime/replication/replica/driver.hpp"
#include "runtime/replication/wire/codec.hpp"

namespace mainstay::replica {

// Returns whether the log can take more writes. A leader may fill 9/16 of storage.log_map_max, and
// a follower 11/16. The follower's limit is higher, because it must have room for all entries that
// the leader may leave uncommitted. The limits apply to the entries, although the log's file may be
// larger.
//
// Entries are discarded only after the next checkpoint of the records, so a burst of writes must
// wait for that. Entries that are kept for lagging members cannot use up the room, because they are
// released when the log is half full (log_keeper.cpp).
bool Driver::log_has_room() const {
  if (!options_.log_usage) return true;
  const store::StoreUsage usage = options_.log_usage();
  std::uint64_t bytes = usage.used_bytes + admitted_bytes_;
  for (const InFlight& write : in_flight_) bytes += write.bytes;
  const std::uint64_t sixteenths = core_->role() == consensus::CoreRole::leader ? 9 : 11;
  return bytes < usage.map_bytes / 16 * sixteenths;
}

// Returns false if a received message must be dropped, because it would append writes to the end of
// a log that has no room. This is like a lost message, and the leader sends the entries again.
bool Driver::admit(const consensus::Message& message) {
  std::size_t bytes = 0;
  for (const consensus::Entry& entry : message.entries)
    if (entry.kind == consensus::EntryKind::batch) bytes += entry.bytes();
  if (bytes != 0 && !log_has_room() && message.index == core_->status().last) return false;
  admitted_bytes_ += bytes;
  return true;
}

// Returns whether the next check entry should wait for another tick. A check entry makes all nodes
// compute their state hash, and also removes a large batch of expired rows. While such rows are
// overdue, a check is due at every tick, and client writes would wait for each batch. A check is
// therefore postponed for a few ticks if writes have just been proposed.
bool Driver::postpones_check() {
  constexpr std::uint32_t postponed_ticks_max = 3;
  const bool postpones = std::exchange(has_proposed_, false) && version_ >= record::version_floor &&
                         postponed_ticks_ < postponed_ticks_max;
  postponed_ticks_ = postpones ? postponed_ticks_ + 1 : 0;
  return postpones;
}

// Proposes an empty entry after a long time without writes. Rows expire according to the times in
// log entries, so they would otherwise stop expiring. The idle time counts only from
// `proof.steady_since`, since when this leader has seen the clock advance steadily. Neither a
// restart nor a clock jump therefore causes an entry.
void Driver::advance_idle_time(std::uint64_t wall_millis, const record::TimeProof& proof) {
  last_entry_millis_ = std::min(last_entry_millis_, wall_millis);
  if (version_ < record::version_floor || !proof.confirmed ||
      core_->role() != consensus::CoreRole::leader ||
      wall_millis < std::max(last_entry_millis_, proof.steady_since) + record::idle_time_entry_ms)
    return;
  if (core_.propose(Bytes{wire::encode_log_batch(wall_millis, {}, proof)}))
    last_entry_millis_ = wall_millis;
}

}  // namespace mainstay::replica
