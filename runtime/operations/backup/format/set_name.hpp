// The name of a backup (a "set"), which carries the information that is readable without a key.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/ids.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::backup {

struct Manifest;

struct SetName {
  ClusterId cluster;
  std::uint64_t entry = 0;  // The last applied log entry.
  std::uint64_t term = 0;   // The term of that entry.
  WallTime taken_at{};      // It is rounded down to whole seconds.
  std::uint32_t hash = 0;   // The first 32 bits of the state hash.
  // For a differential backup, the `entry` of its full backup.
  std::optional<std::uint64_t> full_entry;

  static SetName of(const Manifest& manifest);
  // Returns the name, in one of these forms for a full and a differential backup:
  //
  //   full-000000000000c0de-0000000000000007-20261221T002500Z-1f2e3d4c
  //   part-000000000000c0de-0000000000000007-20261221T002500Z-1f2e3d4c-000000000000beef
  std::string text() const;
  // Returns nullopt if `text` is not the name of a backup.
  static std::optional<SetName> parse(ClusterId cluster, std::string_view text);
  // Returns the backup's folder within the repository, such as "<cluster>/full-…".
  std::string folder() const { return to_string(cluster) + "/" + text(); }

  // Returns true if this is the full backup that the differential backup `increment` is based on.
  bool is_full_of(const SetName& increment) const {
    return !full_entry && cluster == increment.cluster && increment.full_entry == entry;
  }

  bool operator==(const SetName&) const = default;
};

}  // namespace mainstay::backup
