// Reads the change feed of selected collections in consecutive batches. The code only reads from
// the view that it is given.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::cluster {

// One write or deletion of a record. `value` is the value directly after the change.
struct Change {
  std::string collection;
  std::string key;
  record::Version version = 0;
  bool removed = false;
  json::Value value;
  // The value before this change. It is empty if this change created the record.
  std::optional<json::Value> previous = {};
  record::Revision revision = 0;  // The revision of the transaction that made the change.
  std::uint64_t position = 0;     // The index of the change in that transaction.
  WallTime time = {};             // When that transaction was committed.
};

// A position in the change feed. It lies after all changes up to and including `revision`, and
// after the first `changes` changes of the next revision.
struct FeedPosition {
  record::Revision revision = 0;
  std::uint64_t changes = 0;
  auto operator<=>(const FeedPosition&) const = default;
};

// One batch from the change feed.
struct Changes {
  // True if the changes after the requested position are not available. The consumer must then read
  // the current records instead.
  bool from_start = false;
  // A batch has at most 100 changes, so that one command can hold an action for each.
  std::vector<Change> changes;
  FeedPosition up_to;  // The position after this batch, at which the next batch starts.
  // True if the batch holds only a dead letter (a change that the service failed to process
  // earlier) that an operator is retrying. That change is out of order.
  bool is_retry = false;
};

inline constexpr std::size_t changes_max = 100;

// Returns up to `most` changes that follow the position `after`. The batch may be empty. If the
// changes after that position are no longer retained, the result has `from_start` set.
Result<Changes> changes_after(const record::StateReader& view, const FeedPosition& after,
                              const std::vector<std::string>& collections,
                              std::size_t most = changes_max);

}  // namespace mainstay::cluster
