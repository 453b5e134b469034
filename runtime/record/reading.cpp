// Reads a record at a past revision, and scans the change feed. The functions are declared in
// state_machine.hpp and filtered_changes.hpp.
//
// A revision is the sequence number of a commit. Old commits expire, and `counters.floor` is the
// revision of the newest expired commit. A read that needs expired data fails with `compacted`.
#include <optional>

#include "runtime/record/filtered_changes.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::record {

namespace {

Failure compacted(std::string_view what) {
  return fail(Errc::compacted, std::string{what});
}

// Returns the newest superseded version at or before `revision`.
std::optional<Record> old_version_at_revision(const StateReader& state, std::string_view collection,
                                              std::string_view key, Revision revision) {
  std::optional<Record> found;
  state.scan_history(collection, key, revision, [&](const Record& record) {
    found = record;
    return false;
  });
  return found;
}

// Returns the record version that the commit at `revision` wrote.
std::optional<Record> version_written_by(const StateReader& state, const Change& change,
                                         Revision revision) {
  auto current = state.find_record(change.collection, change.key);
  if (current && current->revision == revision) return current;
  auto held = old_version_at_revision(state, change.collection, change.key, revision);
  if (held && held->revision == revision) return held;
  return std::nullopt;
}

// Returns whether the revision `after` was discarded by a restore from a backup. Revisions are
// consecutive, except that each restore jumps to the next multiple of `restored_revisions` (10^12).
// For example, a cluster is restored to revision 500 and continues at 10^12. A reader at revision
// 700 has then seen changes that no longer exist. `after` lies in such a gap if neither the commit
// `after` nor the commit `after` + 1 exists.
bool is_lost(const StateReader& state, Revision after) {
  const Counters counters = state.counters();
  if (counters.revision < restored_revisions) return false;
  if (after == counters.floor || after >= counters.revision) return false;
  bool has_commit_nearby = false;
  state.scan_commits(after - 1, [&](const Commit& commit) {
    has_commit_nearby = commit.revision <= after + 1;
    return false;
  });
  return !has_commit_nearby;
}

}  // namespace

Result<std::optional<Record>> record_at(const StateReader& state, std::string_view collection,
                                        std::string_view key, Revision revision) {
  const Counters counters = state.counters();
  if (revision > counters.revision)
    return fail(Errc::invalid_argument, "revision " + std::to_string(revision) +
                                            " does not exist yet. The latest revision is " +
                                            std::to_string(counters.revision));
  auto current = state.find_record(collection, key);
  if (current && current->revision <= revision) return current;
  // Old versions expire oldest first, so a record's stored history has no gaps. If it has any
  // version at or before `revision`, the newest such version was therefore the current version
  // then.
  if (auto held = old_version_at_revision(state, collection, key, revision); held) return held;
  // No such version is stored. From the revision `counters.floor` on, this proves that the record
  // did not exist. For an earlier revision, its version may have expired.
  if (revision >= counters.floor) return std::optional<Record>{};
  return compacted("the state of the record at revision " + std::to_string(revision) +
                   " is no longer retained");
}

Result<void> scan_changes(const StateReader& state, Revision after, std::size_t skip,
                          const std::function<bool(const ChangeView&)>& visit) {
  return scan_changes_of([](const std::string&) { return true; }, state, after, skip, visit);
}

// Visits each change after the revision `after`, except the first `skip` changes of the next
// commit. The record is loaded only for collections that `wants` accepts.
Result<void> scan_changes_of(const std::function<bool(const std::string&)>& wants,
                             const StateReader& state, Revision after, std::size_t skip,
                             const std::function<bool(const ChangeView&)>& visit) {
  const Counters counters = state.counters();
  if (after < counters.floor)
    return compacted("changes up to revision " + std::to_string(counters.floor) +
                     " are no longer retained");
  if (is_lost(state, after))
    return compacted("revision " + std::to_string(after) +
                     " no longer exists because the cluster was restored to an earlier point");
  Result<void> result;
  state.scan_commits(after, [&](const Commit& commit) {
    const bool is_first = commit.revision == after + 1;
    for (std::size_t i = is_first ? skip : 0; i < commit.changes.size(); ++i) {
      auto record = wants(commit.changes[i].collection)
                        ? version_written_by(state, commit.changes[i], commit.revision)
                        : Record{};
      if (!record) {
        result =
            fail(Errc::corrupt, "revision " + std::to_string(commit.revision) +
                                    " is listed in the change feed, but its record is missing");
        return false;
      }
      const ChangeView view{&commit, &commit.changes[i], i, *std::move(record)};
      if (!visit(view)) return false;
    }
    return true;
  });
  return result;
}

}  // namespace mainstay::record
