#include "runtime/record/internal_collections.hpp"

namespace mainstay::record {

// The first matching row of the table applies. The scope and `keeps_losers_from` (the last column)
// affect the replicated state, so only a new cluster version may change them. A record in
// `_collections` has the scope of the collection that it declares.
const InternalCollection* find_internal(std::string_view collection) {
  using Owner = InternalCollection::Owner;
  using Scope = InternalCollection::Scope;
  using LowDisk = InternalCollection::LowDisk;
  // clang-format off
  static constexpr InternalCollection table[] = {
    // This row comes first, because each call of an actor needs it several times.
    {"hub-mail-*",            Owner::actors,   Scope::primary, LowDisk::refused, 4},
    {"_collections",          Owner::core,     Scope::local,   LowDisk::accepted, 3},
    {"_tokens",               Owner::core,     Scope::shared,  LowDisk::accepted, 3},
    {"_audit",                Owner::core,     Scope::local,   LowDisk::accepted},
    {"_time",                 Owner::core,     Scope::local,   LowDisk::accepted},
    {"_regions",              Owner::regions,  Scope::local,   LowDisk::accepted},
    {"_homes",                Owner::regions,  Scope::shared,  LowDisk::accepted},
    {"_conflicts",            Owner::regions,  Scope::shared,  LowDisk::accepted},
    {"hub-upgrade",           Owner::upgrades, Scope::local,   LowDisk::accepted},
    {"hub-backups",           Owner::backups,  Scope::local,   LowDisk::accepted},
    {"hub-backup-requests",   Owner::backups,  Scope::local,   LowDisk::accepted},
    {"hub-backup-listings",   Owner::backups,  Scope::local,   LowDisk::accepted},
    {"hub-drills",            Owner::backups,  Scope::local,   LowDisk::accepted},
    {"hub-service-levels",    Owner::core,     Scope::local,   LowDisk::accepted},
    {"hub-services",          Owner::services, Scope::local,   LowDisk::accepted},
    {"hub-service-nodes",     Owner::services, Scope::local,   LowDisk::accepted},
    {"hub-service-positions", Owner::services, Scope::local,   LowDisk::accepted},
    {"hub-service-letters",   Owner::services, Scope::local,   LowDisk::refused},
    {"hub-pauses",            Owner::services, Scope::shared,  LowDisk::accepted},
    {"hub-adapters",          Owner::hub,      Scope::local,   LowDisk::accepted},
    {"hub-nodes",             Owner::hub,      Scope::local,   LowDisk::accepted},
    {"hub-paths",             Owner::hub,      Scope::local,   LowDisk::accepted},
    {"hub-commands",          Owner::hub,      Scope::primary, LowDisk::accepted},
    {"hub-positions",         Owner::hub,      Scope::primary, LowDisk::accepted},
    {"hub-effects",           Owner::hub,      Scope::primary, LowDisk::refused, 3},
    {"hub-letters",           Owner::hub,      Scope::primary, LowDisk::refused, 3},
    {"hub-inbox",             Owner::hub,      Scope::primary, LowDisk::refused},
    {"hub-states",            Owner::hub,      Scope::primary, LowDisk::refused},
    {"hub-fingerprints",      Owner::hub,      Scope::primary, LowDisk::refused},
    {"hub-reconciliations",   Owner::hub,      Scope::primary, LowDisk::refused},
    {"hub-discrepancies",     Owner::hub,      Scope::primary, LowDisk::refused},
    {"hub-numbers",           Owner::hub,      Scope::primary, LowDisk::refused},
    {"hub-references",        Owner::hub,      Scope::primary, LowDisk::refused},
    {"hub-removals",          Owner::hub,      Scope::primary, LowDisk::refused},
    {"hub-purged",            Owner::hub,      Scope::primary, LowDisk::accepted},
    {"hub-follows",           Owner::services, Scope::primary, LowDisk::refused},
    // Services may use other reserved names.
    {"_*",                    Owner::none,     Scope::local,   LowDisk::accepted},
    {"hub-service*",          Owner::none,     Scope::local,   LowDisk::refused},
    {"hub-backup*",           Owner::none,     Scope::local,   LowDisk::refused},
    {"hub-*",                 Owner::none,     Scope::primary, LowDisk::refused},
  };
  // clang-format on
  if (!collection.starts_with('_') && !collection.starts_with("hub-")) return nullptr;
  for (const InternalCollection& row : table) {
    const std::string_view stem = row.name.substr(0, row.name.size() - 1);
    if (row.name.ends_with('*') ? collection.starts_with(stem) : collection == row.name)
      return &row;
  }
  return nullptr;
}

}  // namespace mainstay::record
