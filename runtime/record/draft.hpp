// A Draft stages the changes of one command in memory until the entire command has succeeded. A
// rejected command is undone by clearing the draft. This header is private to the state machine's
// apply step.
#pragma once

#include <algorithm>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/record/collections.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::record {

// The state that the commands of one log entry share. `state` is the write transaction on the
// tables, and `declarations` is a cache that lasts across log entries. `counters` and `collections`
// are working copies, which are written back at the end of the entry.
struct ApplyContext {
  ApplyContext(StateWriter& tables, Declarations& parsed, const ApplyOptions& how)
      : state{tables},
        declarations{parsed},
        options{how},
        counters{tables.counters()},
        collections{tables, parsed, how.version},
        window_ms{how.window_ms} {}

  StateWriter& state;
  Declarations& declarations;
  ApplyOptions options;
  Counters counters;
  Collections collections;
  std::uint64_t window_ms;  // The retention window for this log entry.
  // The leader's time in this log entry, and whether a majority of the nodes' clocks confirms it.
  std::uint64_t wall_millis = 0;
  bool is_time_confirmed = true;
  std::shared_ptr<const RegionState> regions;  // Null unless the cluster is or was paired.
  NodeId origin;                               // The node that sent the current batch.
  Bytes author;                                // The author of the next commit.
  // The bytes of stored values that this log entry's commands have read. The total is limited to
  // limits::entry_read_bytes_max.
  std::size_t bytes_read = 0;
  // The number of rows that this entry has added and that will expire later. The entry may remove
  // twice as many expired rows.
  std::size_t rows_added = 0;

  // Returns the retention window, but at least the default window (48 hours). An operator can
  // shorten the retention window, but two things still use this longer window: the protection
  // against wrong clocks, and the idempotency keys of rejected writes. These keys thus expire no
  // sooner than in older cluster versions, whose window is fixed. Their queued expiry times
  // therefore stay valid after a downgrade.
  std::uint64_t long_window_ms() const { return std::max(window_ms, options.window_ms); }

  // Returns whether the cluster is currently paired with another region.
  bool is_paired() const;

  // These add a row's hash to the state hash, which replicas compare, or subtract it.
  void add_hash(const Hash128& hash) { counters.hash = add(counters.hash, hash); }
  void subtract_hash(const Hash128& hash) { counters.hash = subtract(counters.hash, hash); }
};

inline bool is_live(const std::optional<Record>& record) {
  return record && !record->tombstone;
}

// One Draft is reused for all commands of a log entry. For each command:
//
// 1. clear() discards the previous command's changes.
// 2. The conditions and actions read records with found(), and the actions call the stage
// functions. The tables stay unchanged.
// 3. If the command has succeeded, commit() writes the staged changes to the tables.
//
// The draft keeps pointers to the staged actions, which must stay valid until commit().
class Draft {
 public:
  explicit Draft(ApplyContext& context) : context_{context} {}
  void clear();

  ApplyContext& context() { return context_; }
  const ApplyContext& context() const { return context_; }

  // Returns the record as it was before the command, and caches it. The result is valid until
  // clear(). `collection` and `key` must stay valid as long.
  const std::optional<Record>& found(std::string_view collection, std::string_view key);
  // Returns the parsed value of the record that found() returns, and caches it. Returns null if the
  // record is not live or its value is not JSON.
  const json::Value* found_value(std::string_view collection, std::string_view key);

  // The bytes of stored values that the command has read or produced so far. This total is limited,
  // so that a small command cannot cause unbounded work on every replica.
  std::size_t bytes_read() const { return bytes_read_; }
  void charge(std::size_t bytes) { bytes_read_ += bytes; }

  // Stages the record's next version. Pass `parsed` if the value has already been parsed. Each
  // record may be staged only once.
  ActionResult stage(OpenCollection& collection, const Action& action,
                     const std::optional<Record>& before, Bytes value,
                     std::optional<json::Value> parsed);
  void stage_removal(OpenCollection& collection, const Action& action, const Record& before);
  // The timestamp and origin of a version that the other region wrote. stage_merged() stages such a
  // version, and treats an empty value as a deletion.
  struct Original {
    HlcStamp stamp;
    std::uint32_t region = 0;
  };
  Version stage_merged(OpenCollection& collection, const Action& action,
                       const std::optional<Record>& before, Original original);
  // Returns the total size of all staged values.
  std::size_t staged_bytes() const;
  // Returns the net change in the collection's number of live records that has been staged.
  std::int64_t staged_live(const OpenCollection& collection) const;
  // Returns the value that this command has staged for the record, or null if there is none.
  const Bytes* staged_value(const OpenCollection& collection, std::string_view key) const;

