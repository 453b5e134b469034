// The simulator's reference model of the record state machine. It is an independent and
// deliberately simple implementation, which keeps complete histories in ordered maps. It shares
// only types with runtime/record. The simulator applies the committed entries to it in order, and
// compares the nodes' responses and records with it. The model covers only the features that the
// simulated clients use, so it does not handle large values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/record/types.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::harness {

class Model {
 public:
  explicit Model(const record::ApplyOptions& options) : options_{options} {}

  // A current or former version of a record.
  struct Version {
    record::Revision revision = 0;
    record::Revision created = 0;
    record::Version version = 0;
    std::uint64_t millis = 0;  // The replicated time of the write.
    std::string value;
    bool tombstone = false;
    consensus::Index superseded = 0;  // The log entry that replaced this version, or 0.
    consensus::Index forgotten = 0;   // The log entry that expired this old version, or 0.

    // Returns whether the store retains this as an old version after applying the entry `index`.
    bool held_at(consensus::Index index) const {
      return superseded != 0 && superseded <= index && (forgotten == 0 || forgotten > index);
    }
  };
  // A ledger entry, which moves a quantity from one position to another.
  struct Move {
    std::int64_t units = 0;
    std::map<std::string, std::string> from, to;
    std::string reverses;  // The ID of the entry that this one reverses, if any.
    bool operator==(const Move&) const = default;
  };
  struct Ledger {
    std::vector<std::string> dimensions;
    unsigned scale = 0;
    std::optional<std::int64_t> never_below;
    std::vector<std::map<std::string, std::string>> except;
  };
  struct Collection {
    std::string declaration;  // The declaration with its defaults, as canonical JSON.
    std::optional<Ledger> ledger;
    std::map<std::string, std::string> indexes;  // Maps each index name to its JSON pointer.
    std::optional<std::int64_t> minimum;         // The schema's minimum for the field "n".
    std::uint64_t records_max = 0;
    std::uint64_t value_bytes_max = 0;
    std::uint64_t history_ms = 0;
    consensus::Index index_dropped_at = 0;  // The last log entry that dropped an index.
  };
  struct Commit {
    std::uint64_t millis = 0;
    std::string operation;
    std::vector<record::Change> changes;
  };
  using Key = std::pair<std::string, std::string>;  // The collection and the key.
  // Indexed by batch and then by command.
  using Outcomes = std::vector<std::vector<record::Outcome>>;

  // Applies the next log entry, whose index must be index() + 1.
  void apply(const consensus::Entry& entry);

  consensus::Index index() const { return outcomes_.size(); }
  // Returns the outcomes of an applied entry's commands, without error messages.
  const Outcomes& outcomes(consensus::Index index) const { return outcomes_[index - 1]; }
  record::ClusterVersion version() const { return version_; }
  record::Revision revision() const { return commits_.size(); }
  // Returns the last revision that has expired from the timeline of commits after applying the
  // entry `index`.
  record::Revision floor(consensus::Index index) const {
    return index == 0 ? 0 : floors_[index - 1];
  }
  const Commit& commit(record::Revision revision) const { return commits_[revision - 1]; }

  // Returns whether the entry ran out of its expiry budget, and left due old versions for later
  // entries.
  bool forgot_in_part(consensus::Index index) const { return forgot_in_part_.contains(index); }

  // Returns the record's version at `revision`, which may be a tombstone. The result is null if the
  // record did not exist then.
  const Version* at(const Key& key, record::Revision revision) const;
  // Returns the old version with exactly this revision, if it is retained after applying the entry
  // `index`.
  const Version* held(const Key& key, record::Revision revision, consensus::Index index) const;
  const std::map<Key, std::vector<Version>>& records() const { return records_; }
  std::int64_t balance_at(const std::string& collection, const std::string& position,
                          record::Revision revision) const;
  // Returns every position of the ledger that has ever had a posting. The encoded positions sort as
  // they do in the store.
  std::vector<std::string> positions(const std::string& collection) const;
  const std::map<std::string, Collection>& collections() const { return collections_; }
  const std::map<std::string, record::Outcome>& operations() const { return operations_; }

