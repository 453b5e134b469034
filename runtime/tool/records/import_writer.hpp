// Writes the checked items of `mainstay import` in batches. The writer distinguishes errors that a
// line causes from errors of the cluster, which would affect every line.
#pragma once

#include <deque>
#include <unordered_set>

#include "runtime/tool/records/import_review.hpp"

namespace mainstay::tool {

// Returns the error for a rejected line that stops the import. `others` says which were imported.
Failure stop_import(std::uint64_t line, const std::string& key, const Error& why,
                    const std::string& others = "All earlier lines were imported");

class ImportWriter {
 public:
  // The cluster's revisions when the import began (`first`) and when this run of the command began
  // (`again`). They differ only if the import was interrupted and resumed.
  struct Begin {
    std::uint64_t first = 0, again = 0;
  };
  // Is called after each batch, with the text of the position up to which all lines are written.
  using OnBatch = std::function<Result<void>(const std::string&)>;

  // With --keep-going, the lines that the cluster rejects are added to `rejections`. All references
  // must outlive the writer.
  ImportWriter(Run& run, const ImportOptions& options, ImportReview& review,
               ImportFindings& rejections, Begin began, OnBatch on_batch)
      : run_{run},
        options_{options},
        review_{review},
        rejections_{rejections},
        began_{began},
        on_batch_{std::move(on_batch)} {}

  // Takes a valid item, and the position after its line. Unless `at_once` is set, the item waits
  // for finish(). Both functions fail if the cluster cannot accept writes, or if it rejects a line
  // without --keep-going.
  Result<void> add(const ImportItem& item, std::string position, bool at_once);
  Result<void> finish();

 private:
  struct QueuedWrite {
    std::uint64_t line = 0, revision = 0;  // See ImportItem.
    std::string key, operation;
    std::string action;    // The write as a JSON field, such as "put":{…}.
    std::string position;  // The import can resume here once this write is done. It may be empty.
  };
  using Writes = std::vector<const QueuedWrite*>;

  Result<void> add_to_batch(std::vector<std::string> texts);
  Result<void> write_batch();
  Result<json::Array> deliver(const Writes& writes, const std::string& salt);
  Result<void> send(const Writes& writes, const std::string& salt);

  Run& run_;
  const ImportOptions& options_;
  ImportReview& review_;
  ImportFindings& rejections_;
  const Begin began_;
  const OnBatch on_batch_;
  ImportSpool spool_;  // Holds the fields of each QueuedWrite that waits.
  // The writes that wait for finish(), each as its rank in the order and its offset in the spool.
  std::deque<std::pair<std::uint64_t, std::uint64_t>> waiting_;
  bool has_ordered_ = false;  // True once an entry waits for its place in the original order.
  std::vector<QueuedWrite> batch_;
  std::unordered_set<std::string> batch_keys_;
  std::size_t batch_bytes_ = 0;
  // The writes of the batch that were rejected or have an outdated outcome, in their order.
  std::vector<std::pair<const QueuedWrite*, Error>> pending_;
};

}  // namespace mainstay::tool
