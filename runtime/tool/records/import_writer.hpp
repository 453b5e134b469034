// Writes the items of `mainstay import` in batches. An ImportItem is one record or ledger entry
// from a line of the file. The writer distinguishes errors that a line causes from errors of the
// cluster, which would affect every line.
//
// An "import" is the loading of one file. If it is interrupted and resumed, it consists of several
// "runs" of the command. The writer reports the result of each line to an ImportReview, which later
// tells the user how the file differs from the stored records.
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
  // The numbers of lines that this import wrote, that were already stored, and that were rejected
  // and skipped.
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
  // skipped. No record key may occur twice, because a batch does not guarantee any order. Fails if
  // a rejected line stops the import, or if the cluster cannot accept writes at the moment.
  Result<void> write(const std::vector<ImportItem>& items);
  // Handles a rejected line. With `keep_going`, it reports and counts the line. Otherwise, it
  // returns `why` as an error, followed by `others`, which describes the state of the other lines.
  Result<void> refuse(std::uint64_t line, const std::string& key, Error why,
                      const std::string& others = "All earlier lines were imported");
  const Tally& tally() const { return tally_; }

 private:
  // Each line has its own idempotency key, which is the same whenever the same file is imported. A
  // node responds to a known key with the stored outcome, and does not run the write again. That
  // outcome may be outdated. For example, the line was rejected for a cause that has been fixed, or
  // its record has changed since. Such a line is sent again with a different key, in up to three
  // rounds.
  enum class Round : std::uint8_t {
    first,  // Uses the line's own key, so that the writes of an interrupted run are not repeated.
    // The second round. It resends the rejected lines, and the lines whose records have changed
    // since an earlier import wrote them. The idempotency key also depends on the revision at which
    // this import began (`Begin::first`), so earlier imports have not used it.
    again,
    // The last round. It resends a line if the node's response in the round `again` may be an
    // outcome that an interrupted run of this import stored. The idempotency key is new, because it
    // depends on the revision at which this run began (`Begin::again`).
    anew,
  };
  using Items = std::vector<const ImportItem*>;
  // Returns true if the write can be skipped, because the stored record already has the item's
  // value. Otherwise, if the record exists, it adds the key to `replaced_`.
  bool is_unchanged(const ImportItem& item);
  // Sends the items with the idempotency keys of `round`, and passes each outcome to judge().
  Result<void> send(const Items& items, Round round);
  // Sends the rejected entries of an exported ledger again, because they may depend on later lines.
  Result<void> retry_exported();
  // Describes which other lines of the batch were imported, for the error about a rejected line.
  std::string fate_of_others(const std::vector<ImportItem>& items) const;
  // Sends one request, with retries, and returns the outcome of each item.
  Result<json::Array> deliver(const Items& items, Round round);
  // Counts an item's outcome, or queues the item for the next round, or marks it as rejected.
  Result<void> judge(const ImportItem& item, const json::Value& outcome, Round round);
  // Returns the item's idempotency key for this round.
  std::string operation_of(const ImportItem& item, Round round) const;

  Run& run_;
  const ImportOptions& options_;
  ImportReview& review_;
  const Begin began_;
  const bool keep_going_;
  // Reads the collection's change feed, to find out whether a record has changed since a write.
  Changes changes_;
  // The items that must be sent again with a different idempotency key, in the next Round.
  Items again_;
  // The hashes of the existing keys that this run overwrites.
  std::unordered_set<std::uint64_t> replaced_;
  // The rejected items of the current batch.
  std::vector<std::pair<const ImportItem*, Error>> refused_;
  // The number of passes that retry_exported() has made. It is mixed into the idempotency keys, so
  // that each pass has fresh keys.
  std::uint64_t retries_ = 0;
  Tally tally_;
};

}  // namespace mainstay::tool
