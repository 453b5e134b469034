// Implements `mainstay doctor`, which finds problems and prints the evidence, the risk and the fix
// for each.
//
// The findings have two sources, which are merged. The tool checks the nodes' status and the local
// host itself. One node checks the "stored state", which is the data that the cluster keeps about
// its collections, adapters, services, backups and regions.
#include <algorithm>
#include <ostream>

#include "runtime/operations/doctor/diagnosis.hpp"
#include "runtime/tool/cluster/cluster_status.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/doctor/collect_host.hpp"
#include "runtime/tool/doctor/collect_nodes.hpp"
#include "runtime/tool/doctor/findings.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

struct DoctorOptions {
  std::vector<std::string> configurations, directories;
  std::string interval = "2s";
  bool offline = false, list = false, strict = false;
};

// Takes two samples of the nodes' status and metrics, `interval` apart.
void inspect_online(client::Session& session, const Run& run, Millis interval,
                    doctor::Evidence& evidence) {
  const ClusterStatus before = query_cluster(session, run.status_wait(), true);
  run.world.pause(interval);
  evidence.nodes = doctor::nodes_seen(before, query_cluster(session, run.status_wait(), true));
}

// Fetches the findings of the checks that a node runs on the cluster's stored state. The leader is
// preferred, because its copy of that state is the most recent.
Result<std::vector<doctor::Problem>> ask_for_findings(client::Session& session, const Run& run,
                                                      const doctor::Evidence& evidence) {
  const cluster::ClusterView* leader = doctor::leader_view(evidence);
  const NodeId node = (leader != nullptr ? leader : doctor::newest_view(evidence))->self;
  const doctor::NodeSeen* seen = doctor::find_node(evidence, node);
  if (seen == nullptr) return fail(Errc::not_found, "no node responds");
  TRY_ASSIGN(const config::Endpoint endpoint, config::parse_endpoint(seen->address));
  const http::Call call{http::Method::get,
                        evidence.strict ? "/v1/doctor?strict=true" : "/v1/doctor"};
  TRY_ASSIGN(const http::Reply reply, session.ask_node(endpoint, call, run.deadline));
  TRY_ASSIGN(const json::Value document, object_of(reply));
  return doctor::problems_in(document);
}

// Returns a node's findings about the stored state. If the request fails, for example because
// this host cannot reach the leader, this returns no findings and reads the stored state into
// `evidence` instead, so that the tool checks it by the same rules.
std::vector<doctor::Problem> inspect_stored_state(client::Session& session, Run& run,
                                                  doctor::Evidence& evidence) {
  const doctor::Fetch fetch = [&run](const std::string& target) { return run.get(target); };
  // Reads whether an upgrade is in progress, because the advice for a node that is down depends on
  // that. A failed read is ignored, because the default advice is still valid.
  static_cast<void>(doctor::collect_upgrade(fetch, evidence));
  if (auto findings = ask_for_findings(session, run, evidence)) return *std::move(findings);
  doctor::collect_stored_state(fetch, evidence);
  return {};
}

void inspect_hosts(const Run& run, const DoctorOptions& options, doctor::Evidence& evidence) {
  for (const std::string& file : run.flags.configurations)
    evidence.hosts.push_back(doctor::inspect_host(file, run.world.environment));
  for (const std::string& directory : options.directories)
    evidence.hosts.push_back(doctor::inspect_data(directory));
  doctor::note_who_answers(evidence);
}

json::Value document_of(const std::vector<doctor::Problem>& findings,
                        const doctor::Evidence& evidence, bool healthy) {
  json::Array items;
  for (const doctor::Problem& finding : findings)
    items.push_back(json::Value::object({{"condition", text(finding.code)},
                                         {"severity", text(to_string(finding.severity))},
                                         {"subject", text(finding.subject)},
                                         {"evidence", text(finding.evidence)},
                                         {"risk", text(finding.risk)},
                                         {"mend", text(finding.fix)},
                                         {"params", finding.params},
                                         {"runbook", text(finding.runbook)}}));
  return json::Value::object({{"healthy", json::Value::boolean(healthy)},
                              {"nodes", number(std::uint64_t{evidence.nodes.size()})},
                              {"hosts", number(std::uint64_t{evidence.hosts.size()})},
                              {"findings", json::Value::array(std::move(items))}});
}

void print_findings(std::ostream& out, const std::vector<doctor::Problem>& findings) {
  for (const doctor::Problem& finding : findings)
    out << to_string(finding.severity) << ": " << finding.code << ": " << finding.subject
        << "\n  evidence: " << finding.evidence << "\n  risk:     " << finding.risk
        << "\n  fix:      " << finding.fix << "\n";
}

