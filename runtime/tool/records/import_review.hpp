// Compares the lines of an import with the stored records, and reports the differences to the user.
// A file does not show which of its values are intended edits and which are outdated. The review
// therefore reports every difference, whatever its cause. It counts records and not lines, so a
// repeated key counts once.
#pragma once

#include <deque>
#include <map>
#include <unordered_map>
#include <unordered_set>

#include "runtime/tool/commands.hpp"
#include "runtime/tool/records/import_source.hpp"
#include "runtime/tool/records/import_spool.hpp"

namespace mainstay::tool {

class ImportReview {
 public:
  // What has become of a key. The first four after `none` are for the lines of an earlier run,
  // whose record matches the file, differs from it, is gone without a trace, or has changed since
  // that run ended. The others are for the lines of this run, and only move to the right.
  enum class Fate : char {
    none,
    matches,
    differs,
    absent,
    edited,
    planned,
    unchanged,
    written,
    refused
  };

  // `collection` is the API's description of the collection, and `newest` the cluster's revision
  // before this run writes. `run` and `options` must outlive this object.
  ImportReview(Run& run, const ImportOptions& options, const json::Value& collection,
               std::uint64_t newest);

  // Sets `item.stored` from the collection.
  Result<void> look_up(ImportItem& item);
  // Records a valid line of this run. A line that repeats an earlier one is marked as unchanged.
  // Fails with `conflict` if an earlier line has the same key and another content.
  Result<void> add(ImportItem& item);
  // Takes back the valid line with this key, and returns its number. Returns 0 if there is no such
  // line in this run from `first_line` on.
  std::uint64_t withdraw(const std::string& key, std::uint64_t first_line);
  // Records a ledger's line with the quantity 0. It posts nothing, but may contradict an entry.
  Result<void> add_zero(ImportItem& item);
  // Records a valid line of an earlier run, which ended at the revision `ended`.
  void pass(const ImportItem& item, std::uint64_t ended);
  // Records the outcome of a write.
  void settle(const std::string& key, Fate fate);

  // Returns the last line of each key whose fate is in this range, in ascending order.
  std::vector<std::uint32_t> lines_with(Fate first, Fate last) const;
  std::uint64_t count(Fate fate) const { return lines_with(fate, fate).size(); }
  std::uint64_t repeated() const { return repeated_; }  // The lines that repeat a key.
  bool is_refused(const std::string& key) const;        // True after withdraw() or check_ledger().
  // True if some lines may contradict the ledger's entries, so that they must not be written before
  // check_ledger().
  bool needs_ledger_check() const { return !openings_.empty() || !stored_zeros_.empty(); }
  // Adds the lines from `first_line` on that contradict the ledger's entries to `rejections`. Call
  // it once, after the last line.
  Result<void> check_ledger(ImportFindings& rejections, std::uint64_t first_line);
  // Prints the findings since the last call as notices. Call it before and after the writing.
  void print_notices();
  // Prints a notice if the records of an earlier run differ from the file.
  void print_differing() const;

 private:
  // The state of one key. There may be millions, so it is kept small.
  struct Known {
    std::uint64_t value = UINT64_MAX;  // The offset in `spool_` of the key's stored value.
    std::uint64_t content = 0;  // The hash of the file's record or entry, or 0 if it is unknown.
    std::uint32_t line = 0;     // The last line with this key, or 0 if there is none.
    Fate fate = Fate::none;
    bool is_stored = false, is_deleted = false;  // The state before this run.
  };
  // One kind of change to one field.
  struct Replacements {
    std::uint64_t count = 0, last_line = 0;
    // Examples for the notice, keyed by the revision of the old value. The newest are kept, because
    // an outdated file undoes the most recent writes.
    std::multimap<std::uint64_t, std::string, std::greater<>> newest = {};
  };
  // A ledger entry with the reason "opening". All numbers are hashes, except for `line`, which is 0
  // for an entry that the file does not have. `position` is the balance to which the entry adds.
  struct Opening {
    std::uint64_t position = 0;
    bool is_new = false;  // True if this run would post the entry.
    std::uint64_t line = 0, id = 0, time = 0;
    bool is_zero = false;

    auto operator<=>(const Opening&) const = default;
  };

  Result<void> read_stored(const std::string& prefix);
  Known& see(const ImportItem& item);
  void compare(const ImportItem& item);
  void compare_field(const ImportItem& item, const std::string& name, const json::Value* before,
                     const json::Value* after);
  bool note_entry(const ImportItem& item);
  bool note_entry(const std::string& id, const json::Value& entry, Opening opening);
  void note_conflict(std::uint64_t line, const std::string& id, const std::string& why,
                     Known* known);
  Result<bool> read_entries(const std::string& query);
  bool may_search_reversals() const;
  std::vector<Opening> second_openings();
  void note_contradictions();

  Run& run_;
  const ImportOptions& options_;
  // The collection's numbers of records and of deleted records, and the revision, before this run.
  const std::uint64_t records_, tombstones_, newest_;
  std::uint64_t reads_ = 0, repeated_ = 0;
  // `has_all_` is true once all stored records are in the spool, and `has_searched_` once the
  // ledger has been searched for reversals.
  bool has_all_ = false, has_searched_ = false;
  ImportSpool spool_;                               // Holds lists of a revision and a value.
  std::unordered_map<std::uint64_t, Known> known_;  // By the hash of the key.
  ImportFindings findings_;
  // The arguments of check_ledger(), while it runs.
  ImportFindings* rejections_ = nullptr;
  std::uint64_t first_line_ = 0;
  std::map<std::string, Replacements> replaced_;  // By the words of the notice.
  std::deque<Opening> openings_;
  // For each other line with the quantity 0 whose ID is stored, the hash of that ID.
  std::map<std::uint64_t, std::uint64_t> stored_zeros_;
  std::unordered_set<std::uint64_t> reversed_;  // The hashes of the reversed IDs.
};

}  // namespace mainstay::tool
