#include "runtime/integration/hub/lost_time.hpp"

#include "runtime/integration/hub/doubt.hpp"
#include "runtime/integration/hub/regions.hpp"

namespace mainstay::integration {

bool has_lost_operations(const record::StateReader& view, const std::string& adapter) {
  const placement::RegionRole role = placement::region_role(view);
  if (restored_at(view, role) != 0) return true;
  if (!role.take_over) return false;
  return !role.take_over->is_acknowledged ||
         !(role.take_over->is_peer_back || has_seen_peer_return(view, adapter));
}

bool precedes_loss(const record::StateReader& view, const record::Record& version) {
  const placement::RegionRole role = placement::region_role(view);
  return version.revision < restored_at(view, role) ||
         (role.take_over && precedes(order_of(role, version), *role.take_over));
}

Novelty novelty_of(const record::StateReader& view, const RecordVersion& version) {
  const placement::RegionRole role = placement::region_role(view);
  const record::Record& record = version.record;
  if (record.revision < restored_at(view, role)) return Novelty::repeated;
  // The surviving region's own writes may never have reached the lost one.
  if (role.take_over && record.origin_region != role.take_over->region &&
      (!role.take_over->is_acknowledged || precedes_loss(view, record)))
    return Novelty::repeated;
  const Author author = author_of(view, version);
  if (author == Author::recovered_message) return Novelty::repeated;
  return author == Author::client || author == Author::new_message ? Novelty::fresh
                                                                   : Novelty::unknown;
}

Novelty novelty_of(const record::StateReader& view, const EffectRow& effect) {
  const placement::RegionRole role = placement::region_role(view);
  if (effect.source_revision < restored_at(view, role)) return Novelty::repeated;
  for (auto version = version_at(view, effect.source_collection, effect.source_key); version;
       version = version_before(view, *version)) {
    const auto order = order_of(role, version->record) <=> effect.source_order();
    if (order == 0) return novelty_of(view, *version);
    if (order < 0) break;
  }
  return Novelty::unknown;
}

}  // namespace mainstay::integration
