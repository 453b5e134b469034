// Stores a summary of the commits that have expired from the timeline (the table of recent
// commits). It holds the last expired revision of each collection. A reader of the change feed
// whose position has expired can thus determine whether it has missed a change to its collection.
// The summary's rows are stored in the index table (docs/formats/records.md). Deterministic.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "runtime/record/state.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

inline constexpr ClusterVersion expired_changes_version = 5;

// Collects the commits that one log entry expires.
class ExpiredChanges {
 public:
  // `floor` is the revision of the newest commit that had expired before this log entry.
  explicit ExpiredChanges(Revision floor) : before_{floor}, through_{floor} {}

  // `millis` is the commit's time.
  void add(const Commit& commit, std::uint64_t millis);
  void write(StateWriter& state) const;

 private:
  // The newest expired revision before this log entry, and after the commits added so far.
  Revision before_, through_;
  std::uint64_t millis_ = 0;
  std::map<std::string, Revision> last_;  // The revision of each collection's last expired change.
};

// Returns true if the timeline certainly holds all of the collection's changes after the revision
// `after`.
bool holds_changes_after(const StateReader& view, std::string_view collection, Revision after);

// Returns the time up to which commits and their idempotency keys may have expired, in milliseconds
// since 1970. That is the time of the last expired commit, or 0 if no commit has expired yet. If
// the summary is outdated, it is the start of the retention window.
std::uint64_t expired_until_millis(const StateReader& view);

}  // namespace mainstay::record
