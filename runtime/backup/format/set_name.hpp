// What the name of a backup set tells without any key. Plain values.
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
  std::uint64_t entry = 0;  // the last one that was applied
  std::uint64_t term = 0;   // of that entry
  WallTime taken_at{};      // whole seconds
  std::uint32_t hash = 0;   // the first 32 bits of the state hash
  // Of an increment: the entry of the full set that it belongs to.
  std::optional<std::uint64_t> full_entry;

  static SetName of(const Manifest& manifest);
  // "full-000000000000c0de-0000000000000007-20261221T002500Z-1f2e3d4c", or of an increment
  // "part-000000000000c0de-0000000000000007-20261221T002500Z-1f2e3d4c-000000000000beef"
  std::string text() const;
  // Nothing: it is no name of a set.
  static std::optional<SetName> parse(ClusterId cluster, std::string_view text);
  // "<cluster>/full-…", within the repository.
  std::string folder() const { return to_string(cluster) + "/" + text(); }

  // Whether the increment belongs to this full set.
  bool is_full_of(const SetName& increment) const {
    return !full_entry && cluster == increment.cluster && increment.full_entry == entry;
  }

  bool operator==(const SetName&) const = default;
};

}  // namespace mainstay::backup
