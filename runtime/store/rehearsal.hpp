// What a node has applied, for another release to apply once more before any node runs it. The
// copy is a data directory itself, `rehearsal/` within the node's, which every later release opens.
#pragma once

#include <string>

#include "runtime/store/node_store.hpp"

namespace mainstay::store {

struct Staged {
  std::uint64_t entries = 0;  // behind the records of the copy
  std::uint64_t bytes = 0;    // of both
  record::Counters end;       // as the node had them behind the last entry
};

// Of a running node, on any thread: copies its whole log, or its last snapshot and the log behind
// it, up to what is applied. Errors: busy: the log does not reach back to a snapshot, or `go_on`
// said no; storage_full; io_error.
Result<Staged> stage_rehearsal(NodeStore& node, const GoOn& go_on);
// Best effort: the next start does it, too.
void clear_rehearsal(const std::filesystem::path& data_directory);

// Applies the copy in the data directory of `options`, takes it to the newest version of the
// cluster and back, and gives the counters behind the last entry of the log. Errors: not_found:
// there is none; corrupt: the rows did not stand the way; those of NodeStore::open().
Result<record::Counters> rehearse(StoreOptions options, Random& random);

// What a release prints of them, and the one before it looks for: it never changes.
std::string rehearsed_line(const record::Counters& counters);

}  // namespace mainstay::store
