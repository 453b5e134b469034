#include "runtime/api/planned_change.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/cluster/placement/health.hpp"
#include "runtime/cluster/placement/pause.hpp"
#include "runtime/cluster/placement/quarantine.hpp"

namespace mainstay::api {

namespace {

bool holds_adapters(const placement::Tables& tables) {
  return std::string_view{tables.placed} == placement::adapters.placed;
}

std::string_view command_group_of(const placement::Tables& tables) {
  return holds_adapters(tables) ? "flow" : "service";
}

cluster::CodedText node_warning(const char* code, std::uint64_t node, std::string_view what) {
  return {code, {{"node", json::Value::number(node)}}, fmt::format("node {} {}", node, what)};
}

void warn_about_resume(const placement::Placement& placed, PlannedChange& plan) {
  if (!placed.paused) plan.warnings.push_back({"not_paused", {}, "it is not paused"});
  if (const auto reason = quarantine_of(placed))
    plan.warnings.push_back({"ends_quarantine",
                             {{"reason", json::Value::string(*reason)}},
                             "this ends its quarantine, so it may crash a node again: " + *reason});
  if (placed.paused && placed.paused_by == placement::by_restore)
    plan.warnings.push_back({"paused_by_restore",
                             {},
                             "a restore has paused it. Make sure that the original cluster is no "
                             "longer running"});
}

}  // namespace

std::string content_etag(std::string_view content) {
  return '"' + hex_of(xxh3_128(content)) + '"';
}

Result<void> check_as_shown(const http::Request& request, const std::string& etag) {
  if (request.headers.find("If-Match").value_or(etag) == etag) return {};
  return fail(Errc::precondition_failed,
              "nothing was done, because the subject of this action has changed since it was "
              "shown. Look at it again");
}

std::string PlannedChange::etag() const {
  std::string content = basis;
  for (const cluster::CodedText& effect : effects) content += effect.text;
  return content_etag(content);
}

http::Response PlannedChange::response() const {
  using json::Value;
  std::string summary;
  json::Array all;
  for (const cluster::CodedText& effect : effects)
    summary += (summary.empty() ? "" : "; then ") + effect.text;
  // The response has one array for the effects and the warnings, with a flag that tells them apart.
  for (const auto* list : {&effects, &warnings})
    for (const cluster::CodedText& one : *list)
      all.emplace_back(one.to_value()).set("warning", Value::boolean(list == &warnings));
  Value body = Value::object({{"plan", Value::string(summary)},
                              {"command", Value::string(command)},
                              {"etag", Value::string(etag())},
                              {"effects", Value::array(std::move(all))}});
  for (const auto& [name, value] : more) body.set(name, value);
  return http::json_response(200, json::to_text(body));
}

Result<bool> asks_for_plan(const http::Request& request) {
  const std::string* value = request.parameter("dry_run");
  if (value == nullptr || *value == "false") return false;
  if (*value == "true") return true;
  return fail(Errc::invalid_argument, "the parameter 'dry_run' must be true or false");
}

std::string shell_argument(std::string_view text) {
  const auto is_plain = [](char c) {
    return is_alphanumeric(c) || std::string_view{"/._-:@%+=,"}.find(c) != std::string_view::npos;
  };
  if (!text.empty() && std::all_of(text.begin(), text.end(), is_plain)) return std::string{text};
  std::string quoted = "'";
  for (const char c : text) quoted += c == '\'' ? std::string{"'\\''"} : std::string{c};
  return quoted + "'";
}

std::string tool_command(std::initializer_list<std::string_view> arguments) {
  std::string line = "mainstay";
  for (const std::string_view argument : arguments) line += " " + shell_argument(argument);
  return line;
}

void warn_if_paused(const record::StateReader& view, const placement::Tables& tables,
                    const std::string& name, PlannedChange& plan) {
  if (!placement::find_placement(view, tables, name).paused) return;
  plan.warnings.push_back(
      {"is_paused",
       {},
       fmt::format("{} {} is paused, so this takes effect only when you resume it", tables.one,
                   name)});
}

cluster::CodedText discard_warning(bool is_inbound) {
  if (is_inbound)
    return {"never_applied", {}, "a discarded message is never applied. You cannot undo this"};
  return {"never_sent",
          {},
          "a discarded change is never sent to the external system. You cannot undo this"};
}

PlannedChange plan_pause(const record::StateReader& view, const placement::Tables& tables,
                         const std::string& name, bool paused) {
  const std::string verb = paused ? "pause" : "resume";
  const char* note = paused && holds_adapters(tables) ? ". Pending work stays queued" : "";
  PlannedChange plan{tool_command({command_group_of(tables), verb, name}),
                     {{verb + "_" + tables.one,
                       {{tables.one, json::Value::string(name)}},
                       fmt::format("{} {} {}{}", verb, tables.one, name, note)}}};
  const placement::Placement placed = placement::find_placement(view, tables, name);
  if (!paused) warn_about_resume(placed, plan);
  if (paused && placed.paused)
    plan.warnings.push_back({"already_paused", {}, "it is already paused"});
  if (holds_adapters(tables)) return plan;
  if (const auto hosts = placement::health_of(view, tables, {})[name].hosts;
      paused && !hosts.empty() && hosts.begin()->second.candidate.kind == cluster::backups::kind) {
    plan.warnings.push_back(
        {"stops_backups", {}, "this service backs up no new writes while it is paused"});
  }
  return plan;
}

PlannedChange plan_move(const record::StateReader& view, const placement::Tables& tables,
                        const std::string& name, std::uint64_t to) {
  using json::Value;
  const std::uint64_t from = placement::find_placement(view, tables, name).node;
  const std::string where = to == 0 ? "any node" : "node " + std::to_string(to);
  PlannedChange plan{tool_command({command_group_of(tables), "move", name, std::to_string(to)}),
                     {{std::string{"move_"} + tables.one,
                       {{tables.one, Value::string(name)},
                        {"from", Value::number(from)},
                        {"to", Value::number(to)}},
                       fmt::format("move {} {} to {}", tables.one, name, where)}}};
  warn_if_paused(view, tables, name, plan);
  // The "hosts" are the nodes that have the definition, by node ID.
  const auto hosts = placement::health_of(view, tables, {})[name].hosts;
  const auto source = hosts.find(from), target = hosts.find(to);
  if (!hosts.empty() && hosts.begin()->second.candidate.everywhere)
    plan.warnings.push_back({"runs_everywhere", {}, "it runs on every node, so it does not move"});
  if (target == hosts.end()) return plan;
  if (from == to) plan.warnings.push_back(node_warning("already_there", to, "already runs it"));
  if (target->second.draining)
    plan.warnings.push_back(node_warning("node_draining", to, "is draining and takes no new work"));
  if (source != hosts.end() && source->second.candidate.hash != target->second.candidate.hash)
    plan.warnings.push_back(node_warning("definitions_differ", to, "has a different definition"));
  return plan;
}

}  // namespace mainstay::api
