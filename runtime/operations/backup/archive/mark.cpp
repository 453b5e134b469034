#include "runtime/operations/backup/archive/mark.hpp"

#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/internal_collections.hpp"

namespace mainstay::backup {

using record::Revision;

namespace {

// Returns a hash that identifies the commit, or "" if there is no such commit.
std::string fingerprint_of(const record::StateReader& view, Revision revision) {
  std::string fingerprint;
  if (revision == 0) return fingerprint;
  view.scan_commits(revision - 1, [revision, &fingerprint](const record::Commit& commit) {
    if (commit.revision == revision)
      fingerprint = hex_of(xxh3_128(
          fmt::format("{} {} {}", commit.stamp.millis, commit.stamp.counter, commit.operation)));
    return false;
  });
  return fingerprint;
}

// Returns true if the change affects user data rather than internal bookkeeping. Even a cluster
// without clients writes placements, heartbeats and status reports.
bool changes_user_data(const record::Change& change) {
  const record::InternalCollection* internal = record::find_internal(change.collection);
  // Dead letters and actors' mail count as user data, because they hold the only copy of a message
  // that was acknowledged to its sender.
  if (change.collection == "hub-letters" ||
      (internal != nullptr && internal->owner == record::InternalCollection::Owner::actors))
    return change.kind == record::ChangeKind::put;
  // A change to a collection's declaration counts as a change to that collection.
  const std::string& name =
      change.collection == record::system_collection::collections ? change.key : change.collection;
  return name == record::system_collection::tokens || MUTANT(status_counts_as_write) ||
         !record::is_internal(name);
}

// Returns the revision of the last commit that changed user data. Commits can only be read
// forwards, so the search moves back from the end in ranges of doubling length.
Revision last_user_write(const record::StateReader& view, const Mark& earlier) {
  const record::Counters now = view.counters();
  const Revision oldest = std::max(earlier.revision, now.floor);
  for (Revision end = now.revision, length = 16; end > oldest; length *= 2) {
    const Revision after = end - std::min(length, end - oldest);
    Revision found = 0;
    view.scan_commits(after, [end, &found](const record::Commit& commit) {
      if (std::ranges::any_of(commit.changes, changes_user_data)) found = commit.revision;
      return commit.revision < end;
    });
    if (found != 0) return found;
    end = after;
  }
  // No retained commit since `earlier` has changed user data. Commits up to `floor` have expired.
  // If some of them were never checked, they may have been user writes.
  return earlier.revision < now.floor ? now.floor : earlier.last_write;
}

}  // namespace

Mark mark_of(const record::StateReader& view, const Mark& earlier) {
  const Revision revision = view.counters().revision;
  return {revision, fingerprint_of(view, revision), last_user_write(view, earlier)};
}

std::optional<bool> is_own_mark(const record::StateReader& view, const Mark& mark) {
  const record::Counters now = view.counters();
  if (mark.revision > now.revision) return false;
  if (mark.revision <= now.floor || mark.commit.empty()) return std::nullopt;
  return fingerprint_of(view, mark.revision) == mark.commit;
}

}  // namespace mainstay::backup
