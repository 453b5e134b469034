#include "runtime/cluster/placement/health.hpp"

#include <algorithm>
#include <tuple>

#include "runtime/cluster/placement/pause.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::placement {

namespace {

// A state, its cause and a detail.
using HealthVerdict = std::tuple<Health::State, std::string, std::string>;

// Returns the state that one node reports for the service or adapter.
HealthVerdict verdict_of_report(const Candidate& one) {
  using State = Health::State;
  // A node of release 0.6.0 reports no state for an adapter.
  const bool starts = one.state.empty() || one.state == "starting";
  if (!starts && one.state != "running") return {State::stopped, one.state, one.detail};
  if (!one.progress.stuck.empty()) return {State::stopped, "stuck", one.progress.stuck};
  return {starts ? State::starting : State::working, starts ? "starting" : "running", one.detail};
}

// Returns the state of one service or adapter, with its cause and a detail. Also fills in
// `health.progress` and `health.report_age` from the nodes' reports.
HealthVerdict judge_health(Health& health, const RegionRole& role, const Freshness& freshness) {
  using State = Health::State;
  if (!freshness.is_current)
    return {State::unknown, "unknown", "this node's data may be out of date"};
  if (const auto reason = quarantine_of(health.placed))
    return {State::stopped, "quarantined", *reason};
  if (health.placed.paused) return {State::paused, "paused", ""};
  if (health.hosts.empty()) return {State::stopped, "not defined", ""};
  if (role.is_standby && !runs_in_both_regions(health.kind))
    return {State::standby, "standby", standby_detail(role)};
  // The result is the worst state among the responding nodes that should run the service or
  // adapter. It is "unknown" only if none of these nodes responds, and "waiting" if there is no
  // such node.
  HealthVerdict worst{State::starting, "waiting", ""};
  bool is_reported = false;
  for (const auto& [node, host] : health.hosts) {
    if (!health.everywhere && health.placed.node != node) continue;
    if (const auto age = freshness.report_ages.find(node); age != freshness.report_ages.end())
      health.report_age = std::max(health.report_age.value_or(Millis{}), age->second);
    if (freshness.silent.contains(node)) {
      if (!is_reported)
        worst = {State::unknown, "unknown", "node " + std::to_string(node) + " does not respond"};
      continue;
    }
    const HealthVerdict reported = verdict_of_report(host.candidate);
    if (!is_reported || std::get<State>(reported) > std::get<State>(worst)) worst = reported;
    is_reported = true;
    Progress& all = health.progress;
    const Progress& one = host.candidate.progress;
    all.lag_seconds = std::max(all.lag_seconds, one.lag_seconds);
    all.rejected_writes += one.rejected_writes;
    if (all.stuck.empty()) all.stuck = one.stuck;
    if (all.last_rejection.empty()) all.last_rejection = one.last_rejection;
    all.deferred.insert(one.deferred.begin(), one.deferred.end());
  }
  return worst;
}

}  // namespace

std::map<std::string, Health> health_of(const record::StateReader& view, const Tables& tables,
                                        const Freshness& freshness) {
  std::map<std::string, Health> all;
  record::scan_rows(view, tables.placed, "", [&](std::string_view name, const json::Value& value) {
    all[std::string{name}].placed = placement_of(tables, value).value_or(Placement{});
    return true;
  });
  record::scan_rows(view, tables.nodes, "", [&](std::string_view, const json::Value& value) {
    const auto node = node_of(tables, value);
    if (!node) return true;
    for (const Candidate& one : node->candidates) {
      Health& health = all[one.name];
      health.kind = one.kind;
      health.everywhere = one.everywhere;
      health.hosts[node->node] = {node->draining, one};
    }
    for (const auto& [name, mistake] : node->mistakes) all[name].mistakes[node->node] = mistake;
    return true;
  });
  // Leaves out leftover placement rows, which are kept only to preserve their epoch (fencing
  // token). A leftover row has no assigned node, and no node has a valid or invalid definition for
  // it. It is also one of these two:
  // - The row of a removed shard (a part of the durable actors of one kind). A shard's name, such
  //   as "order.1", differs from the name of its definition.
  // - The row of a service or adapter that an operator has removed. It was assigned before (epoch
  //   != 0), and is not paused by a restore.
  std::erase_if(all, [](const auto& one) {
    const Placement& placed = one.second.placed;
    return one.second.hosts.empty() && one.second.mistakes.empty() && placed.node == 0 &&
           (definition_name(one.first) != one.first ||
            (placed.epoch != 0 && placed.paused_by != by_restore));
  });
  const RegionRole role = region_role(view);
  for (auto& [name, health] : all)
    std::tie(health.state, health.cause, health.detail) = judge_health(health, role, freshness);
  return all;
}

ActorWait wait_of_actor(const std::map<std::string, Health>& all, const std::string& kind,
                        const std::string& key, std::uint32_t slot) {
  std::uint32_t shards = 1;
  while (all.contains(shard_name(kind, shards))) ++shards;
  const auto shard = all.find(shard_name(kind, slot % shards));
  if (shard == all.end()) return {"not defined", "", true};
  const Health& health = shard->second;
  if (health.state != Health::State::working)
    return {health.cause, health.detail,
            health.state == Health::State::paused || health.state == Health::State::stopped};
  const auto deferred = health.progress.deferred.find(key);
  if (deferred == health.progress.deferred.end()) return {};
  return {"deferred", deferred->second};
}

}  // namespace mainstay::placement
