// An upgrade rehearsal tests another release on this node's data before any node runs that release.
// The node copies data that it has already applied, and the other release applies it again. The
// copy is a complete data directory, which every later release can open. It is the subdirectory
// `rehearsal/` of the node's data directory.
#pragma once

#include <string>

#include "runtime/replication/store/node_store.hpp"

namespace mainstay::store {

struct Staged {
  std::uint64_t entries = 0;  // The number of log entries that follow the copied records.
  std::uint64_t bytes = 0;    // The total size of the copied records and entries.
  record::Counters end;       // The node's counters after the last copied entry.
};

// Copies a running node's data up to the last applied entry. The copy holds either the entire log,
// or the last snapshot and the log after it. Thread-safe. Fails with `busy` if the log does not
// reach back to a snapshot or if `go_on` returns false. May also fail with `storage_full` or
// `io_error`.
Result<Staged> stage_rehearsal(NodeStore& node, const GoOn& go_on);
// Removes the copy. A failure is only logged, because the node's next start also removes the copy.
void clear_rehearsal(const std::filesystem::path& data_directory);

// Applies the log of the copy inside `options.directory`, and then converts the records to the
// newest cluster version and back. Returns the counters after the last log entry. Fails with
// `not_found` if there is no copy, with `corrupt` if the round trip changed the rows, or with an
// error of NodeStore::open().
// It fails with `conflict` if the copy has a cluster version below `lowest`.
Result<record::Counters> rehearse(StoreOptions options, Random& random,
                                  record::ClusterVersion lowest = record::version_floor);

// Returns the line that the tested release prints as its result. The running release searches the
// output for this line, so its format must never change.
std::string rehearsed_line(const record::Counters& counters);

}  // namespace mainstay::store
