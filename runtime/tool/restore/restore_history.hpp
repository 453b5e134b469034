// Reads earlier versions of records from a running cluster. The cluster keeps them for 48 hours, or
// longer if the collection's declaration says so. A backup::Moment is a restore point.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "runtime/operations/backup/restore/rebuild_plan.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Returns the newest revision at the restore point. Fails with `compacted` if the history no longer
// covers it. Fails with `conflict` if the restore point is "before an operation" and that operation
// changed nothing.
Result<std::uint64_t> revision_at(Run& run, const backup::Moment& moment);

// Returns the record's value at a revision or restore point, or nullopt if it did not exist then.
// Fails with `compacted` if the history no longer covers it.
Result<std::optional<json::Value>> record_at(Run& run, const std::string& collection,
                                             const std::string& key, std::uint64_t revision);
Result<std::optional<json::Value>> record_at(Run& run, const std::string& collection,
                                             const std::string& key, const backup::Moment& moment);

// Visits the retained versions of a record, newest first, until `take` returns false.
Result<void> each_version(Run& run, const std::string& collection, const std::string& key,
                          const std::function<bool(const json::Value&)>& take);
// Returns the last value that either of two paired regions had written by the time `at`. The time
// of the write counts, even if the write reached this region later. If that version is no longer
// retained, it reads the record at `revision`, which is this region's revision at that time.
Result<std::optional<json::Value>> record_written_by(Run& run, const std::string& collection,
                                                     const std::string& key, WallTime at,
                                                     std::uint64_t revision);

// Finds writes of the other region that lost a conflict when they arrived here. Such a write is
// missing from this region's history, and is stored only in the conflict. It may still be the value
// to restore.
//
// For example, the other region writes B at 10:00, and this region writes C at 10:05. B arrives
// afterwards and loses against C. A restore to 10:02 should give B, but the local history has only
// the older value A for that time.
class OverwrittenWrites {
 public:
  // Finds the other region's writes that were made by the restore point but lost a conflict here.
  // Warns if more of that region's writes may still arrive.
  static Result<OverwrittenWrites> find(Run& run, const std::string& collection,
                                        const backup::Moment& moment);
  // Returns the record's value at the restore point, given its value `in_history` in the local
  // history. If a losing write was the latest write at that time, this returns the value of that
  // write. That needs a restore point that is a time, because the other region's writes can only be
  // ordered by time. Otherwise, this prints a notice about the conflict and returns `in_history`.
  Result<std::optional<json::Value>> correct(Run& run, const std::string& key,
                                             std::optional<json::Value> in_history) const;

 private:
  struct Loser {
    // The ID of the conflict that stores the write.
    std::string conflict;
    WallTime written;
  };

  std::string collection_;
  WallTime at_;
  bool is_by_time_ = false;
  std::map<std::string, Loser> newest_;  // The newest losing write of each key.
};

// Visits the collection's changes after `revision`, oldest first. Fails with `compacted` if they
// have expired.
Result<void> each_change(Run& run, const std::string& collection, std::uint64_t revision,
                         const std::function<void(const json::Value&)>& take);

// Returns the keys of the collection's records that changed after `revision`. Each key maps to true
// if the record currently exists. Fails with `compacted` if those changes have expired.
Result<std::map<std::string, bool>> keys_changed(Run& run, const std::string& collection,
                                                 std::uint64_t revision);

}  // namespace mainstay::tool
