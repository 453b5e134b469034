#include "runtime/integration/hub/status/renamed.hpp"

#include <algorithm>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/cluster/placement/health.hpp"
#include "runtime/cluster/placement/shared_pause.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/status/secrets.hpp"

namespace mainstay::integration {

namespace {

bool has_rows_of(const record::StateReader& view, const char* collection,
                 const std::string& adapter) {
  bool found = false;
  scan_rows(view, collection, adapter + "/", [&found](std::string_view, const json::Value&) {
    found = true;
    return false;
  });
  return found;
}

bool has_exchanged_data(const record::StateReader& view, const PathRow& path) {
  if (path.path == export_path) return has_rows_of(view, hub::effects, path.adapter);
  return has_rows_of(view, hub::inbox, path.adapter) ||
         has_rows_of(view, hub::states, path.adapter);
}

// Returns whether the old definition is gone, or is being renamed. In a cluster, the definition's
// file is renamed on one node at a time. A rename is in progress if some node lacks the old name,
// but has an identical definition under the new name (`fresh`).
bool has_vanished(const placement::Health& old, const placement::Health& fresh) {
  // A definition that is only invalid (has `mistakes`) still exists.
  if (old.hosts.empty()) return old.mistakes.empty();
  return std::ranges::any_of(fresh.hosts, [&old](const auto& host) {
    return !old.hosts.contains(host.first) &&
           old.hosts.begin()->second.candidate.hash == host.second.candidate.hash;
  });
}

}  // namespace

std::string target_of(const AdapterDefinition& definition) {
  using json::Value;
  Value address = Value::object();
  for (const std::string& name : definition.capabilities.address_settings)
    if (const Value* value = definition.settings.find(name)) address.set(name, *value);
  // If the kind names no address, any setting may be the address, so all settings are hashed.
  const bool has_address = !address.members().empty();
  // Without stated secrets, definition_without_secrets() would hide the whole address.
  if (!has_address || !definition.capabilities.secrets) {
    const Value visible = without_secrets(has_address ? address : definition.settings);
    return hex_of(xxh3_128(definition.kind + json::canonical_text(visible)));
  }
  return hex_of(xxh3_128(json::canonical_text(definition_without_secrets(
      Value::object({{"kind", Value::string(definition.kind)}, {"settings", address}}),
      definition.capabilities))));
}

std::string predecessor_of(const record::StateReader& view, const std::vector<PathRow>& paths) {
  auto all = placement::health_of(view, placement::adapters, {});
  PathRow latest;
  scan_rows(view, hub::paths, "", [&](std::string_view, const json::Value& value) {
    const PathRow old = path_row(value).value_or(PathRow{});
    for (const PathRow& path : paths)
      // Among several candidates, the adapter with the latest heartbeat is chosen.
      if (!old.target.empty() && old.target == path.target && old.path == path.path &&
          old.adapter != path.adapter && old.sent >= latest.sent &&
          has_vanished(all[old.adapter], all[path.adapter]) && has_exchanged_data(view, old))
        latest = old;
    return true;
  });
  return latest.adapter;
}

std::vector<record::Action> pause_if_renamed(const record::StateReader& view,
                                             const AdapterDefinition& definition) {
  const std::string& name = definition.name;
  if (has_rows_of(view, hub::paths, name) || has_rows_of(view, hub::positions, name)) return {};
  std::vector<PathRow> paths = paths_of(view, definition, {});
  // An adapter that recognizes what it has written under its first name would not send anything
  // twice, so only its inbound side is checked.
  if (const std::string& first = definition.capabilities.marker_name;
      !first.empty() && first != name)
    std::erase_if(paths, [](const PathRow& path) { return path.path == export_path; });
  if (predecessor_of(view, paths).empty()) return {};
  std::vector<record::Action> actions;
  if (view.find_collection(placement::shared_pauses))
    actions = placement::share_pause(view, placement::adapters, name, true);
  actions.push_back(
      patch_action(hub::adapters, name,
                   json::Value::object({{"paused", json::Value::boolean(true)},
                                        {"paused_by", json::Value::string(by_rename)}})));
  return actions;
}

}  // namespace mainstay::integration
