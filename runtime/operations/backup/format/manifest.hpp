// The manifest of a backup, which describes the state that was backed up and lists the backup's
// files. It is stored as encrypted JSON in manifest.age. See docs/formats/backup.md.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/ids.hpp"
#include "runtime/base/time.hpp"
#include "runtime/operations/backup/format/file_entry.hpp"
#include "runtime/operations/backup/format/set_name.hpp"
#include "runtime/record/types.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::backup {

inline constexpr std::uint32_t backup_format = 1;

// The tables whose rows are in a backup. A table's number in a row file is its index here, which
// equals its value in store::Table.
inline constexpr std::array<std::string_view, 8> table_names{
    "records", "history", "commits", "operations", "collections", "balances", "index", "expiry"};

struct Manifest {
  std::string release;            // The release that wrote the backup.
  std::uint32_t data_format = 0;  // The format of the rows (store::environment_format).
  ClusterId cluster;
  std::string cluster_name;
  NodeId node;                // The node whose records were backed up.
  record::Counters counters;  // The applied entry, revision, cluster time and state hash.
  consensus::Membership membership;
  WallTime taken_at{};

  // SetWriter sets the fields below.
  std::optional<SetName> full;  // For a differential backup, the full backup that it is based on.
  std::array<std::uint64_t, table_names.size()> rows{};  // The number of rows in each table.
  std::uint64_t row_bytes = 0;                           // The uncompressed size of all rows.
  std::uint64_t written = 0;  // The number of rows that this backup's own files store.
  std::uint64_t removed = 0;  // For a differential backup, the number of rows deleted since `full`.
  std::vector<FileEntry> files;  // The row files, starting with rows-0001.age.

  std::string to_text() const;
  // Errors: corrupt, or wrong_version if the manifest has a newer format.
  static Result<Manifest> parse(std::string_view text);

  bool operator==(const Manifest&) const = default;
};

}  // namespace mainstay::backup
