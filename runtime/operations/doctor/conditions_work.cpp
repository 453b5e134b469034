// The checks ("conditions") of `mainstay doctor` for adapters, services and actors that do no work,
// for example because they are paused or no longer defined, or because a node cannot run them.
//
// Each check is a function that reads the Evidence, which is the data that the doctor has
// collected. For each problem, the function calls found.add(subject, observation, advice,
// parameters). The table at the end lists each check with its name, severity, meaning and risk.
#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/json_members.hpp"
#include "runtime/cluster/placement/access.hpp"
#include "runtime/operations/doctor/alert_status.hpp"
#include "runtime/operations/doctor/findings.hpp"
#include "runtime/operations/doctor/wording.hpp"

namespace mainstay::doctor {

namespace {

using StopCause = StoppedWork::Cause;

constexpr std::chrono::hours stopped_time_max{1};

// The texts for one cause of a stop. `cause` is a stable code for the finding's parameters.
struct StopWords {
  std::string cause, reason, advice;
};

StopWords words_of_stop(const StoppedWork& work) {
  const bool is_adapter = work.type == "adapter";
  const auto command = [&](const char* verb) {
    return fmt::format("mainstay {} {} {}", is_adapter ? "flow" : "service", verb, work.name);
  };
  switch (work.cause) {
    case StopCause::paused:
      return {"paused", "it is paused",
              "when the reason for the pause has ended, run: " + command("resume")};
    case StopCause::restored:
      return {"restored", "it was paused when the cluster was restored",
              "make sure that the old cluster is shut down, then run: mainstay restore resume"};
    case StopCause::removed:
      return {"removed", "it ran before, but no node has its definition",
              "deploy its definition again. " +
                  (is_adapter ? ""
                              : "To retire a kind of actor, run `mainstay actor delete " +
                                    work.name + "`. ") +
                  "If you removed " + (is_adapter ? "it" : "a service") +
                  " on purpose, run: " + command("forget")};
    case StopCause::failed:
      break;
  }
  return {"failed", "it is not running (" + work.detail + ")",
          "read the log of its node, and run: " +
              (is_adapter ? command("status") : "mainstay service list")};
}

// Reports work that has been stopped for at least `stopped_time_max`. Each node reports since when
// it has seen the work stopped. The longest duration is used, because a node may not have observed
// the whole period.
void work_stopped(const Evidence& evidence, Found& found) {
  std::map<std::string, Millis> lasted;
  for (const NodeSeen& node : evidence.nodes)
    if (const auto status = decode_alert_status(node.alerts))
      for (const auto& [subject, since] : status->stopped_since_ms)
        lasted[subject] = std::max(
            lasted[subject], std::chrono::floor<Millis>(evidence.now - WallTime{Millis{since}}));
  for (const StoppedWork& work : evidence.stopped) {
    const Millis time = lasted[work.subject()];
    if (time < stopped_time_max) continue;
    const StopWords words = words_of_stop(work);
    found.add(
        work.subject(),
        fmt::format("it has done no work for {}, because {}", clock_span_text(time), words.reason),
        words.advice,
        {{work.type.c_str(), work.name},
         {"name", work.name},
         {"cause", words.cause},
         {"seconds", time.count() / 1'000}});
  }
}

void add_stop_note(const StoppedWork& work, Found& found) {
  const StopWords words = words_of_stop(work);
  found.add(work.subject(), words.reason, words.advice,
            {{work.type.c_str(), work.name}, {"name", work.name}});
}

void definition_removed(const Evidence& evidence, Found& found) {
  for (const StoppedWork& work : evidence.stopped)
    if (work.cause == StopCause::removed) add_stop_note(work, found);
}

void service_paused(const Evidence& evidence, Found& found) {
  for (const StoppedWork& work : evidence.stopped)
    if (work.type == "service" &&
        (work.cause == StopCause::paused || work.cause == StopCause::restored))
      add_stop_note(work, found);
}

// Returns the results of the nodes that are up. Those of the other nodes may be stale.
placement::AccessByNode current_results(const Evidence& evidence, const AccessSeen& work) {
  const ClusterView* view = newest_view(evidence);
  placement::AccessByNode results;
  for (const auto& [node, access] : work.by_node) {
    const MemberView* member = view == nullptr ? nullptr : member_of(*view, NodeId{node});
    if (member != nullptr && is_up(evidence, *member)) results.emplace(node, access);
  }
  return results;
}

void add_nodes_at_fault(const Evidence& evidence, const AccessSeen& work, Found& found) {
  const placement::AccessByNode results = current_results(evidence, work);
  std::vector<std::uint64_t> nodes;
  std::vector<std::string> names;
  for (const auto& [node, access] : results) {
    if (!placement::is_at_fault(results, node, evidence.now)) continue;
    nodes.push_back(node);
    names.push_back(std::to_string(node));
  }
  if (nodes.empty()) return;
  const bool is_one = nodes.size() == 1;
  const std::string subject = work.type + " " + work.name;
  const std::string& problem = results.at(nodes.front()).problem;
  found.add(subject,
            fmt::format("{} {} cannot run {}: {}", is_one ? "node" : "nodes",
                        fmt::join(nodes, ", "), subject, problem),
            fmt::format("another node can run it, so check the mounts, the credential files and "
                        "the network of {}",
                        is_one ? "this host" : "these hosts"),
            {{"type", work.type},
             {"name", work.name},
             {"nodes", nodes},
             {"node_names", names},
             {"count", nodes.size()},
             {"detail", problem}});
}

// Compares the nodes of this cluster. The nodes themselves compare the two regions of a pair.
void node_cannot_run(const Evidence& evidence, Found& found) {
  for (const AccessSeen& work : evidence.access) add_nodes_at_fault(evidence, work, found);
  for (const RegionProblemSeen& problem : evidence.region_problems) {
    if (problem.code != "node-cannot-run") continue;
    Params params;
    for (const auto& [name, value] : problem.params) params.emplace_back(name.c_str(), value);
    const json::Value facts = to_json(params);
    found.add(text_of(facts, "type") + " " + text_of(facts, "name"), problem.text, problem.mend,
              std::move(params));
  }
}

constexpr std::array work_table{
    Condition{
        "node-cannot-run", Severity::warning,
        "a node cannot reach the share or server of an adapter, a backup or a drill, although "
        "another node or the other region can",
        "the work avoids that node, and stops if only such nodes are left in the region",
        node_cannot_run},
    Condition{"work-stopped", Severity::warning,
              "an adapter, a service or a kind of actor has been paused, undefined or unable to "
              "run for an hour",
              "its documents, messages and timers wait, and its unprocessed changes expire after "
              "the retention window",
              work_stopped},
    Condition{"definition-removed", Severity::note,
              "an adapter, a service or a kind of actor that ran before is no longer defined",
              "its work waits until you deploy the definition again", definition_removed},
    Condition{"service-paused", Severity::note, "a service or a kind of actor is paused",
              "its work waits until you resume it", service_paused},
};

}  // namespace

std::span<const Condition> work_conditions() {
  return work_table;
}

}  // namespace mainstay::doctor
