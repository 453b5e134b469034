#include "actors/services/services.hpp"

#include "actors/backup/backup.hpp"
#include "actors/backup/drill.hpp"
#include "actors/replicator/region_link.hpp"
#include "actors/runner/runner_api.hpp"
#include "actors/services/low_stock.hpp"
#include "actors/services/service_levels.hpp"

namespace mainstay::services {

void add_built_in_kinds(service::Kinds& kinds) {
  runner::add_kind(kinds);
  kinds.add<Backup>(cluster::backups::kind);
  kinds.add<Drill>(cluster::backups::drill_kind);
  kinds.add<LowStock>("low-stock");
  kinds.add<RegionLink>(region::service_kind);
  kinds.add<ServiceLevels>(cluster::service_levels::kind);
}

}  // namespace mainstay::services
