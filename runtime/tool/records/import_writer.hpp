// Writes the items of an import in batches. It distinguishes errors that a line causes from errors
// of the cluster, which would affect every line.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_set>
#include <vector>

#include "runtime/tool/commands.hpp"
#include "runtime/tool/records/import_changes.hpp"
#include "runtime/tool/records/import_review.hpp"
#include "runtime/tool/records/import_source.hpp"

namespace mainstay::tool {

class ImportWriter {
 public:
  struct Tally {
    std::uint64_t written = 0, unchanged = 0, refused = 0;
  };
  // Two revisions of the cluster. `first` is the newest revision when the import began. `again` is
  // the newest revision when this run began, which differs only if the import was resumed.
  struct Begin {
    std::uint64_t first = 0, again = 0;
  };
  // If `keep_going` is true, rejected lines are reported and skipped instead of stopping the
  // import.
  ImportWriter(Run& run, const ImportOptions& options, ImportReview& review, Begin began,
               bool keep_going)
      : run_{run},
        options_{options},
        review_{review},
        began_{began},
        keep_going_{keep_going},
        changes_{run, options.collection} {}

  // Writes a batch. On success, every item is written, was already stored, or was rejected and
  // skipped. No key may occur twice, because a batch does not guarantee any order. Fails if a
  // rejected line stops the import, or if the cluster cannot accept writes at the moment.
  Result<void> write(const std::vector<ImportItem>& items);
  // Handles a rejected line. With `keep_going`, it reports and counts the line. Otherwise, it
  // returns `why` as an error, followed by `others`, which describes the state of the other lines.
  Result<void> refuse(std::uint64_t line, const std::string& key, Error why,
                      const std::string& others = "All earlier lines were imported");
  const Tally& tally() const { return tally_; }

 private:
  // A node responds to a known idempotency key with the stored outcome, which may be outdated. For
  // example, the line was rejected for a cause that has been fixed, or its record has changed
  // since. Such a line is sent again with a different key, in up to three rounds.
  enum class Round : std::uint8_t {
    first,  // Uses the line's own key, so that the writes of an interrupted run are not repeated.
    // Resends lines that were rejected, or that an earlier import wrote and that have changed
    // since. The key also depends on `Begin::first`, so earlier imports have not used it.
    again,
    // Resends lines whose outcome in `again` may stem from an interrupted run of this import. The
    // key depends on `Begin::again` instead.
    anew,
  };
  using Items = std::vector<const ImportItem*>;
  bool is_unchanged(const ImportItem& item);
  Result<void> send(const Items& items, Round round);
  Result<void> retry_exported();
  // Describes which other lines of the batch were imported, for the error about a rejected line.
  std::string fate_of_others(const std::vector<ImportItem>& items) const;
  // Sends one request, with retries, and returns the outcome of each item.
  Result<json::Array> deliver(const Items& items, Round round);
  // Counts an item's outcome, or queues the item for the next round, or marks it as rejected.
  Result<void> judge(const ImportItem& item, const json::Value& outcome, Round round);
  std::string operation_of(const ImportItem& item, Round round) const;

  Run& run_;
  const ImportOptions& options_;
  ImportReview& review_;
  const Begin began_;
  const bool keep_going_;
  Changes changes_;
  // The items for the next round.
  Items again_;
  // The hashes of the existing keys that this run overwrites.
  std::unordered_set<std::uint64_t> replaced_;
  // The rejected items of the current batch.
  std::vector<std::pair<const ImportItem*, Error>> refused_;
  std::uint64_t retries_ = 0;
  Tally tally_;
};

}  // namespace mainstay::tool