// Only a terminal gets this line, because scripts and cron jobs take any output for a problem.
void print_all_clear(std::ostream& out, const doctor::Evidence& evidence, bool has_notes) {
  std::string checked = evidence.nodes.empty() ? "" : count_text(evidence.nodes.size(), "node");
  if (!evidence.hosts.empty()) checked += checked.empty() ? "local files" : " and local files";
  out << (has_notes ? "Apart from these notes, all" : "All") << " is well. Checked: " << checked
      << ".\n";
}

Result<int> examine(Run& run, const DoctorOptions& options) {
  if (options.list) {
    run.world.out << doctor::conditions_document();
    return 0;
  }
  run.flags.configurations =
      doctor::configurations_to_examine(options.configurations, run.world.environment);
  if (options.offline && run.flags.configurations.empty() && options.directories.empty())
    return fail(Errc::invalid_argument, "--offline requires --config or --data");
  TRY_ASSIGN(const Millis interval, config::parse_duration(options.interval));
  doctor::Evidence evidence;
  evidence.now = run.world.clock.wall();
  evidence.strict = options.strict;
  std::vector<doctor::Problem> from_node;
  if (!options.offline) {
    TRY_ASSIGN(client::Session * session, run.session());
    evidence.has_token = run.has_token;
    inspect_online(*session, run, interval, evidence);
    // If the cluster does not respond or is not formed, only the status of its individual nodes is
    // checked.
    const cluster::ClusterView* view = doctor::newest_view(evidence);
    if (view != nullptr && view->formed) from_node = inspect_stored_state(*session, run, evidence);
  }
  inspect_hosts(run, options, evidence);
  std::vector<doctor::Problem> own;
  for (const doctor::Finding& finding : doctor::examine(evidence))
    own.push_back(doctor::problem_of(finding));
  const auto findings =
      doctor::merge_problems(std::move(own), evidence, from_node, doctor::conditions());
  const bool healthy = doctor::verdict_of(findings) == doctor::Verdict::healthy;
  // A note or an early warning, such as a disk forecast, leaves the exit code at 0.
  const bool passes = std::ranges::all_of(findings, [](const doctor::Problem& finding) {
    return finding.severity == doctor::Severity::note || flag_at(finding.params, "early_warning");
  });
  if (run.json)
    run.world.out << json::to_text(document_of(findings, evidence, healthy)) << "\n";
  else
    print_findings(run.world.out, findings);
  if (healthy && run.world.terminal && !run.json)
    print_all_clear(run.world.out, evidence, !findings.empty());
  // The doctor is "barred" if the nodes reject its token or it does not trust their certificates.
  if (doctor::is_barred(evidence)) return exit_code_of(Errc::unauthorized);
  return passes ? 0 : 1;
}

}  // namespace

void add_doctor_command(CLI::App& app, Run& run) {
  const auto options = std::make_shared<DoctorOptions>();
  CLI::App* command = app.add_subcommand(
      "doctor",
      "Diagnose problems in the cluster and suggest fixes. Each finding shows the evidence, the "
      "risk and the fix. If all is well, the command says so at a terminal, and prints nothing in "
      "a script. The exit code is 0 "
      "for a healthy cluster and 1 if there is a problem. A disk forecast, past crashes and "
      "repairs, and a backup that is less than five minutes late do not count. It is 7 if the "
      "nodes reject the token, "
      "or if the tool does not trust the nodes' certificates.");
  command
      ->add_option("--config", options->configurations,
                   "Configuration file of a node on the local host. Doctor then also checks the "
                   "local host, even if the node is stopped. If no endpoint is set, doctor "
                   "connects to the API address in this file. Can be repeated. In a container, the "
                   "default is the node that the `MAINSTAY_*` environment variables configure.")
      ->allow_extra_args(false);
  command
      ->add_option("--data", options->directories,
                   "Local data directory to include in the checks. Can be repeated.")
      ->allow_extra_args(false);
  command->add_flag(
      "--offline", options->offline,
      "Check only the local files given with --config and --data. Do not contact any node.");
  command
      ->add_option("--interval", options->interval,
                   "Time between the two status queries that doctor sends to each node. Doctor "
                   "compares the two responses to detect changes.")
      ->capture_default_str();
  command->add_flag(
      "--strict", options->strict,
      "Also report a finding if the cluster has no backup service or no restore drill.");
  command->add_flag("--list", options->list,
                    "List all conditions that doctor can detect, and exit.");
  on(run, command, [&run, options] { return examine(run, *options); });
}

}  // namespace mainstay::tool
