#include "runtime/cluster/node_report.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::cluster {

namespace {

const json::Object& members_at(const json::Value& object, std::string_view name) {
  static const json::Object none;
  const json::Value* member = find(object, name, json::Type::object);
  return member == nullptr ? none : member->members();
}

}  // namespace

std::string encode(const NodeReport& report) {
  using json::Value;
  json::Array checks;
  for (const Check& check : report.checks)
    checks.push_back(Value::object({{"name", Value::string(check.name)},
                                    {"ok", Value::boolean(check.ok)},
                                    {"detail", Value::string(check.detail)}}));
  json::Object samples, supervisors;
  for (const auto& [name, sample] : report.samples)
    if (std::isfinite(sample)) samples.emplace_back(name, Value::number(fmt::format("{}", sample)));
  for (const auto& [actor, supervisor] : report.supervisors)
    supervisors.emplace_back(actor, Value::string(supervisor));
  json::Array branches;
  for (const Branch& branch : report.branches)
    branches.push_back(Value::object({{"name", Value::string(branch.name)},
                                      {"supervisor", Value::string(branch.supervisor)},
                                      {"state", Value::string(branch.state)},
                                      {"restarts", Value::number(branch.restarts)},
                                      {"last_end", Value::string(branch.last_end)},
                                      {"pid", Value::number(branch.pid)}}));
  // An actor's last error can hold any bytes, and the receiver would reject invalid UTF-8.
  return well_formed(
      json::to_text(Value::object({{"view", to_json(report.view)},
                                   {"checks", Value::array(std::move(checks))},
                                   {"samples", Value::object(std::move(samples))},
                                   {"supervisors", Value::object(std::move(supervisors))},
                                   {"branches", Value::array(std::move(branches))},
                                   {"alerts", Value::string(report.alerts)},
                                   {"history", Value::string(report.history)}})));
}

Result<NodeReport> decode_node_report(std::string_view json) {
  TRY_ASSIGN(const json::Value object, json::parse(json));
  const json::Value* view = find(object, "view", json::Type::object);
  if (view == nullptr) return fail(Errc::invalid_argument, "the report has no member 'view'");
  NodeReport report;
  TRY_ASSIGN(report.view, view_of(*view));
  for (const json::Value& check : items_at(object, "checks"))
    report.checks.push_back(
        {text_of(check, "name"), flag_at(check, "ok"), text_of(check, "detail")});
  for (const auto& [name, sample] : members_at(object, "samples"))
    if (sample.is(json::Type::number))
      report.samples[name] = std::strtod(sample.text().c_str(), nullptr);
  for (const auto& [actor, supervisor] : members_at(object, "supervisors"))
    if (supervisor.is(json::Type::string)) report.supervisors[actor] = supervisor.text();
  for (const json::Value& branch : items_at(object, "branches"))
    report.branches.push_back({text_of(branch, "name"), text_of(branch, "supervisor"),
                               text_of(branch, "state"), number_at(branch, "restarts"),
                               text_of(branch, "last_end"), number_at(branch, "pid")});
  report.history = text_of(object, "history");
  report.alerts = text_of(object, "alerts");
  return report;
}

std::string_view to_string(NodeState state) {
  constexpr std::array<std::string_view, 6> names{"unknown",  "lost_writes", "quarantined",
                                                  "draining", "not_ready",   "ready"};
  return names.at(static_cast<std::size_t>(state));
}

NodeState state_of(const ClusterView& view, bool ready) {
  if (!view.lost_writes.empty()) return NodeState::lost_writes;
  if (view.quarantined) return NodeState::quarantined;
  if (view.draining) return NodeState::draining;
  return ready ? NodeState::ready : NodeState::not_ready;
}

bool is_ready(const std::vector<Check>& checks) {
  return !checks.empty() && std::ranges::all_of(checks, &Check::ok);
}

}  // namespace mainstay::cluster
