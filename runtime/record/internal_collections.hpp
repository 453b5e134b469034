// Looks up the rules for the internal collections, which only Mainstay writes. The rules say which
// subsystem owns a collection, whether it is replicated between regions, and whether it accepts
// writes when the disk is nearly full. The functions have no side effects.
#pragma once

#include <cstdint>
#include <string_view>

namespace mainstay::record {

// The prefix of the internal collections other than the system collections, whose names start with
// an underscore. Services, actors and backups use it as well as the integration hub.
inline constexpr std::string_view hub_prefix = "hub-";

struct InternalCollection {
  enum class Owner : std::uint8_t { none, core, regions, upgrades, backups, services, hub, actors };
  // Where the rows are written if the cluster is one of a pair of regions.
  enum class Scope : std::uint8_t {
    local,    // Each region has its own rows.
    shared,   // Both regions write and replicate them.
    primary,  // The rows are replicated, and only the primary region writes them.
  };
  // Whether writes are accepted while free disk space is below storage.free_min. Deletes are always
  // accepted.
  enum class LowDisk : std::uint8_t { accepted, refused };

  std::string_view name;  // A trailing '*' matches any suffix.
  Owner owner = Owner::none;
  Scope scope = Scope::local;
  LowDisk low_disk = LowDisk::refused;
  // When both regions write the same record, one version wins. From this cluster version on, the
  // losing version is stored as a conflict for review. 0 means never, which is used for rows that
  // an operator could not act on.
  std::uint32_t keeps_losers_from = 0;
};

// Returns the rules of an internal collection, or null for a user's collection.
const InternalCollection* find_internal(std::string_view collection);

inline bool is_internal(std::string_view collection) {
  return find_internal(collection) != nullptr;
}

}  // namespace mainstay::record
