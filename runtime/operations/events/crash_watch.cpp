#include "runtime/operations/events/crash_watch.hpp"

#include <utility>

#include <fmt/format.h>

#include "runtime/cluster/placement/rows.hpp"

namespace mainstay::events {

namespace {

using cluster::Branch;

constexpr std::string_view service_host = "service_host", adapter_host = "adapter_host";
constexpr std::string_view adapter_prefix = "adapter ";

// Returns a node's services and adapters, and the services' children and workers. An adapter's
// workers are left out, because the adapter's own entry shows their restarts.
std::map<std::string, Branch> supervised_by_name(const cluster::NodeReport& report) {
  std::map<std::string, Branch> tree;
  for (const cluster::ActorView& actor : report.view.actors)
    if (!report.supervisors.contains(actor.name) && !actor.name.ends_with(" (definition)"))
      tree[actor.name] = {actor.name, std::string{service_host}, actor.state, actor.restarts,
                          actor.last_end};
  for (const Branch& branch : report.branches)
    if (!branch.supervisor.starts_with(adapter_prefix)) tree[branch.name] = branch;
  return tree;
}

bool has_crashed(const Branch& before, const Branch& now) {
  // The count begins again at 0 if the entry's supervisor has been restarted.
  if (now.restarts != before.restarts && now.restarts != 0) return true;
  if (now.state == "failed") return before.state != "failed";
  // A service that fails on a change is restarted without being counted.
  const bool is_active = now.state == "running" || now.state == "starting";
  return now.supervisor == service_host && is_active && !now.last_end.empty() &&
         now.last_end != before.last_end;
}

Event crash_event(NodeId node, const Branch& crashed, WallTime now) {
  Event event{now, "", Severity::warning, {}, "", placement::services.placed};
  const auto describe = [&](const char* code, const std::string& name, const std::string& subject) {
    event.code = code;
    event.parameters = {{"name", json::Value::string(name)},
                        {"node", json::Value::number(node.value)},
                        {"reason", json::Value::string(crashed.last_end)}};
    event.message =
        fmt::format("{} '{}' crashed on node {}: {}", subject, name, node.value, crashed.last_end);
  };
  if (crashed.supervisor == service_host) {
    describe("service_crashed", crashed.name, "Service");
  } else if (crashed.supervisor == adapter_host) {
    describe("adapter_crashed", crashed.name.substr(crashed.name.find(' ') + 1), "Adapter");
    event.collection = placement::adapters.placed;
  } else if (crashed.name == crashed.supervisor + "/worker") {
    describe("worker_crashed", crashed.supervisor, "The worker of");
  } else {
    describe("child_crashed", crashed.name, "The child actor");
  }
  return event;
}

}  // namespace

Events CrashWatch::observe(const cluster::NodeReports& reports, WallTime now) {
  Events found;
  for (const auto& [node, heard] : reports) {
    if (!heard.latest) continue;
    auto tree = supervised_by_name(*heard.latest);
    const auto [known, is_first] = trees_.try_emplace(node);
    for (const auto& [name, entry] : tree)
      if (!is_first && has_crashed(known->second[name], entry))
        found.push_back(crash_event(node, entry, now));
    known->second = std::move(tree);
  }
  return found;
}

}  // namespace mainstay::events
