#include "runtime/integration/hub/status/adapter_health.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/status/renamed.hpp"
#include "runtime/integration/hub/status/setup.hpp"
#include "runtime/integration/hub/verification.hpp"

namespace mainstay::integration {

namespace {

// Sets the state if it is more severe than the current one. The most severe finding wins.
void worsen(AdapterHealth& health, AdapterState state, std::string detail = {},
            std::string_view cause = {}) {
  if (state <= health.state) return;
  health.state = state;
  health.cause = cause.empty() ? to_string(state) : cause;
  health.detail = std::move(detail);
}

void judge_paths(const record::StateReader& view, const std::string& adapter, WallTime now,
                 AdapterHealth& health) {
  bool all_measured = true;
  for (const PathRow& path : stored_paths(view, adapter)) {
    if (path.path == export_path) health.exported_until = path.sent;
    const Millis age = heartbeat_age(path, now);
    const bool is_late = is_overdue(path, now);
    health.report_age = std::max(health.report_age.value_or(age), age);
    if (!health.hosting.hosts.empty()) health.paths.push_back({path, age, is_late});
    all_measured = all_measured && (is_late || !path.sent.empty());
    const Millis delay = is_late ? age : heartbeat_delay(path);
    health.delay = std::max(health.delay.value_or(Millis{}), delay);
    if (path.breaker == "open") worsen(health, AdapterState::breaker_open, path.trouble);
    if (!path.trouble.empty()) worsen(health, AdapterState::failing, path.trouble, "calls_fail");
    if (is_late)
      worsen(health, AdapterState::overdue, "path " + path.path + " has missed its heartbeats");
  }
  // The delay is valid only if every path has a heartbeat and this node's data is current.
  if (all_measured && health.state != AdapterState::unknown) return;
  worsen(health, AdapterState::starting);
  health.delay.reset();
}

void judge_placement(const std::set<std::uint64_t>& silent, AdapterHealth& health) {
  const placement::Health& hosting = health.hosting;
  const placement::Placement& placed = hosting.placed;
  for (const auto& [node, mistake] : hosting.mistakes)
    worsen(health, AdapterState::misconfigured, fmt::format("node {}: {}", node, mistake));
  if (health.kind.empty())
    worsen(health, AdapterState::not_defined,
           health.state == AdapterState::misconfigured ? health.detail
                                                       : "no node has its definition file");
  if (hosting.state == placement::Health::State::stopped)
    worsen(health, AdapterState::failing, hosting.detail.empty() ? hosting.cause : hosting.detail,
           "workers_fail");
  if (placed.node == 0) worsen(health, AdapterState::no_node, "no node runs it");
  if (silent.contains(placed.node))
    worsen(health, AdapterState::no_node, fmt::format("node {} does not respond", placed.node),
           "node_silent");
  // A pause caused by a renamed definition gets its own explanation in judge_rename().
  if (placed.paused && placed.paused_by != by_rename) worsen(health, AdapterState::paused);
  if (const auto reason = quarantine_of(placed)) worsen(health, AdapterState::quarantined, *reason);
}

// Marks an adapter as misconfigured if its setup check has found a problem with a table that it
// reads or writes, or if its look-back keeps failing.
void judge_setup(const record::StateReader& view, const std::string& adapter,
                 AdapterHealth& health) {
  for (const std::string_view kind : std::initializer_list<std::string_view>{
           destination_notice, source_notice, "look_back_failed"}) {
    if (kind == destination_notice && health.exported_until.empty()) continue;
    scan_notices(view, adapter, kind, [&health, kind](std::string_view, const Notice& notice) {
      if (notice.kind == kind) worsen(health, AdapterState::misconfigured, notice.detail);
      return false;
    });
  }
}

void judge_rename(const record::StateReader& view, const std::string& adapter,
                  AdapterHealth& health) {
  const placement::Placement& placed = health.hosting.placed;
  if (!placed.paused || placed.paused_by != by_rename || health.kind.empty()) return;
  const std::string old = predecessor_of(view, stored_paths(view, adapter));
  worsen(health, AdapterState::paused,
         fmt::format("it uses the same external system as {}, and would read and send that "
                     "adapter's documents again",
                     old.empty() ? "an earlier adapter" : "the removed adapter '" + old + "'"),
         "renamed");
}

}  // namespace

std::string_view to_string(AdapterState state) {
  constexpr std::array<std::string_view, 13> names{
      "running", "standby",     "starting",     "misconfigured", "verifying",
      "overdue", "failing",     "breaker_open", "no_node",       "not_defined",
      "paused",  "quarantined", "unknown"};
  return names.at(static_cast<std::size_t>(state));
}

std::map<std::string, AdapterHealth> adapter_health(const record::StateReader& view, WallTime now,
                                                    const placement::Freshness& freshness) {
  std::map<std::string, AdapterHealth> all;
  const placement::RegionRole role = placement::region_role(view);
  for (auto& [name, hosting] : placement::health_of(view, placement::adapters, freshness)) {
    AdapterHealth& health = all[name];
    health.kind = hosting.kind;
    health.node = hosting.placed.node;
    if (const auto host = hosting.hosts.find(health.node); host != hosting.hosts.end())
      health.definition_hash = host->second.candidate.hash;
    health.report_age = hosting.report_age;
    if (!freshness.is_current) worsen(health, AdapterState::unknown, hosting.detail, "stale");
    health.hosting = std::move(hosting);
    judge_placement(freshness.silent, health);
    judge_rename(view, name, health);
    if (role.is_standby) {
      worsen(health, AdapterState::standby, standby_detail(role));
      continue;
    }
    if (const auto verification = verification_of(view, name))
      worsen(health, AdapterState::verifying, verification->detail);
    judge_paths(view, name, now, health);
    judge_setup(view, name, health);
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
    if (std::ranges::any_of(definition->exports, is_exported)) found.push_back(definition.get());
  return found;
}

}  // namespace mainstay::integration
