#include "runtime/tool/cluster/status_summary.hpp"

#include <algorithm>
#include <map>
#include <ostream>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/cluster/placement/shards.hpp"
#include "runtime/operations/doctor/diagnosis.hpp"
#include "runtime/tool/cluster/upgrade.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/region/region_status.hpp"

namespace mainstay::tool {

namespace {

// A line names at most this many adapters or kinds of actor for each state.
constexpr std::size_t summary_names_max = 3;

// Converts a state such as "breaker_open" to words.
std::string state_in_words(std::string state) {
  std::ranges::replace(state, '_', ' ');
  return state.empty() ? "unknown" : state;
}

using StateByName = std::map<std::string, std::string>;

// Counts the states, and names the items that do not run, as in "2 running, 1 paused (erp)".
std::string tally_of_states(const StateByName& states) {
  std::map<std::string, std::vector<std::string>> names_by_state;
  for (const auto& [name, state] : states) names_by_state[state].push_back(name);
  std::vector<std::string> parts;
  if (const auto running = names_by_state.extract("running"))
    parts.push_back(fmt::format("{} running", running.mapped().size()));
  for (const auto& [state, names] : names_by_state) {
    const auto shown = std::span{names}.first(std::min(names.size(), summary_names_max));
    parts.push_back(fmt::format("{} {} ({}{})", names.size(), state_in_words(state),
                                fmt::join(shown, ", "), shown.size() < names.size() ? ", …" : ""));
  }
  return fmt::to_string(fmt::join(parts, ", "));
}

// `page` is the list from which the states come.
SummaryLine line_of_states(const std::string& label, const StateByName& states,
                           const json::Value& page) {
  if (states.empty()) return {label + ": none"};
  const char* rest = text_of(page, "next").empty() ? "" : ", and more";
  return {label + ": " + on_one_line(tally_of_states(states)) + rest, true};
}

SummaryLine summarize_backups(const json::Value& recovery) {
  if (items_at(recovery, "services").empty())
    return {"backups: none, so a disaster would lose all data"};
  const json::Value* exposure = json::find(recovery, "exposure", json::Type::object);
  if (exposure == nullptr) return {"backups: unknown"};
  return {fmt::format("backups: {}; {}", state_in_words(text_of(*exposure, "state")),
                      on_one_line(text_of(*exposure, "text"))),
          true};
}

SummaryLine summarize_regions(const json::Value& region) {
  if (!flag_at(region, "paired")) return {"regions: not paired with another region"};
  return {region_summary(region), true};
}

SummaryLine summarize_adapters(const json::Value& page) {
  StateByName states;
  for (const json::Value& adapter : items_at(page, "adapters"))
    states[text_of(adapter, "adapter")] = text_of(adapter, "state");
  return line_of_states("adapters", states, page);
}

// Each shard of a kind of actor is a service. The kind runs only if all its shards do.
SummaryLine summarize_actors(const json::Value& page) {
  StateByName states;
  for (const json::Value& shard : items_at(page, "services")) {
    if (text_of(shard, "kind") != placement::actor_kind) continue;
    const std::string kind = placement::definition_name(text_of(shard, "service"));
    std::string& state = states.try_emplace(kind, "running").first->second;
    if (state == "running") state = text_of(shard, "state");
  }
  return line_of_states("actors", states, page);
}

// The text is empty if no upgrade is in progress.
SummaryLine summarize_upgrade(const json::Value& answer) {
  const json::Value* plan = json::find(answer, "upgrade", json::Type::object);
  if (plan == nullptr || text_of(*plan, "state") == "ended") return {};
  return {on_one_line(upgrade_sentence(*plan)), true};
}

SummaryLine summarize_findings(const json::Value& diagnosis) {
  const auto findings = mainstay::doctor::problems_in(diagnosis);
  if (!findings) return {"findings: unknown (" + findings.error().message + ")"};
  std::string lines;
  if (const std::string verdict = text_of(diagnosis, "summary"); !verdict.empty())
    lines = "verdict: " + on_one_line(verdict) + "\n";
  lines += "findings: " + (findings->empty() ? "none" : std::to_string(findings->size()));
  const bool is_complete = items_at(diagnosis, "unchecked").empty();
  if (!is_complete) lines += ", but some checks could not be made";
  if (!is_complete || !findings->empty()) lines += ". Run `mainstay doctor` for details and fixes.";
  for (const mainstay::doctor::Problem& finding : *findings) {
    lines += fmt::format("\n  {}: {}: {}", to_string(finding.severity), on_one_line(finding.code),
                         on_one_line(finding.subject));
    if (finding.severity != mainstay::doctor::Severity::note)
      lines += "\n    " + on_one_line(finding.evidence);
  }
  return {lines};
}

struct SummaryPart {
  const char* label;
  const char* target;
  SummaryLine (*summarize)(const json::Value& response);
};

SummaryLine line_of_part(const SummaryPart& part, const Result<http::Reply>& reply) {
  const auto unknown = [&part](const std::string& reason) {
    return SummaryLine{fmt::format("{}: unknown ({})", part.label, on_one_line(reason))};
  };
  if (!reply) return unknown(reply.error().message);
  if (reply->status == 403) return unknown("the token may not read this");
  if (reply->status != 200) return unknown(client::problem_of(*reply).message);
  const auto response = object_of(*reply);
  return response ? part.summarize(*response) : unknown(response.error().message);
}

}  // namespace

std::vector<SummaryLine> read_summary(client::Session& session, const NodeStatus& node,
                                      Millis wait) {
  const auto endpoint = config::parse_endpoint(node.address);
  if (!endpoint) return {};
  // Only a linearizable read can tell what a disaster would lose, and that read needs a leader.
  const bool has_leader = node.ready && node.view->leader;
  const SummaryPart parts[] = {
      {"backups", has_leader ? "/v1/recovery" : "/v1/recovery?level=local", summarize_backups},
      {"regions", "/v1/region?level=local", summarize_regions},
      {"adapters", "/v1/adapters?limit=1000&level=local", summarize_adapters},
      {"actors", "/v1/services?limit=1000&level=local", summarize_actors},
      {"upgrade", "/v1/upgrade?level=local", summarize_upgrade},
      // The console asks the same question, so that both show the same verdict.
      {"findings", "/v1/doctor?strict=true", summarize_findings}};
  std::vector<std::pair<config::Endpoint, std::string>> targets;
  for (const SummaryPart& part : parts) targets.emplace_back(*endpoint, part.target);
  const auto replies = session.ask_each(targets, wait);
  std::vector<SummaryLine> lines;
  for (std::size_t i = 0; i < replies.size(); ++i)
    if (SummaryLine line = line_of_part(parts[i], replies[i]); !line.text.empty())
      lines.push_back(std::move(line));
  return lines;
}

void print_summary(const Run& run, const std::vector<SummaryLine>& lines) {
  const bool is_wanted = run.world.terminal || std::ranges::any_of(lines, &SummaryLine::has_part);
  if (lines.empty() || !is_wanted) return;
  run.world.out << '\n';
  for (const SummaryLine& line : lines) run.world.out << line.text << '\n';
}

}  // namespace mainstay::tool
