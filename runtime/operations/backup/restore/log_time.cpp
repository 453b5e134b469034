#include "runtime/operations/backup/restore/log_time.hpp"

#include <algorithm>
#include <tuple>

#include "runtime/base/time_text.hpp"
#include "runtime/replication/wire/codec.hpp"

namespace mainstay::backup {

namespace {

// The tolerance for the clock of the machine that runs the restore, which may be less accurate than
// the clocks of the nodes. A log entry may be dated this much later than that machine's current
// time.
constexpr std::chrono::minutes operator_clock_error_max{5};

std::uint64_t unix_millis_of(WallTime time) {
  const auto millis = std::chrono::duration_cast<Millis>(time.time_since_epoch()).count();
  return static_cast<std::uint64_t>(std::max<Millis::rep>(millis, 0));
}

// Returns the latest time at which an entry of the segment can have been written. An entry cannot
// be later than the entries that follow it, nor later than the current time.
WallTime latest_possible(const Archive& archive, const SegmentName& name, const Moment& moment) {
  WallTime latest = name.end.at;
  for (const SegmentName& one : archive.segments)
    if (one.end.entry > name.end.entry && one.end.term >= name.end.term)
      latest = std::min(latest, one.end.at);
  return moment.now ? std::min(latest, *moment.now + operator_clock_error_max) : latest;
}

}  // namespace

consensus::Index last_entry_by(const Archive& archive, WallTime at) {
  LogPoint last;
  for (const auto* segments : {&archive.segments, &archive.lost})
    for (const SegmentName& one : *segments)
      if (one.end.at <= at &&
          std::tie(one.end.term, one.end.entry) > std::tie(last.term, last.entry))
        last = one.end;
  // The segment that gave `last` may end with uncommitted entries that a later leader replaced.
  // Another segment then ends with a higher term at the same or a lower index. For example, `last`
  // is entry 90 of term 4, and another segment ends with entry 80 of term 5. The time in `last`
  // says nothing about the entries of term 5, so the result becomes 79.
  for (const SegmentName& one : archive.segments)
    if (one.end.term > last.term && one.end.entry <= last.entry) last.entry = one.end.entry - 1;
  return last.entry;
}

Result<std::size_t> first_entry_after(const Archive& archive, const Segment& segment,
                                      std::size_t from, WallTime before, const Moment& moment) {
  const WallTime wanted = *moment.at;
  const std::size_t count = segment.entries.size();
  if (segment.name.end.at <= wanted) return count;
  // The cluster time may have been set back inside the segment, so the search cannot stop at the
  // first timestamp after `wanted`. For example, with the times 10, 99, 12, 20 and `wanted` = 15,
  // the result is the entry with the time 20.
  //
  // `first` becomes the position after the last entry that is known not to be later than `wanted`.
  // `before_first` is the cluster time just before that position.
  const consensus::Index earlier = last_entry_by(archive, wanted);
  std::size_t first = from;
  WallTime before_first = before;
  for (std::size_t i = from; i < count; ++i) {
    TRY_ASSIGN(before, time_behind(segment.entries[i], before));
    if (before > wanted && segment.entries[i].index > earlier) continue;
    first = i + 1;
    before_first = before;
  }
  if (first == count) return count;
  const consensus::Entry& entry = segment.entries[first];
  TRY_ASSIGN(const WallTime stamped, time_behind(entry, before_first));
  // The entry's timestamp is not trusted if it is impossibly late, if the clocks jumped just before
  // it, or if it is misdated (no majority confirmed it, or the cluster time was already later).
  if (stamped > latest_possible(archive, segment.name, moment)) return time_is_uncertain(wanted);
  if (entry.kind != consensus::EntryKind::batch) return first;
  TRY_ASSIGN(const record::LogBatch batch, wire::decode_log_batch(entry.payload));
  const std::uint64_t stored = unix_millis_of(before_first);
  if (record::follows_jump(batch, stored) || record::is_misdated(batch, stored))
    return time_is_uncertain(wanted);
  return first;
}

Result<void> check_time_is_certain(const record::TimeState& state, WallTime at) {
  const std::uint64_t millis = unix_millis_of(at);
  for (const record::TimeState::Uncertain& span : state.uncertain)
    if (span.from <= millis && (span.until == 0 || millis < span.until))
      return time_is_uncertain(at);
  return {};
}

Failure time_is_uncertain(WallTime at) {
  return fail(Errc::conflict,
              "cannot tell which writes were made before " + time_text(at) +
                  ", because the cluster's clocks were wrong or disagreed around that time. Use "
                  "--before or --entry instead of --at. `mainstay time status` lists the affected "
                  "periods");
}

}  // namespace mainstay::backup
