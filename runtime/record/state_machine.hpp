// The replicated state machine, which applies committed log entries to the record tables and
// returns the outcome of each command. It is deterministic: replicas that apply the same entries to
// the same state get the same state, outcomes and state hash. It uses no clock, no randomness and
// no I/O of its own.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/limits.hpp"
#include "runtime/record/declaration.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

struct RegionState;
struct TimeState;

struct ApplyOptions {
  // The retention window that applies if none is stored (retention.hpp). It is how long idempotency
  // keys, commits, superseded versions and tombstones are kept. It must be the same on every node,
  // and is limits::retention_window_ms in production.
  std::uint64_t window_ms = 0;
  // The number of expired rows that one log entry may remove even if it adds none. Later cluster
  // versions lower this limit (see aging.hpp). Only tests set another value.
  std::size_t expire_rows_min = limits::expire_rows_min;
  // The conversions of records for each cluster version (versions/version.hpp).
  RecordForms forms = known_forms();
  // The active cluster version. A batch that was built for another one is rejected with `busy`.
  ClusterVersion version = newest_version(forms);
};

// The outcomes of one batch, in the order of its commands. A command with the outcome `busy` must
// be retried.
struct BatchOutcome {
  NodeId origin;
  BootId origin_boot;
  std::uint64_t sequence = 0;
  std::vector<std::string> operations;
  std::vector<Outcome> outcomes;
};

// The current declaration of a collection.
struct InForce {
  Revision declared = 0;  // The revision of the declaration, as in Collection::declared.
  // The revision at which the collection was created, or recreated after a deletion.
  Revision created = 0;
  std::shared_ptr<const Declaration> declaration;
};

// A cache for the apply step. It holds the parsed declarations, the number of collections, and the
// collections with unfinished index work. All of its contents can be rebuilt from the tables. A
// cached declaration is valid while its revision matches the Collection row. The count and the
// index work are valid while log entries are applied without a gap.
class Declarations {
 public:
  // Returns the collection's declaration. The reference is valid until the collection is declared
  // again or deleted.
  const InForce& in_force(const StateReader& state, std::string_view collection,
                          const Collection& row);

  // Must be called at the start of each log entry. Rebuilds the collection count and the index work
  // from the tables, unless `index` directly follows the previous entry.
  void begin(const StateReader& state, std::uint64_t index);
  // Must be called when a command creates or deletes a collection.
  void added() { ++count_; }
  void removed(std::string_view collection);
  // Returns the number of collections, including the current entry's changes so far.
  std::size_t count() const { return count_; }
  // The collections with an index that is being built or removed.
  std::set<std::string, std::less<>>& index_work() { return index_work_; }
  std::size_t parsed() const { return parsed_.size(); }
  // The stored list of outages and clock jumps (time_state.hpp), which every entry needs. Call
  // time_changed() after writing it.
  const TimeState& time(const StateReader& state);
  // The stored retention window, which is cached together with the time state.
  std::optional<std::uint64_t> window_ms(const StateReader& state);
  void time_changed() { time_ = nullptr; }
  // The stored pairing with another region and the regions' rights to write (homes), or null if the
  // cluster was never paired. Call regions_changed() after writing them.
  std::shared_ptr<const RegionState> regions(const StateReader& state);
  void regions_changed() { regions_ = nullptr; }
  // Whether the last log entry may have left expired rows, which further entries should remove.
  bool is_expiry_behind() const { return is_expiry_behind_; }
  void set_expiry_behind(bool is_behind) { is_expiry_behind_ = is_behind; }

 private:
  std::map<std::string, InForce, std::less<>> parsed_;
  std::size_t count_ = 0;
  std::set<std::string, std::less<>> index_work_;
  std::shared_ptr<const TimeState> time_;  // Null until it is first read.
  std::optional<std::uint64_t> window_ms_;
  std::shared_ptr<const RegionState> regions_;  // Null until it is first read.
  bool is_expiry_behind_ = false;
  // The log entry for which `count_` and `index_work_` are valid, or 0 before the first.
  std::uint64_t index_ = 0;
};

// Applies one log entry. The counters, state hash, commits, deduplication table and expiry queue
// are updated in the same transaction as the records. Only the applying thread may use
// `declarations`. REQUIRES: index == state.counters().applied_index + 1.
std::vector<BatchOutcome> apply(StateWriter& state, Declarations& declarations, std::uint64_t index,
                                std::uint64_t term, const LogBatch& batch,
                                const ApplyOptions& options);

// Applies a log entry without record commands, such as a no-op, a membership change or a hash
// check. It advances the applied index, removes expired rows and continues building indexes.
void apply_nothing(StateWriter& state, Declarations& declarations, std::uint64_t index,
                   std::uint64_t term, const ApplyOptions& options);

// Runs the checks that need no stored state, before a command is proposed. They cover names, sizes,
// characters, counts, the form of declarations, and the JSON syntax of values, patches and
// conditions.
Result<void> validate(const Command& command);

// Validate the names in a read request by the same rules as for a command. The names of system
// collections are valid.
Result<void> check_collection_name(std::string_view name);
Result<void> check_record_key(std::string_view key);

// --- Reading past versions and changes ---

// Returns the newest version of the record at or before `revision`, which may be a tombstone.
// Returns nullopt if the record did not exist then. Errors: compacted (that version has expired),
// invalid_argument (the revision does not exist yet).
Result<std::optional<Record>> record_at(const StateReader& state, std::string_view collection,
                                        std::string_view key, Revision revision);

// One change of a commit, together with the record version that it wrote.
struct ChangeView {
  const Commit* commit = nullptr;
  const Change* change = nullptr;
  std::size_t position = 0;  // The index among the commit's changes.
  Record record;             // The record as of the commit. It is a tombstone for a removal.
};
// Visits each change after the revision `after` once, in order. `visit` returns false to stop,
// which may happen within a commit. To resume there, set `skip` to the number of changes of commit
// `after` + 1 that were already visited. Errors: compacted if `after` is older than the retained
// commits.
Result<void> scan_changes(const StateReader& state, Revision after, std::size_t skip,
                          const std::function<bool(const ChangeView&)>& visit);

}  // namespace mainstay::record
