#include "runtime/backup/restore/last_actions.hpp"

#include <algorithm>
#include <iterator>

#include "runtime/cluster/backups.hpp"
#include "runtime/integration/hub/doubt.hpp"
#include "runtime/placement/pause.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/upgrade/plan.hpp"

namespace mainstay::backup {

namespace {

// An upgrade of the saved cluster would take the new nodes to its releases.
std::vector<record::Action> forget_upgrade(const record::StateReader& view) {
  if (!record::find_value(view, upgrade::rows, upgrade::plan_key)) return {};
  return {record::remove_action(upgrade::rows, upgrade::plan_key)};
}

}  // namespace

std::vector<record::Action> rest_everything(const record::StateReader& view, DefinedNames defined) {
  std::vector<record::Action> all;
  const auto add = [&all](std::vector<record::Action> more) {
    std::move(more.begin(), more.end(), std::back_inserter(all));
  };
  // Without its collection nothing of a kind ever ran.
  if (view.find_collection(placement::adapters.placed)) {
    defined.adapters.merge(placement::defined_in(view, placement::adapters));
    add(placement::pause_all(view, placement::adapters, defined.adapters));
    add(integration::begin_doubt(view, defined.adapters));
  }
  if (view.find_collection(placement::services.placed)) {
    defined.services.merge(placement::defined_in(view, placement::services));
    add(placement::pause_all(view, placement::services, defined.services));
  }
  add(forget_upgrade(view));
  return all;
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
