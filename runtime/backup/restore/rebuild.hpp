// Brings records to any moment that a repository holds: from a set, through the log behind it. What
// is damaged is gone around where something else leads there too. One thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/backup/format/set.hpp"
#include "runtime/backup/restore/rebuild_plan.hpp"
#include "runtime/store/row_import.hpp"

namespace mainstay::backup {

// What somebody who waits is told meanwhile; may be empty.
struct Watcher {
  // `done` of `goal` things, "rows" or "log entries"; goal 0: not known.
  std::function<void(const char* what, std::uint64_t done, std::uint64_t goal)> progress;
  // A file that cannot be used, and why.
  std::function<void(const Error&)> damaged;
};

struct Rebuilt {
  std::unique_ptr<store::RowImport> import;  // to be finished
  record::Counters counters;                 // of the moment
  std::optional<Hole> hole;                  // why it is not a later one, though more was written
};

// When the last of these records was written, by the cluster's time.
WallTime last_write_of(const record::Counters& counters);
// Errors: wrong_version: this program does not know rows of that form.
Result<void> check_data_format(const Manifest& manifest);

class Rebuild {
 public:
  // `place` must outlive this. `sets`: the ones that may be used, all of one cluster. Errors:
  // not_found: nothing leads to that moment; corrupt: what did is damaged; unauthorized,
  // wrong_version; as Place::list().
  static Result<Rebuild> prepare(Place& place, std::vector<SecretKey> keys,
                                 std::vector<SetName> sets, Moment moment, Watcher watcher = {});

  // What run() will read, unless it meets damage.
  const Plan& plan() const { return plan_; }
  const Manifest& manifest() const { return set_->manifest(); }

  // Makes the import that the rows go into; again when a set turns out to be damaged, after the
  // first one has gone.
  using Begin = std::function<Result<std::unique_ptr<store::RowImport>>()>;
  // Once. Errors: as prepare(); those of the import.
  Result<Rebuilt> run(const Begin& begin);

 private:
  Rebuild(Place& place, std::vector<SecretKey> keys, std::vector<SetName> sets, Moment moment,
          Watcher watcher);

  // --- what to read ---
  Result<void> list_days();
  Result<void> list_next_day();
  Result<Plan> plan_anew();
  Result<void> choose();
  // The last entry that has a command of the operation.
  Result<consensus::Index> find_operation();
  Result<std::optional<consensus::Index>> find_operation_in(std::vector<SegmentName> segments,
                                                            consensus::Index& before);

  // --- reading it; false: it did not lead on, and is out of the archive ---
  Result<bool> read_rows(store::RowImport& import);
  Result<bool> replay(store::RowImport& import);
  Result<bool> apply(store::RowImport& import, const Segment& segment);
  // How many of the entries are wanted, when those before `from` are.
  Result<std::size_t> count_wanted(const Segment& segment, std::size_t from) const;

  void drop(const SetName& set) { std::erase(archive_.sets, set); }
  // The backup holds data that a restore without it may lack.
  void lose(const SetName& set) {
    drop(set);
    archive_.lost_sets.push_back(set);
  }
  void drop(const SegmentName& segment) {
    std::erase(archive_.segments, segment);
    archive_.lost.push_back(segment);
  }
  void tell_damage(const Error& error);
  void tell_progress(const char* what, std::uint64_t done, std::uint64_t goal) const;

  Place* place_;
  std::vector<SecretKey> keys_;
  Moment moment_;
  Watcher watcher_;

  ClusterId cluster_;
  Archive archive_;  // without what was dropped
  std::vector<std::string>
      days_;                     // of the log, whose segments are not listed yet; the next is last
  std::optional<Error> damage_;  // the first that was met

  Plan plan_;
  std::optional<SetReader> set_;
  record::Counters counters_;  // as far as it has come
  bool ended_ = false;         // at the wanted moment, within a segment
};

}  // namespace mainstay::backup
