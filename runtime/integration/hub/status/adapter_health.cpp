#include "runtime/integration/hub/status/adapter_health.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/doubt.hpp"
#include "runtime/integration/hub/heartbeat.hpp"
#include "runtime/placement/quarantine.hpp"
#include "runtime/placement/region_role.hpp"

namespace mainstay::integration {

namespace {

void worsen(AdapterHealth& health, AdapterState state, std::string detail = {}) {
  if (state <= health.state) return;
  health.state = state;
  health.detail = std::move(detail);
}

void judge_paths(const record::StateReader& view, const std::string& adapter, WallTime now,
                 AdapterHealth& health) {
  bool all_measured = true;
  scan_rows(view, hub::paths, adapter + "/", [&](std::string_view, const json::Value& value) {
    const auto path = path_row(value);
    if (!path) return true;
    if (path->path == export_path) health.exported_until = path->sent;
    all_measured = all_measured && !path->sent.empty();
    const bool is_late = is_overdue(*path, now);
    const Millis delay = is_late ? heartbeat_age(*path, now) : heartbeat_delay(*path);
    health.delay = std::max(health.delay.value_or(Millis{}), delay);
    if (path->breaker == "open") worsen(health, AdapterState::breaker_open, path->trouble);
    if (!path->trouble.empty()) worsen(health, AdapterState::failing, path->trouble);
    if (is_late)
      worsen(health, AdapterState::overdue, "path " + path->path + " has missed its heartbeats");
    return true;
  });
  if (all_measured) return;
  worsen(health, AdapterState::starting);
  health.delay.reset();
}

void judge_placement(const placement::Placement& placed, const std::set<std::uint64_t>& silent,
                     AdapterHealth& health) {
  if (health.kind.empty())
    worsen(health, AdapterState::not_defined,
           health.state == AdapterState::misconfigured ? health.detail
                                                       : "no node has its definition file");
  if (placed.node == 0) worsen(health, AdapterState::no_node, "no node runs it");
  if (silent.contains(placed.node))
    worsen(health, AdapterState::no_node, fmt::format("node {} does not respond", placed.node));
  if (placed.paused) worsen(health, AdapterState::paused);
  if (const auto reason = quarantine_of(placed)) worsen(health, AdapterState::quarantined, *reason);
}

}  // namespace

std::string_view to_string(AdapterState state) {
  constexpr std::array<std::string_view, 12> names{
      "running", "standby",      "starting", "misconfigured", "verifying", "overdue",
      "failing", "breaker_open", "no_node",  "not_defined",   "paused",    "quarantined"};
  return names.at(static_cast<std::size_t>(state));
}

std::map<std::string, AdapterHealth> adapter_health(const record::StateReader& view, WallTime now,
                                                    const std::set<std::uint64_t>& silent) {
  std::map<std::string, AdapterHealth> all;
  std::map<std::string, placement::Placement> placements;
  scan_rows(view, hub::adapters, "", [&](std::string_view name, const json::Value& value) {
    const auto placed = placement::placement_of(placement::adapters, value);
    if (placed) placements[std::string{name}] = *placed;
    all[std::string{name}].node = placed ? placed->node : 0;
    return true;
  });
  scan_rows(view, hub::nodes, "", [&all](std::string_view, const json::Value& value) {
    const auto node = placement::node_of(placement::adapters, value);
    if (!node) return true;
    for (const placement::Candidate& candidate : node->candidates) {
      AdapterHealth& health = all[candidate.name];
      health.kind = candidate.kind;
      if (health.node == node->node) health.definition_hash = candidate.hash;
    }
    for (const auto& [name, mistake] : node->mistakes)
      worsen(all[name], AdapterState::misconfigured,
             fmt::format("node {}: {}", node->node, mistake));
    return true;
  });
  const placement::RegionRole role = placement::region_role(view);
  for (auto& [name, health] : all) {
    judge_placement(placements[name], silent, health);
    if (role.is_standby) {
      worsen(health, AdapterState::standby, standby_detail(role));
      continue;
    }
    if (const auto doubt = doubt_of(view, name))
      worsen(health, AdapterState::verifying, doubt->detail);
    judge_paths(view, name, now, health);
  }
  return all;
}

const AdapterDefinition* definition_named(const Definitions& definitions, std::string_view name) {
  for (const auto& definition : definitions.usable)
    if (definition->name == name) return definition.get();
  return nullptr;
}

std::vector<const AdapterDefinition*> exporters_of(const Definitions& definitions,
                                                   std::string_view collection) {
  const auto is_exported = [collection](const ExportDefinition& exported) {
    return exported.collection == collection;
  };
  std::vector<const AdapterDefinition*> found;
  for (const auto& definition : definitions.usable)
    if (std::any_of(definition->exports.begin(), definition->exports.end(), is_exported))
      found.push_back(definition.get());
  return found;
}

}  // namespace mainstay::integration
