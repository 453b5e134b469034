// The rules for the collections that only Mainstay writes. Pure.
#pragma once

#include <cstdint>
#include <string_view>

namespace mainstay::record {

struct InternalCollection {
  enum class Owner : std::uint8_t { none, core, regions, upgrades, backups, services, hub, actors };
  // Where the rows are written, in a pair of regions.
  enum class Scope : std::uint8_t {
    local,    // Each region has its own rows.
    shared,   // Both regions write and replicate them.
    primary,  // They are replicated, and only the holder of the default home writes them.
  };
  // Whether writes are accepted below storage.free_min. Deletes always are.
  enum class LowDisk : std::uint8_t { accepted, refused };

  std::string_view name;  // A final '*' stands for any ending.
  Owner owner = Owner::none;
  Scope scope = Scope::local;
  LowDisk low_disk = LowDisk::refused;
  // From this cluster version on, a version that loses against the other region's is kept as a
  // conflict. 0: never, because it would mean nothing to a person.
  std::uint32_t keeps_losers_from = 0;
};

// Null for a user's collection.
const InternalCollection* find_internal(std::string_view collection);

inline bool is_internal(std::string_view collection) {
  return find_internal(collection) != nullptr;
}

}  // namespace mainstay::record
