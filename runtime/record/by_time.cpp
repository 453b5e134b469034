#include "runtime/record/by_time.hpp"

#include "runtime/record/state_machine.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::record {

std::optional<Revision> revision_at_time(const StateReader& view, std::uint64_t millis) {
  const Counters counters = view.counters();
  const TimeState times = read_time_state(view);
  // All commits have expired (`floor` is the newest expired revision). The last revision is still
  // the answer if `millis` is not before the current cluster time.
  if (counters.floor == counters.revision && counters.stamp.millis <= millis)
    return counters.revision;
  std::optional<Revision> found;
  if (counters.floor == 0) found = 0;
  // A binary search for the last commit at or before `millis`. Each probe reads the first commit
  // after `middle`, because revisions have gaps after a restore. `next` stays 0 if that commit is
  // too late.
  for (Revision low = counters.floor, high = counters.revision; low < high;) {
    const Revision middle = low + (high - low) / 2;
    Revision next = 0;
    view.scan_commits(middle, [&](const Commit& commit) {
      if (times.time_of(commit) <= millis) next = commit.revision;
      return false;
    });
    if (next == 0)
      high = middle;
    else
      found = low = next;
  }
  return found;
}

Result<std::optional<Record>> record_at_time(const StateReader& view, std::string_view collection,
                                             std::string_view key, std::uint64_t millis) {
  if (const auto revision = revision_at_time(view, millis))
    return *revision == 0 ? std::optional<Record>{} : record_at(view, collection, key, *revision);
  // The commits of that time have expired, but the record's version from that time may still be
  // stored.
  const TimeState times = read_time_state(view);
  std::optional<Record> found = view.find_record(collection, key);
  if (found && times.time_of(*found) <= millis) return found;
  found.reset();
  view.scan_history(collection, key, view.counters().floor, [&](const Record& version) {
    if (times.time_of(version) <= millis) found = version;
    return !found;
  });
  if (found) return found;
  return fail(Errc::compacted,
              "the cluster's history does not reach back to that time. To read an older version, "
              "restore it from a backup with `mainstay restore record --from`");
}

}  // namespace mainstay::record