  static Move parse_move(const Ledger& ledger, std::string_view text);
  // Returns whether any entry has dropped an index and then removed its collection.
  bool removed_after_index_drop() const { return removed_after_index_drop_; }
  // Returns the cluster versions in which declarations omitted a setting that their collection had.
  // They are in the order of the log, without immediate repetitions.
  const std::vector<record::ClusterVersion>& omitted_in() const { return omitted_in_; }

 private:
  // The pending changes of one command. They take effect only if the entire command succeeds.
  struct Work {
    std::map<Key, Version> records;
    std::vector<record::Change> changes;
    std::map<Key, std::int64_t> balances;  // Keyed by collection and position.
    std::vector<Key> touched;              // The keys of `balances`, in the order of the postings.
    // For each balance, the position of the last action that lowered it.
    std::map<Key, std::uint32_t> lowered_by;
    std::set<Key> reversed;  // The ledger entries that the command reverses.
    std::map<std::string, std::optional<Collection>> collections;
    std::vector<record::ActionResult> results;
  };
  struct Refusal {
    Errc code;
    record::Part part = record::Part::whole;
    std::uint32_t position = 0;
    record::Version found = 0;
  };

  record::Outcome answer(const record::Command& command);
  record::Outcome run(const record::Command& command);
  void check(const record::RecordCheck& check, std::uint32_t position, const Work& work) const;
  void check(const record::BalanceCheck& check, std::uint32_t position) const;
  void act(const record::Action& action, Work& work);
  void put(const record::Action& action, std::string value, Work& work);
  void post(const record::Action& action, Work& work);
  void declare(const record::Action& action, Work& work);
  void undeclare(const record::Action& action, Work& work);
  void write(const record::Action& action, std::string value, bool tombstone, Work& work);
  void guard(const Work& work) const;
  record::Revision keep(const record::Command& command, Work&& work);
  // The number of rows that may still expire during the current log entry.
  using Budget = std::uint64_t;
  void expire();
  void age(const Commit& commit, record::Revision revision, Budget& budget);
  void expire(const record::Expiry& expiry, Budget& budget);
  void forget_tombstone(const Key& key, record::Revision revision);
  bool forget_history(const Key& key, record::Revision until, Budget& budget);
  void expire_by_period(const record::Expiry& expiry, Budget& budget);
  void review_after(const Key& key);
  void review(const Key& key, record::Revision from, Budget& budget);
  std::uint64_t period_end(const Key& key, const Version& successor) const;
  // Returns the record's current and old versions that have not expired, newest first.
  std::vector<const Version*> stored_versions(const Key& key) const;

  const Collection& collection(const std::string& name, const Work& work) const;
  std::optional<Version> row(const Key& key, const Work& work) const;
  std::optional<Version> live(const Key& key, const Work& work) const;
  std::int64_t balance(const Key& key, const Work& work) const;
  std::uint64_t live_in(const std::string& collection) const;

  record::ApplyOptions options_;
  std::uint64_t millis_ = 0;  // The replicated time.
  record::ClusterVersion version_ = 1;
  bool removed_after_index_drop_ = false;
  std::vector<record::ClusterVersion> omitted_in_;
  // The number of rows that the current entry has added and that will expire later.
  std::uint64_t added_ = 0;
  record::Revision floor_ = 0;
  std::vector<record::Revision> floors_;  // The value of `floor_` after each log entry.
  // Every version that has ever existed, oldest first.
  std::map<Key, std::vector<Version>> records_;
  std::set<std::pair<Key, record::Revision>> gone_;  // The tombstones that have expired.
  std::map<Key, std::vector<std::pair<record::Revision, std::int64_t>>> balances_;
  std::set<Key> reversed_;
  std::map<std::string, Collection> collections_;
  std::vector<Commit> commits_;
  std::map<std::string, record::Outcome> operations_;
  std::map<std::string, Hash128> hashes_;
  std::set<consensus::Index> forgot_in_part_;
  using Due = std::tuple<std::uint64_t, record::Expiry::Kind, Key, record::Revision>;
  std::set<Due> due_;  // The rows that expire separately from their commit, ordered by due time.
  std::vector<Outcomes> outcomes_;
};

}  // namespace mainstay::harness
