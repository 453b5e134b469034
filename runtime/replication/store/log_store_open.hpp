// Functions that create or open a log store. This header is private to runtime/replication/store.
#pragma once

#include "runtime/base/limits.hpp"
#include "runtime/replication/store/fatal.hpp"
#include "runtime/replication/store/log_store.hpp"
#include "runtime/replication/store/sealed_meta.hpp"

namespace mainstay::store {

struct LogStoreOptions {
  std::filesystem::path directory;
  std::uint64_t map_bytes = 0;
  std::uint64_t journal_bytes = 0;  // The size of each of the two journal files.
  bool background = true;           // If true, a background thread flushes checkpoints.
  std::size_t scrub_piece_bytes = limits::scrub_piece_bytes;
  Ownership owner;
  FatalHandler fatal;
};

// Creates a log in an empty directory. The log is durable when the function returns.
Result<std::unique_ptr<LogStore>> create_log_store(const LogStoreOptions& options);

// Opens an existing log and verifies every record. `found_cluster` receives the cluster id that the
// log stores. If that id is set while `options.owner.cluster` is still zero, cluster formation was
// interrupted, and the caller must complete it with that id. Fails with `corrupt`, `wrong_version`,
// `wrong_cluster` or `io_error`.
Result<std::unique_ptr<LogStore>> open_log_store(const LogStoreOptions& options,
                                                 ClusterId* found_cluster);

}  // namespace mainstay::store
