#include "runtime/cluster/node_report.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>

#include <fmt/format.h>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::cluster {

namespace {

// JSON has no number for infinity or NaN, so such a sample is null, and is not read.
constexpr json::Form<double> sample_form{
    [](const double& sample) {
      return std::isfinite(sample) ? json::Value::number(fmt::format("{}", sample)) : json::Value{};
    },
    [](const json::Value& value, double& sample) {
      if (!value.is(json::Type::number)) return false;
      sample = std::strtod(value.text().c_str(), nullptr);
      return true;
    }};

void check_fields(json::Fields& f, Check& check) {
  f("name", check.name);
  f("ok", check.ok);
  f("detail", check.detail);
}

void branch_fields(json::Fields& f, Branch& branch) {
  f("name", branch.name);
  f("supervisor", branch.supervisor);
  f("state", branch.state);
  f("restarts", branch.restarts);
  f("last_end", branch.last_end);
  f("pid", branch.pid);
}

// All fields except "view".
void node_report_fields(json::Fields& f, NodeReport& report) {
  f("checks", report.checks, check_fields);
  f("samples", report.samples, sample_form);
  f("supervisors", report.supervisors);
  f("branches", report.branches, branch_fields);
  f("alerts", report.alerts);
  f("history", report.history);
}

}  // namespace

std::string encode(const NodeReport& report) {
  json::Value object = json::Value::object({{"view", to_json(report.view)}});
  json::write_into(object, report, node_report_fields);
  // An actor's last error can hold any bytes, and the receiver would reject invalid UTF-8.
  return well_formed(json::to_text(object));
}

Result<NodeReport> decode_node_report(std::string_view json) {
  TRY_ASSIGN(const json::Value object, json::parse(json));
  const json::Value* view = find(object, "view", json::Type::object);
  if (view == nullptr) return fail(Errc::invalid_argument, "the report has no member 'view'");
  NodeReport report = json::read<NodeReport>(object, node_report_fields);
  TRY_ASSIGN(report.view, view_of(*view));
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
