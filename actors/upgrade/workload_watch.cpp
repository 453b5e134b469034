// observe() compares the workloads on the nodes that run the old release with those on the upgraded
// nodes. placement::Health is a workload's state as the nodes report it, and workload_of() reduces
// it to the states below. An outage on an upgraded node first delays the upgrade. If the outage
// lasts too long, it sets `fault_`, which causes a rollback.
//
// For example, a service worked under the old release and fails on an upgraded node. The upgrade
// waits, and is rolled back unless the service recovers within 15 seconds.
#include "actors/upgrade/workload_watch.hpp"

#include <set>
#include <utility>

#include <fmt/format.h>

#include "actors/kit/supervisor_api.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/cluster/placement/health.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::upgrader {

namespace {

constexpr const char* workloads_key = "workloads";
// The longest outage of any kind that is tolerated. An unresponsive service may just be in a long
// handler, and by default its host also waits this long before it replaces the service.
constexpr Millis silence_max{10 * 60'000};

struct Workload {
  // `silent` means that the workload does not respond, and `failed` that it has stopped. `stalled`
  // means that it makes no progress or has an invalid definition. A stall may have an external
  // cause, so it counts only if the workload is known to have worked under the old release.
  enum class State : std::uint8_t { working, starting, silent, stalled, failed };
  State state = State::working;
  std::string detail;

  // Returns how long the state is tolerated. A failed workload has this long to recover on another
  // node.
  Millis patience() const {
    return Millis{state == State::failed ? 15'000 : state == State::stalled ? 60'000 : 180'000};
  }
};

// Converts a workload's reported health. Returns nothing if the workload is not meant to run. A
// workload that is quarantined for crashing a node is ignored too, because that crash triggers a
// rollback anyway.
std::optional<Workload> workload_of(const placement::Health& health) {
  using State = placement::Health::State;
  if (health.state == State::working) return Workload{};
  if (health.state == State::starting) return Workload{Workload::State::starting, health.cause};
  if (health.state != State::stopped || quarantine_of(health.placed)) return std::nullopt;
  // No node has a valid definition. `mistakes` holds the configuration errors.
  if (health.hosts.empty()) {
    if (health.mistakes.empty()) return std::nullopt;
    return Workload{Workload::State::stalled, health.mistakes.begin()->second};
  }
  // An unresponsive workload counts as `silent` until its node declares it hung. The node does that
  // by declining to run it, and the workload then counts as failed.
  const auto host = health.hosts.find(health.placed.node);
  if ((health.cause == to_string(kit::ChildState::not_answering) ||
       health.cause == to_string(kit::ChildState::not_started)) &&
      (host == health.hosts.end() || host->second.candidate.declines.empty()))
    return Workload{Workload::State::silent, health.cause};
  return Workload{health.cause == "stuck" ? Workload::State::stalled : Workload::State::failed,
                  health.detail.empty() ? health.cause : health.detail};
}

// Returns the workloads as reported by the nodes that run `release`. The keys have the form
// "service 'name'" or "adapter 'name'". `stalls` is the result of stalled_adapters().
std::map<std::string, Workload> workloads_under(const std::string& release,
                                                const record::StateReader& view,
                                                const upgrade::Plan& plan,
                                                const std::map<std::string, std::string>& stalls) {
  std::map<std::string, Workload> all;
  for (const placement::Tables* tables : {&placement::services, &placement::adapters}) {
    // The nodes that run the other release. Their reports are ignored.
    std::set<std::uint64_t> nodes_of_other_release;
    record::scan_rows(
        view, tables->nodes, "",
        [&nodes_of_other_release, &plan, &release](std::string_view, const json::Value& row) {
          if (const auto node = number_at(row, "node"); plan.release_for(node) != release)
            nodes_of_other_release.insert(node);
          return true;
        });
    for (const auto& [name, health] : placement::health_of(view, *tables, nodes_of_other_release)) {
      auto one = workload_of(health);
      if (!one || (health.hosts.empty() && release == plan.from)) continue;
      // An adapter can be stalled although its node reports that it works.
      const bool is_up = one->state == Workload::State::working;
      const auto stall = stalls.find(name);
      if (is_up && tables == &placement::adapters && stall != stalls.end())
        one = {Workload::State::stalled, stall->second};
      all.emplace(fmt::format("{} '{}'", tables->one, name), *std::move(one));
    }
  }
  return all;
}

}  // namespace

std::optional<record::Command> WorkloadWatch::observe(const record::StateReader& view,
                                                      const upgrade::Plan& plan,
                                                      const upgrade::ApplicationChecks& checks,
                                                      MonotonicTime now, WallTime wall) {
  if (plan.number != plan_) *this = {};
  plan_ = plan.number;
  const auto stored = record::find_value(view, upgrade::rows, workloads_key);
  const json::Value known = stored && number_at(*stored, "plan") == plan.number
                                ? *stored
                                : json::Value::object({{"plan", json::Value::number(plan.number)}});
  // `worked` maps a workload's name to whether it worked under the old release. For an adapter, the
  // entry "<name> upgraded" records that it has worked under the target release.
  json::Value worked = known;
  const auto stalls = checks.stalled_adapters(view, wall);
  // Step 1: record which workloads work on the nodes that still run the old release.
  for (const auto& [name, one] : workloads_under(plan.from, view, plan, stalls))
    if (one.state != Workload::State::starting)
      worked.set(name, json::Value::boolean(one.state == Workload::State::working));
  // Step 2: rebuild `outages_` from the upgraded nodes. An outage that continues keeps its start
  // time from `before`.
  auto before = std::exchange(outages_, {});
  for (const auto& [name, one] : workloads_under(plan.to, view, plan, stalls)) {
    const std::string upgraded = name + " upgraded";
    if (one.state == Workload::State::working && name.starts_with(placement::adapters.one))
      worked.set(upgraded, json::Value::boolean(true));
    // Outages count only while the nodes are switching releases. Skip a workload that works, or
    // that already failed under the old release. If it is unknown whether it worked under the old
    // release, a stall is skipped and any other outage counts.
    if (plan.state != upgrade::State::moving || one.state == Workload::State::working ||
        !json::flag_at(worked, name, one.state != Workload::State::stalled))
      continue;
    Outage& outage = outages_[name] = before.try_emplace(name, Outage{now, now}).first->second;
    if (one.state == Workload::State::silent) outage.counts_from = now;
    // The adapter is stalled, but has already worked under the target release. Its external system
    // is the likely cause, so the outage's timers are restarted and it causes no rollback.
    if (one.state == Workload::State::stalled && json::flag_at(worked, upgraded, false)) {
      outage = {now, now};
      continue;
    }
    // Wait while the outage is within its time limits. Only the first fault is kept.
    if (!fault_.empty() ||
        (now - outage.counts_from < one.patience() && now - outage.began < silence_max))
      continue;
    fault_ =
        fmt::format("{} does not work under release {}: {}. To upgrade without it, pause it first",
                    name, plan.to, one.detail);
  }
  // Step 3: store `worked` if it has changed.
  if (worked == known || !view.find_collection(upgrade::rows)) return std::nullopt;
  return record::guarded_put(view, upgrade::rows, workloads_key, worked);
}

}  // namespace mainstay::upgrader
