#include "runtime/operations/backup/restore/last_actions.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "runtime/cluster/backups.hpp"
#include "runtime/cluster/placement/pause.hpp"
#include "runtime/operations/upgrade/plan.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::backup {

namespace {

// Removes the plan of an upgrade that was running in the original cluster. Otherwise the restored
// nodes would continue that upgrade.
std::vector<record::Action> forget_upgrade(const record::StateReader& view) {
  if (!record::find_value(view, upgrade::rows, upgrade::plan_key)) return {};
  return {record::remove_action(upgrade::rows, upgrade::plan_key)};
}

}  // namespace

std::vector<record::Action> rest_everything(const record::StateReader& view, DefinedNames defined,
                                            const RestoreSteps& steps) {
  std::vector<record::Action> all;
  const auto add = [&all](std::vector<record::Action> more) {
    std::move(more.begin(), more.end(), std::back_inserter(all));
  };
  // Adds the adapters and services that the restored records know to those that are defined on the
  // host.
  defined.adapters.merge(placement::defined_in(view, placement::adapters));
  defined.services.merge(placement::defined_in(view, placement::services));
  // The restored records may predate the first adapter or service, and then lack their collections.
  if (!defined.adapters.empty()) add(steps.declare_missing(view));
  if (!defined.services.empty() && !view.find_collection(placement::services.placed))
    add(record::declare_rows(placement::services.placed, "{}").actions);
  add(placement::pause_all(view, placement::adapters, defined.adapters));
  add(steps.verify(view, defined.adapters));
  add(placement::pause_all(view, placement::services, defined.services));
  add(forget_upgrade(view));
  return all;
}

std::vector<record::Action> rest_known_kinds(const record::StateReader& view, DefinedNames defined,
                                             const RestoreSteps& steps) {
  // The `placed` collection records which node runs each adapter or service. If it is missing, none
  // of them has ever run.
  if (!view.find_collection(placement::adapters.placed)) defined.adapters.clear();
  if (!view.find_collection(placement::services.placed)) defined.services.clear();
  std::vector<record::Action> all = rest_everything(view, std::move(defined), steps);
  // A restore plan of format 1 (release 0.6.0) creates no collections, and writes only to those
  // that exist.
  std::erase_if(all, [&view](const record::Action& action) {
    return action.kind == record::ActionKind::declare || !view.find_collection(action.collection);
  });
  return all;
}

std::vector<record::Action> note_restore_point(const record::StateReader& view, ClusterId source,
                                               const record::Counters& restored,
                                               const Position& offered) {
  Ancestry ancestry = ancestry_in(view, source);
  // `offered` is how far the source's archive reached, and `inherited` is how far it was restored.
  ancestry.offered[source] = offered;
  ancestry.inherited[source] = {restored.applied_index, restored.revision};
  std::vector<record::Action> actions;
  record::scan_rows(
      view, cluster::backups::states, "", [&](std::string_view service, json::Value row) {
        row.set("inherited", to_value(ancestry.inherited));
        row.set("offered", to_value(ancestry.offered));
        actions.push_back(record::put_action(cluster::backups::states, std::string{service}, row));
        return true;
      });
  return actions;
}

Ancestry ancestry_in(const record::StateReader& view, ClusterId own) {
  Ancestry ancestry{cluster::backups::ancestors_in(view, own)};
  record::scan_rows(view, cluster::backups::states, "",
                    [&ancestry](std::string_view, const json::Value& row) {
                      add_positions(row, "inherited", ancestry.inherited);
                      add_positions(row, "offered", ancestry.offered);
                      return true;
                    });
  // An ancestor that was lost before `restore resume` never wrote its own ID into these rows, so it
  // appears only in `inherited`.
  for (const auto& [id, position] : ancestry.inherited)
    if (std::ranges::count(ancestry.clusters, id) == 0) ancestry.clusters.push_back(id);
  return ancestry;
}

std::vector<record::Action> forget_peer_state(const record::StateReader& view) {
  std::vector<record::Action> all = forget_upgrade(view);
  for (const auto& declared : cluster::backups::collections())
    record::scan_rows(view, declared.first, "", [&](std::string_view key, const json::Value&) {
      all.push_back(record::remove_action(declared.first, std::string{key}));
      return true;
    });
  return all;
}

std::vector<std::string> left_running(const record::StateReader& view, DefinedNames planned,
                                      const DefinedNames& on_host) {
  planned.adapters.merge(placement::defined_in(view, placement::adapters));
  planned.services.merge(placement::defined_in(view, placement::services));
  std::vector<std::string> names;
  std::ranges::set_difference(on_host.adapters, planned.adapters, std::back_inserter(names));
  std::ranges::set_difference(on_host.services, planned.services, std::back_inserter(names));
  return names;
}

}  // namespace mainstay::backup