  // One balance of a ledger. `position` is its key, and `now` is its quantity after the staged
  // entries.
  struct StagedBalance {
    OpenCollection* collection = nullptr;
    std::string position;
    std::optional<Balance> before;
    Decimal now;
    std::size_t lowered_by = 0;  // The index of the last action that lowered the balance.
  };
  // Returns the staged balance, which is loaded from the tables on first use.
  StagedBalance& balance(OpenCollection& collection, std::string position);
  const std::deque<StagedBalance>& balances() const { return balances_; }

  // Records that the ledger entry `id` reverses the entry `reversed`.
  void stage_reversal(OpenCollection& collection, std::string reversed, std::string_view id);
  // Records that the ledger entry `id` is replaced by a version that no longer reverses `reversed`.
  void stage_withdrawn_reversal(OpenCollection& collection, std::string reversed,
                                std::string_view id);
  bool is_reversed(const OpenCollection& collection, std::string_view reversed);

  // The collection's state after a declare or undeclare action. commit() fills in the revision of
  // the declaration.
  struct StagedCollection {
    OpenCollection* collection = nullptr;
    Collection row;
    std::shared_ptr<const Declaration> declaration;  // Null if the collection is deleted.
    bool is_new = false;
  };
  void stage_collection(StagedCollection change) { collection_ = std::move(change); }

  bool is_empty() const { return records_.empty(); }
  // Writes all staged changes to the tables under the next revision. `operation` is the command's
  // idempotency key. REQUIRES: !is_empty().
  Revision commit(const std::string& operation);
  // Discards the staged changes, and commits puts and removals in system collections without any
  // checks.
  Revision commit_system_rows(const std::vector<Action>& actions, const std::string& operation);

 private:
  struct StagedRecord {
    OpenCollection* collection = nullptr;
    const Action* action = nullptr;
    std::optional<Record> before;
    Record after;
    std::optional<json::Value> parsed;
    // True if `after` already has its timestamp and origin from the other region.
    bool is_merged = false;
  };
  // A cached result of found() and found_value().
  struct Found {
    std::string_view collection;
    std::string_view key;
    std::optional<Record> record;
    bool is_parsed = false;
    std::optional<json::Value> value;
  };
  struct Reversal {
    OpenCollection* collection = nullptr;
    std::string reversed;
    std::string_view id;
    bool is_withdrawn = false;
  };

  Found& look_up(std::string_view collection, std::string_view key);
  // Appends a staged record with the next version number. The caller fills in the value.
  StagedRecord& staged(OpenCollection& collection, const Action& action,
                       const std::optional<Record>& before);
  // These are the parts of commit(). write_record() stores one staged record, and uses the next
  // five functions. They set the record's timestamp, update its index rows, choose how the replaced
  // version is stored, move that version to the history, and update the record counts.
  Change write_record(StagedRecord& staged);
  void stamp(StagedRecord& staged) const;
  void write_index_rows(const StagedRecord& staged);
  bool is_kept_in_order(const StagedRecord& staged) const;
  void keep_history(const StagedRecord& staged);
  void count(const StagedRecord& staged);
  void write_balance(const StagedBalance& staged);
  void write_collection();

  ApplyContext& context_;
  std::size_t bytes_read_ = 0;
  std::deque<Found> found_;  // A deque keeps references to its elements valid.
  std::vector<StagedRecord> records_;
  std::deque<StagedBalance> balances_;
  std::vector<Reversal> reversals_;
  std::optional<StagedCollection> collection_;
};

// Each ledger has a hidden index 0, which maps a reversed entry to the entry that reverses it.
// reversal_value() returns the indexed value. It is a hash of the entry's ID, because an ID can be
// longer than an index value.
inline constexpr std::uint16_t reversal_index = 0;
std::string reversal_value(std::string_view reversed);

}  // namespace mainstay::record
