// Reads the log in the data directory of a stopped node.
#pragma once

#include <filesystem>
#include <optional>

#include "runtime/replication/store/node_store.hpp"

namespace mainstay::store {

struct LoggedEntry {
  consensus::Term term = 0;
  // The term and the wall-clock time of the last batch of writes at or before this entry. Both are
  // 0 if the log holds no such batch.
  consensus::Term write_term = 0;
  std::uint64_t write_millis = 0;
};

// Describes the log entry with index `entry`, or returns nullopt if the log does not hold it. Fails
// with `corrupt` or `io_error`. REQUIRES: the caller keeps a RowExport (row_export.hpp) open on the
// directory, because opening it locks and checks the directory.
Result<std::optional<LoggedEntry>> find_in_stopped_log(const std::filesystem::path& directory,
                                                       const Identity& identity,
                                                       consensus::Index entry);

}  // namespace mainstay::store
