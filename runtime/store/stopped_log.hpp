// Reads the log in the data directory of a stopped node.
#pragma once

#include <filesystem>
#include <optional>

#include "runtime/store/node_store.hpp"

namespace mainstay::store {

struct LoggedEntry {
  consensus::Term term = 0;
  // The term and the time of the last write up to this entry. Both are 0 if the log holds none.
  consensus::Term write_term = 0;
  std::uint64_t write_millis = 0;
};

// Describes the log entry with index `entry`, or returns nullopt if the log does not hold it. Fails
// with `corrupt` or `io_error`. REQUIRES: a RowExport of the directory is open, which has locked
// and checked it.
Result<std::optional<LoggedEntry>> find_in_stopped_log(const std::filesystem::path& directory,
                                                       const Identity& identity,
                                                       consensus::Index entry);

}  // namespace mainstay::store
