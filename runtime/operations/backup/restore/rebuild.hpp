// Rebuilds the records as of any restore point in a repository. It loads a backup (called a set in
// the code) and replays the archived log after it. If a file is damaged, it uses other files that
// lead to the same point. Only one thread may use a Rebuild.
//
// Three types come from rebuild_plan.hpp. Moment is the requested restore point: a time (`at`), a
// log entry (`entry`), or the idempotency key of the first write to exclude (`before`). Archive
// lists the known backups and "segments", which are the files of the log. Plan is the backup and
// the segments to read. store::RowImport builds the restored store from the rows and log entries.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/operations/backup/format/set.hpp"
#include "runtime/operations/backup/restore/rebuild_plan.hpp"
#include "runtime/replication/store/row_import.hpp"

namespace mainstay::backup {

// Callbacks that report on a running rebuild. Each callback may be empty.
struct Watcher {
  // Reports that `done` of `goal` items are processed. `what` is "rows" or "log entries". A `goal`
  // of 0 means that the total is unknown.
  std::function<void(const char* what, std::uint64_t done, std::uint64_t goal)> progress;
  // Reports a file that cannot be used, and the reason.
  std::function<void(const Error&)> damaged;
};

struct Rebuilt {
  std::unique_ptr<store::RowImport> import;  // The caller must finish this import.
  record::Counters counters;                 // The counters at the restore point.
  std::optional<Hole> hole;  // A gap in the log that kept the rebuild from reaching later writes.
};

// Returns the cluster time of the last write in the state that `counters` describes.
WallTime last_write_of(const record::Counters& counters);
// Fails with `wrong_version` if this program cannot read the data format of the backup.
Result<void> check_data_format(const Manifest& manifest);

class Rebuild {
 public:
  // Chooses the files to read. `storage` must outlive the Rebuild. `sets` are the backups that may
  // be used, and must all belong to one cluster. Errors: not_found (no files lead to the restore
  // point), corrupt (the files that lead there are damaged), unauthorized, wrong_version, and the
  // errors of Storage::list().
  static Result<Rebuild> prepare(Storage& storage, std::vector<SecretKey> keys,
                                 std::vector<SetName> sets, Moment moment, Watcher watcher = {});

  // Returns the files that run() will read, unless it finds some of them damaged.
  const Plan& plan() const { return plan_; }
  const Manifest& manifest() const { return set_->manifest(); }

  // Creates the import that receives the rows. If a backup turns out to be damaged, run() destroys
  // the import and calls this function again.
  using Begin = std::function<Result<std::unique_ptr<store::RowImport>>()>;
  // Performs the rebuild. Call it only once. The errors are those of prepare() and of the import.
  Result<Rebuilt> run(const Begin& begin);

 private:
  Rebuild(Storage& storage, std::vector<SecretKey> keys, std::vector<SetName> sets, Moment moment,
          Watcher watcher);

  // --- Choosing the files to read ---
  Result<void> list_days();
  // Adds the segments of the last day in `days_` to `archive_`, and removes that day.
  Result<void> list_next_day();
  // Returns a plan, after listing as many further days as it needs.
  Result<Plan> plan_anew();
  // Sets `plan_`, and opens its backup as `set_`.
  Result<void> choose();
  // Returns the index of the last log entry that contains the write with the idempotency key
  // `moment_.before`.
  Result<consensus::Index> find_operation();
  // Searches `segments` backwards for that write, among the entries below the index `before`. It
  // lowers `before` after each file that it has searched.
  Result<std::optional<consensus::Index>> find_operation_in(std::vector<SegmentName> segments,
                                                            consensus::Index& before);

  // These functions read the chosen files. read_rows() imports the backup, and replay() calls
  // apply() for each segment. They return false if a file was unusable and has been dropped from
  // `archive_`. The rebuild must then start again.
  Result<bool> read_rows(store::RowImport& import);
  Result<bool> replay(store::RowImport& import);
  Result<bool> apply(store::RowImport& import, const Segment& segment);
  // Returns how many entries of the segment lie at or before the restore point. The first `from`
  // entries are already applied, and count without being checked.
  Result<std::size_t> count_wanted(const Segment& segment, std::size_t from) const;

  // Drops a backup that is intact but does not suit this restore.
  void drop(const SetName& set) { std::erase(archive_.sets, set); }
  // Drops a damaged backup, and records it as lost because a restore without it may lack data.
  void lose(const SetName& set) {
    drop(set);
    archive_.lost_sets.push_back(set);
  }
  void drop(const SegmentName& segment) {
    std::erase(archive_.segments, segment);
    archive_.lost.push_back(segment);
  }
  void report_damage(const Error& error);
  void report_progress(const char* what, std::uint64_t done, std::uint64_t goal) const;

  Storage* storage_;
  std::vector<SecretKey> keys_;
  Moment moment_;
  Watcher watcher_;

  ClusterId cluster_;
  Archive archive_;  // The known files, except those that were dropped.
  std::vector<std::string>
      // The days of the log whose segments are not listed yet. The last element is listed next.
      days_;
  std::optional<Error> damage_;  // The first damage that was found.

  Plan plan_;
  std::optional<SetReader> set_;
  record::Counters counters_;  // The counters of the state rebuilt so far.
  bool ended_ = false;         // Whether replay reached the restore point inside a segment.
};

}  // namespace mainstay::backup
