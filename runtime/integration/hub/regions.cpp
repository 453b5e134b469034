#include "runtime/integration/hub/regions.hpp"

#include <algorithm>
#include <charconv>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/backoff.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/record/restored.hpp"

namespace mainstay::integration {

namespace {

std::string export_position_key(const std::string& adapter) {
  return adapter + "/feed";
}

}  // namespace

SourceOrder order_of(const placement::RegionRole& role, const record::Record& record) {
  if (!role.is_paired() || record.revision <= role.paired_at || MUTANT(region_exports_by_revision))
    return {record.revision};
  // A record that is not replicated may have no `origin_region`. This region's number is then used.
  return {role.paired_at, record.stamp,
          record.origin_region != 0 ? record.origin_region : role.number};
}

bool covers(const record::StateReader& view, const EffectRow& effect,
            const record::Record& version) {
  if (effect.source_revision >= version.revision) return true;
  // A region number of 0 means that the operation or the version is from before the cluster was
  // paired with another region. The comparison of revisions above is then conclusive.
  if (effect.source_region == 0 || version.origin_region == 0) return false;
  const auto order = std::tie(version.stamp, version.origin_region) <=>
                     std::tie(effect.source_stamp, effect.source_region);
  if (order >= 0) return order == 0;
  // The operation has the later timestamp. If its row names no source collection, the row was
  // reduced in size after the source record became final, so no later version of that record
  // exists.
  if (effect.source_collection.empty()) return true;
  // Timestamps can go back between two pairings. The operation therefore cannot be from a later
  // version if `version` is still the current one.
  const auto current = view.find_record(effect.source_collection, effect.source_key);
  return !current || current->revision != version.revision;
}

std::string version_name(const placement::RegionRole& role, const record::Record& record) {
  const SourceOrder order = order_of(role, record);
  if (order.region == 0) return std::to_string(record.version);
  return fmt::format("{}.{}.{}", order.stamp.millis, order.stamp.counter, order.region);
}

bool precedes(const SourceOrder& order, const placement::TakeOver& take_over) {
  return order.region != 0 ? order.stamp <= take_over.stamp : order.revision <= take_over.revision;
}

record::Revision restored_at(const record::StateReader& view, const placement::RegionRole& role) {
  return record::last_restore(role.is_paired() ? role.paired_at : view.counters().revision);
}

ExportPosition position_at(const record::StateReader& view, record::Revision revision) {
  return {revision, record::mark_at(view, revision)};
}

ExportPosition export_position(const record::StateReader& view, const std::string& adapter) {
  const auto row = find_value(view, hub::positions, export_position_key(adapter));
  if (!row || !row->is(json::Type::object)) return {};
  record::FeedMark mark;
  const std::string digits = text_of(*row, "position");
  std::from_chars(digits.data(), digits.data() + digits.size(), mark.revision);
  mark.region = static_cast<record::RegionNumber>(json::number_at(*row, "region"));
  mark.peer = static_cast<record::RegionNumber>(json::number_at(*row, "peer"));
  mark.peer_revision = json::number_at(*row, "peer_revision");
  return {record::resume_after(view, mark), mark};
}

record::Action put_export_position(const std::string& adapter, const ExportPosition& position,
                                   WallTime now, const std::vector<ExportDefinition>& exports) {
  using json::Value;
  json::Array collections, mappings;
  for (const ExportDefinition& one : exports) {
    collections.push_back(Value::string(one.collection));
    mappings.push_back(Value::string(one.collection + "/" + one.mapping->name()));
  }
  const record::FeedMark& mark = position.mark;
  Value value = Value::object({{"adapter", Value::string(adapter)},
                               {"position", Value::string(std::to_string(mark.revision))},
                               {"at", Value::string(time_text(now))},
                               {"exports", Value::array(std::move(collections))},
                               {"mappings", Value::array(std::move(mappings))}});
  // Without this field, a rollback to release 0.9.0 would check all exported records again.
  value.set("reviewed", Value::boolean(true));
  if (mark.region != 0) {
    value.set("region", Value::number(mark.region));
    value.set("peer", Value::number(mark.peer));
    value.set("peer_revision", Value::number(mark.peer_revision));
  }
  return put_action(hub::positions, export_position_key(adapter), value);
}

// Compares the definition's exports with those that were saved with the export position. An export
// whose mapping was only replaced does not count as added. Release 0.6 stores no mapping names, so
// the last [[export]] tables of a collection are then taken to be the added ones.
std::vector<const ExportDefinition*> added_exports(const record::StateReader& view,
                                                   const AdapterDefinition& definition) {
  const auto row = find_value(view, hub::positions, export_position_key(definition.name));
  if (!row || row->find("exports") == nullptr) return {};
  json::Array collections = json::items_at(*row, "exports");
  json::Array mappings = json::items_at(*row, "mappings");
  const auto take = [](json::Array& saved, const std::string& name) {
    const auto found = std::find(saved.begin(), saved.end(), json::Value::string(name));
    if (found == saved.end()) return false;
    saved.erase(found);
    return true;
  };
  std::vector<const ExportDefinition*> unmatched, added;
  // The first loop matches each export to a saved one with the same collection and mapping. The
  // second loop matches the remaining exports by collection alone. An export that is still
  // unmatched was added.
  for (const ExportDefinition& one : definition.exports)
    if (!take(mappings, one.collection + "/" + one.mapping->name()) ||
        !take(collections, one.collection))
      unmatched.push_back(&one);
  for (const ExportDefinition* one : unmatched)
    if (!take(collections, one->collection)) added.push_back(one);
  return added;
}

bool ReturnWatch::is_due(const record::StateReader& view, MonotonicTime now) {
  const auto take_over = placement::region_role(view).take_over;
  if (!take_over || !take_over->is_acknowledged) {
    *this = {};
    return false;
  }
  if (now < next_) return false;
  pause_ = next_backoff(pause_, Millis{1'000});
  next_ = now + pause_;
  return true;
}

Result<void> check_not_deposed(cluster::Port& port, const record::Command& command,
                               const record::Outcome& outcome) {
  if (outcome.refused != Errc::wrong_region) return {};
  TRY_ASSIGN(const auto view, port.view());
  const placement::RegionRole role = placement::region_role(*view);
  // If this region is still the primary and only this collection is assigned to the other region,
  // the rejection is an ordinary error of the write.
  if (outcome.part == record::Part::action && outcome.position < command.actions.size() &&
      role.is_paired() && !role.is_standby) {
    const std::string& collection = command.actions[outcome.position].collection;
    if (record::home_of(record::read_homes(*view), collection).holder != role.number) return {};
  }
  return fail(Errc::wrong_region, outcome.detail);
}

}  // namespace mainstay::integration
