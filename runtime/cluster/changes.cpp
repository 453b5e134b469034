#include "runtime/cluster/changes.hpp"

#include <algorithm>

#include "runtime/base/limits.hpp"
#include "runtime/record/filtered_changes.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::cluster {

namespace {

constexpr std::size_t bytes_max = 1 * limits::mib;
// The maximum number of changes that one call examines, including changes to other collections.
// This limits how long the caller holds its view.
constexpr std::size_t changes_scanned_max = 20'000;

// Returns the record's value before the change, or empty bytes if there is none. A superseded
// version is kept for as long as the change that superseded it.
Bytes previous_of(const record::StateReader& view, const record::Change& change) {
  if (change.previous == 0) return {};
  const auto old = record::record_at(view, change.collection, change.key, change.previous);
  if (!old) return {};
  return old->value_or(record::Record{}).value;
}

}  // namespace

Result<Changes> changes_after(const record::StateReader& view, const FeedPosition& after,
                              const std::vector<std::string>& collections, std::size_t most) {
  const record::Counters counters = view.counters();
  Changes found;
  found.up_to = {counters.revision, 0};
  // Commits up to the revision `floor` have expired.
  if (after.revision < counters.floor) {
    found.from_start = true;
    return found;
  }
  std::size_t bytes = 0, examined = 0;
  const record::TimeState times = record::read_time_state(view);
  const auto wants = [&collections](const std::string& collection) {
    return std::ranges::find(collections, collection) != collections.end();
  };
  const auto visit = [&](const record::ChangeView& seen) {
    if (found.changes.size() >= most || bytes >= bytes_max || examined >= changes_scanned_max) {
      // The batch is full. The next batch starts with this change.
      found.up_to = {seen.commit->revision - 1, seen.position};
      return false;
    }
    ++examined;
    const std::string& collection = seen.change->collection;
    if (!wants(collection)) return true;
    Change& change = found.changes.emplace_back();
    change.collection = collection;
    change.key = seen.change->key;
    change.version = seen.change->version;
    change.removed = seen.change->kind == record::ChangeKind::remove;
    if (!change.removed)
      if (auto value = json::parse(seen.record.value.view())) change.value = *std::move(value);
    const Bytes previous = previous_of(view, *seen.change);
    if (!previous.empty())
      if (auto value = json::parse(previous.view())) change.previous = *std::move(value);
    change.revision = seen.commit->revision;
    change.position = seen.position;
    change.time = WallTime{Millis{static_cast<std::int64_t>(times.time_of(*seen.commit))}};
    bytes += seen.record.value.size() + previous.size();
    return true;
  };
  TRY(record::scan_changes_of(wants, view, after.revision, after.changes, visit));
  return found;
}

}  // namespace mainstay::cluster
