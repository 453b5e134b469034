// Compares the lines of an import with the stored records, and reports the differences to the user.
// A file does not show which of its values are intended edits and which are outdated. The review
// therefore reports every difference, whatever its cause.
//
// The import calls look_up() for a line before it writes the line. It then reports what happened to
// the line with written(), passed() or present(), and calls print_notices() at the end.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "runtime/tool/commands.hpp"
#include "runtime/tool/records/import_source.hpp"
#include "runtime/workbook/spool.hpp"

namespace mainstay::tool {

class ImportReview {
 public:
  // `collection` is the API's description of the collection. `run` and `options` must outlive this
  // object.
  ImportReview(Run& run, const ImportOptions& options, const json::Value& collection);

  // Sets `item.stored` to the stored record with the item's key. It requests single records at
  // first, and loads the whole collection once that is cheaper.
  Result<void> look_up(ImportItem& item);
  // Records that this run has written the line.
  void written(const ImportItem& item);
  // Records that this run skipped the line, because it was imported before. look_up() must have
  // been called for the item.
  void passed(const ImportItem& item);
  // Records that the ledger already has the line's entry.
  void present(const ImportItem& item);

  // Returns the skipped lines that differ from the stored records, as a map from key to line
  // number.
  const std::map<std::string, std::uint64_t>& differing() const { return differing_; }
  std::uint64_t matching() const { return passed_ - differing_.size(); }
  // Prints the findings as notices.
  void print_notices();

 private:
  // How a line of the file affects one field of a stored record. `retypes` means that a number or
  // another value becomes text.
  enum class Effect : std::uint8_t { changes, retypes, erases, adds };
  struct Replacements {
    std::uint64_t count = 0;
    // Examples for the notice, keyed by the revision of the old value. The newest are kept, because
    // an outdated file undoes the most recent writes.
    std::multimap<std::uint64_t, std::string, std::greater<>> newest;
  };

  // Lists the stored records that match `query`, and calls `take` for each until it returns false.
  Result<bool> each_stored(const std::string& query,
                           const std::function<bool(const json::Value&)>& take);
  // Adds `key` to `deleted_` if its record was deleted. An empty key adds all deleted records.
  Result<void> read_deleted(const std::string& key);
  // Copies all stored records into `spool_`.
  Result<void> read_all();
  bool matches_stored(const ImportItem& item) const;
  // Records the difference in one field, if there is any. A null pointer means an absent field.
  void compare(const ImportItem& item, const std::string& field, const json::Value* before,
               const json::Value* after);
  // Warns about lines whose ledger entries already existed and have been reversed since.
  Result<void> print_reversed();

  Run& run_;
  const ImportOptions& options_;
  // The collection's numbers of records and of deleted records when this object was created.
  const std::uint64_t records_, tombstones_;
  // The numbers of lookups and of calls to passed().
  std::uint64_t reads_ = 0, passed_ = 0;
  // `has_all_` is true if all stored records have been copied to `spool_`, a temporary file.
  // `is_incomplete_` is true if some of them could not be read.
  bool has_all_ = false, is_incomplete_ = false;
  workbook::Spool spool_;
  // The offset and size of each record in the spool, by the hash of its key.
  std::unordered_map<std::uint64_t, std::pair<std::uint64_t, std::size_t>> extents_;
  // The differences, by field name and kind of change.
  std::map<std::pair<std::string, Effect>, Replacements> replaced_;
  // Both map a key to its line number. `revived_` holds the deleted records that the file creates
  // again.
  std::map<std::string, std::uint64_t> differing_, revived_;
  std::unordered_set<std::uint64_t> deleted_;  // The hashes of the deleted keys.
  // The line numbers of entries that the ledger already had, by the hash of the entry ID.
  std::unordered_map<std::uint64_t, std::uint64_t> present_;
  std::set<std::string> reversals_;  // The IDs of the reversal entries in the file.
};

}  // namespace mainstay::tool
