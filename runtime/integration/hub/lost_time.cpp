#include "runtime/integration/hub/lost_time.hpp"

#include <cstdlib>

#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/record/restored.hpp"

namespace mainstay::integration {

bool has_lost_operations(const record::StateReader& view, const std::string& adapter) {
  const placement::RegionRole role = placement::region_role(view);
  if (restored_at(view, role) != 0) return true;
  if (!role.take_over) return false;
  // The lost region has returned once it has acknowledged the take-over and its changes have
  // arrived.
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
  // A version that the lost region wrote counts as repeated in two cases: it predates the
  // take-over, or that region has not acknowledged the take-over yet. This does not apply to the
  // surviving region's own writes, which may never have reached the lost region.
  if (role.take_over && record.origin_region != role.take_over->region &&
      (!role.take_over->is_acknowledged || precedes_loss(view, record)))
    return Novelty::repeated;
  const Author author = author_of(view, version);
  if (author == Author::recovered_message) return Novelty::repeated;
  return author == Author::client || author == Author::new_message ? Novelty::fresh
                                                                   : Novelty::unknown;
}

std::optional<RecordVersion> cause_of(const record::StateReader& view, const EffectRow& effect) {
  const placement::RegionRole role = placement::region_role(view);
  for (auto version = version_at(view, effect.source_collection, effect.source_key); version;
       version = version_before(view, *version)) {
    const auto order = order_of(role, version->record) <=> effect.source_order();
    if (order == 0) return version;
    if (order < 0) break;
  }
  return std::nullopt;
}

Novelty novelty_of(const record::StateReader& view, const EffectRow& effect) {
  if (effect.source_revision < restored_at(view, placement::region_role(view)))
    return Novelty::repeated;
  const auto version = cause_of(view, effect);
  return version ? novelty_of(view, *version) : Novelty::unknown;
}

bool may_reuse_earlier_number(const record::StateReader& view, const EffectRow& effect) {
  // The result can be true only if the change was made between two restores. `first_restore` is the
  // revision of the last restore before the change.
  const record::Revision first_restore = record::last_restore(effect.source_revision);
  if (first_restore == 0 ||
      effect.source_revision >= restored_at(view, placement::region_role(view)))
    return false;
  const auto version =
      version_at(view, effect.source_collection, effect.source_key, effect.source_revision);
  if (version && author_of(view, *version) == Author::recovered_message) return false;
  // The key has the form "<series>/<number>". Walk back through the earlier numbers of the series.
  const std::string series = effect.key.substr(0, effect.key.rfind('/') + 1);
  for (auto number = std::strtoull(&effect.key[series.size()], nullptr, 10); number > 1; --number) {
    const std::string key = effect_key(effect.adapter, series + std::to_string(number - 1));
    const auto stored = view.find_record(hub::effects, key).value_or(record::Record{});
    const auto before = effect_row(json::parse(stored.value.view()).value_or(json::Value{}));
    if (!before) return false;
    // The operation with this earlier number was really sent. If that happened after
    // `first_restore`, the number of `effect` cannot have been used in the period that this restore
    // lost.
    if (before->attempt > 0 && before->state == EffectState::acknowledged &&
        before->content != other_content)
      return stored.revision < first_restore;
    if (before->source_revision < first_restore) return true;
  }
  return false;
}

}  // namespace mainstay::integration
