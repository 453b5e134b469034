// What a backup set is of and what it is made of: the content of its manifest.age, in JSON.
// docs/formats/backup.md. Plain values.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/backup/format/file_entry.hpp"
#include "runtime/backup/format/set_name.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/time.hpp"
#include "runtime/consensus/types.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::backup {

inline constexpr std::uint32_t backup_format = 1;

// The tables whose rows are in a set. A table's number in a rows file is its place here, which is
// the one of store::Table.
inline constexpr std::array<std::string_view, 8> table_names{
    "records", "history", "commits", "operations", "collections", "balances", "index", "expiry"};

struct Manifest {
  std::string release;            // that wrote it
  std::uint32_t data_format = 0;  // of the rows: store::environment_format
  ClusterId cluster;
  std::string cluster_name;
  NodeId node;                // whose records they were
  record::Counters counters;  // the moment: applied entry, revision, replicated time, state hash
  consensus::Membership membership;
  WallTime taken_at{};

  // Of the set; SetWriter fills them in.
  std::optional<SetName> full;  // of an increment: the set from which it differs
  std::array<std::uint64_t, table_names.size()> rows{};  // of each table, at that moment
  std::uint64_t row_bytes = 0;                           // of all of them, unpacked
  std::uint64_t written = 0;                             // rows that are in the files
  std::uint64_t removed = 0;     // of an increment: rows of `full` that are gone
  std::vector<FileEntry> files;  // rows-0001.age and so on

  std::string to_text() const;
  // Errors: corrupt; wrong_version: a newer format.
  static Result<Manifest> parse(std::string_view text);

  bool operator==(const Manifest&) const = default;
};

}  // namespace mainstay::backup
