// Implements `mainstay status`, which shows every node of the cluster on one screen. A node's
// "view" is its own description of the cluster. The "state hash" is a hash of all records, which
// the nodes compare to detect a diverged replica.
#include <algorithm>
#include <ostream>

#include <fmt/format.h>

#include "runtime/cluster/node_report.hpp"
#include "runtime/cluster/zones.hpp"
#include "runtime/operations/doctor/wording.hpp"
#include "runtime/tool/cluster/cluster_status.hpp"
#include "runtime/tool/cluster/safe_stop.hpp"
#include "runtime/tool/cluster/status_summary.hpp"
#include "runtime/tool/cluster/status_tree.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

using cluster::ClusterView;

constexpr Millis first_comparison_wait{3'000};

std::string state_of(const NodeStatus& node) {
  switch (node.answer) {
    case Answer::none:
      return "unreachable";
    case Answer::refused:
      return "token refused";
    case Answer::untrusted:
      return "not trusted";
    case Answer::foreign:
      return "no node's answer";
    case Answer::given:
      break;
  }
  if (node.of_another_cluster) return "of another cluster";
  const cluster::NodeState state = cluster::state_of(*node.view, node.ready);
  if (state == cluster::NodeState::lost_writes) return "holds lost writes";
  return state == cluster::NodeState::not_ready ? "not ready" : std::string{to_string(state)};
}

// Returns the names of the failing readiness checks, or "" if there are none.
std::string failing_of(const NodeStatus& node) {
  std::string failing;
  for (const cluster::Check& check : node.checks)
    if (!check.ok) failing += (failing.empty() ? "" : ",") + check.name;
  return failing;
}

// Returns the node's state, followed by the failing checks if it is not ready.
std::string reason_of(const NodeStatus& node) {
  const std::string state = state_of(node), failing = failing_of(node);
  return state + (state == "not ready" && !failing.empty() ? ": " + failing : "");
}

// Returns the text for the HASHES column, which shows whether the nodes' state hashes agree. It is
// "-" if the node has no leader, or lags and has not compared its own hash yet.
std::string hashes_of(const NodeStatus& node) {
  const ClusterView& view = *node.view;
  if (!view.hashes_agree) return "DIFFER";
  const bool is_compared =
      view.checked_index != 0 && (node.ready || view.applied >= view.checked_index);
  return view.leader && is_compared ? "agree" : "-";
}

// Returns true if the node is ready but has not compared its state hash with the other nodes yet. A
// node that has just started can be in this state for up to a second.
bool awaits_first_comparison(const NodeStatus& node) {
  return node.ready && node.view && node.view->leader && hashes_of(node) == "-";
}

// Returns true if the voters with enough disk space are too few to form a quorum. All writes except
// deletes then fail, although the nodes are ready.
bool is_storage_full(const ClusterStatus& seen) {
  const ClusterView* newest = seen.newest();
  if (newest == nullptr) return false;
  std::uint64_t voters = 0, low = 0, down = 0;
  for (const cluster::MemberView& member : newest->members) {
    if (!member.voter) continue;
    ++voters;
    const NodeStatus* node = responding_node(seen, member.id);
    if (node != nullptr && node->view->disk_low) ++low;
    if (node == nullptr && !member.connected) ++down;
  }
  return low != 0 && voters - low - down < cluster::quorum_of(voters);
}

// Returns the node's row of the table. `commit` is the highest commit index of any node, from which
// the node's lag is computed. The row has only the columns that fit on a screen of 80 characters,
// and --json shows the rest.
Row row_of(const NodeStatus& node, std::uint64_t commit) {
  const std::string id = node.id ? to_string(node.id) : "?";
  if (!node.view) return {id, node.role, state_of(node), node.address, "-", "-", "-"};
  const ClusterView& view = *node.view;
  const bool disk_measured = view.formed || view.disk_total_bytes != 0;
  return {id,
          view.role,
          state_of(node),
          node.address,
          std::to_string(commit - std::min(commit, view.applied)),
          hashes_of(node),
          disk_measured ? size_text(view.disk_free_bytes) + (view.disk_low ? " LOW" : "") : "-"};
}

// Adds the ZONE and PRIORITY columns, unless no member has such labels.
void add_zone_columns(const ClusterStatus& seen, std::vector<Row>& rows) {
  if (seen.newest() == nullptr) return;
  std::vector<cluster::MemberView> members = seen.newest()->members;
  for (const NodeStatus& node : seen.nodes)
    if (node.view && !node.of_another_cluster) cluster::learn_labels(members, *node.view);
  if (!cluster::has_labels(members)) return;
  rows.front().insert(rows.front().end(), {"ZONE", "PRIORITY"});
  for (std::size_t i = 0; i < seen.nodes.size(); ++i) {
    const auto member = std::ranges::find(members, seen.nodes[i].id, &cluster::MemberView::id);
    const bool is_known =
        member != members.end() && member->labels_known && !seen.nodes[i].of_another_cluster;
    rows[i + 1].push_back(is_known && !member->zone.empty() ? member->zone : "-");
    rows[i + 1].push_back(is_known ? std::to_string(member->priority) : "-");
  }
}

// Returns the first digits of the cluster's ID, which are enough to distinguish clusters.
std::string cluster_name(const ClusterView& view) {
  if (!view.formed) return "(not formed yet)";
  return to_string(view.cluster).substr(0, short_cluster_id_digits);
}

// Returns one line for each of the node's internal actors and services that is not working.
std::string failing_actors_of(const NodeStatus& node) {
  std::string lines;
  if (!node.view) return lines;
  for (const cluster::ActorView& actor : node.view->actors)
    if (mainstay::doctor::is_trouble(actor.state) || actor.state == "quarantined")
      lines += fmt::format("\nnode {}: {} is {}{}", node.id.value, actor.name, actor.state,
                           actor.last_end.empty() ? "" : ": " + actor.last_end);
  return lines;
}

// Describes a failing readiness check for the user.
std::string cause_of(const cluster::Check& check) {
  if (check.name == "formed")
    // The check's detail is shown if it starts with "waiting", because it then says what the node
    // is waiting for.
    return check.detail.starts_with("waiting") ? "it is " + check.detail
                                               : "the cluster has not formed yet";
  if (check.name == "member") return "it is not a member of the cluster yet";
  if (check.name == "leader") return "it has no contact with a leader";
  if (check.name == "applied") return "it has not caught up with the leader (" + check.detail + ")";
  if (check.name == "voter") return "it is a learner and has not become a voter yet";
  return "the check '" + check.name + "' fails" +
         (check.detail.empty() ? "" : " (" + check.detail + ")");
}

// Returns the text below the table that explains why a node is not ready.
std::string remark_of(const NodeStatus& node) {
  if (!node.problem.empty()) return "\n" + node.problem;
  if (node.view && node.view->isolated_ms != 0)
    return fmt::format("\nnode {} is isolated by a zone drill for another {} s", node.id.value,
                       (node.view->isolated_ms + 999) / 1000);
  if (state_of(node) != "not ready") return "";
  std::string causes;
  for (const cluster::Check& check : node.checks) {
    if (check.ok) continue;
    causes += (causes.empty() ? "\n  " : ", and ") + cause_of(check);
    if (check.name == "formed") break;  // This check explains all other failures.
  }
  return "\nnode " + to_string(node.id) + " is " + reason_of(node) +
         (causes.empty() ? "" : causes + ". Run `mainstay doctor` for details.");
}

std::string screen(const ClusterStatus& seen) {
  std::string result;
  std::uint64_t commit = 0;
  for (const NodeStatus& node : seen.nodes)
    if (node.view && !node.of_another_cluster) commit = std::max(commit, node.view->commit);
  if (const ClusterView* view = seen.newest())
    result = fmt::format("cluster {}: {}, term {}, revision {}, {} of {} nodes ready\n\n",
                         cluster_name(*view),
                         view->leader ? "leader node " + to_string(view->leader) : "NO LEADER",
                         view->term, view->revision, seen.ready(), seen.nodes.size());
  std::vector<Row> rows{{"NODE", "ROLE", "STATE", "API", "BEHIND", "HASHES", "DISK FREE"}};
  for (const NodeStatus& node : seen.nodes) rows.push_back(row_of(node, commit));
  add_zone_columns(seen, rows);
  result += table_text(rows);
  for (const NodeStatus& node : seen.nodes) result += remark_of(node) + failing_actors_of(node);
  if (is_storage_full(seen))
    result +=
        "\nthe cluster rejects writes: too few nodes have enough free disk space\n"
        "  Free some space on the nodes marked LOW. The limit is storage.free_min.";
  return result + (result.back() == '\n' ? "" : "\n");
}

json::Value document(const ClusterStatus& seen) {
  json::Array nodes;
  for (const NodeStatus& node : seen.nodes) {
    json::Value object = json::Value::object({{"address", text(node.address)},
                                              {"state", text(reason_of(node))},
                                              {"ready", json::Value::boolean(node.ready)}});
    if (node.id) object.set("id", number(node.id.value));
    if (node.id && !node.of_another_cluster)
      object.set("can_stop", json::Value::boolean(can_stop_safely(seen, node.id).ok()));
    if (node.view) object.set("view", node.answered);
    if (!node.problem.empty()) object.set("problem", text(node.problem));
    nodes.push_back(std::move(object));
  }
  const ClusterView* newest = seen.newest();
  const NodeId leader = newest == nullptr ? NodeId{} : newest->leader;
  return json::Value::object({{"ready", json::Value::boolean(seen.whole())},
                              {"nodes", json::Value::array(std::move(nodes))},
                              {"leader", leader ? number(leader.value) : json::Value{}},
                              {"storage_full", json::Value::boolean(is_storage_full(seen))}});
}

// Chooses the node to query about the whole cluster, and prefers a ready one. Returns null if no
// node responds.
const NodeStatus* best_informed(const ClusterStatus& seen) {
  const NodeStatus* asked = nullptr;
  for (const NodeStatus& node : seen.nodes)
    if (node.view && !node.of_another_cluster && (asked == nullptr || !asked->ready)) asked = &node;
  return asked;
}

Result<json::Value> read_from(const Run& run, client::Session& session, const NodeStatus* node,
                              const char* path) {
  if (node == nullptr) return fail(Errc::unavailable, "no node responds");
  TRY_ASSIGN(const auto endpoint, config::parse_endpoint(node->address));
  TRY_ASSIGN(const auto reply,
             session.ask_node(endpoint, {http::Method::get, path}, run.status_wait()));
  return object_of(reply);
}

// Returns the state of the pair of regions, or nullopt if the cluster is not paired with another
// region.
std::optional<json::Value> paired_region_of(const Run& run, client::Session& session,
                                            const ClusterStatus& seen) {
  auto region = read_from(run, session, best_informed(seen), "/v1/region?level=local");
  if (!region || !flag_at(*region, "paired")) return {};
  return *std::move(region);
}

struct StatusOptions {
  bool watch = false;
  bool tree = false;
  std::uint64_t count = 0;
  std::string interval = "1s";
};

// Clears the terminal. Callers read all their data first, so that the screen does not flicker.
void clear_for_watch(const Run& run, const StatusOptions& options) {
  if (options.watch && run.world.terminal) run.world.out << "\x1b[H\x1b[2J";
}

void print_status_json(const Run& run, client::Session& session, const ClusterStatus& seen,
                       const StatusOptions& options) {
  json::Value all = document(seen);
  if (const auto region = paired_region_of(run, session, seen)) all.set("region", *region);
  if (options.tree) {
    const auto nodes = read_from(run, session, best_informed(seen), "/v1/nodes");
    all.set("tree", nodes ? supervision_json(*nodes) : json::Value{});
  }
  clear_for_watch(run, options);
  print(run, all, "");
}

std::string tree_text(const Run& run, client::Session& session, const NodeStatus* asked) {
  const auto nodes = read_from(run, session, asked, "/v1/nodes");
  if (!nodes) return "\ncannot read the supervision tree: " + nodes.error().message + "\n";
  return "\n" + supervision_text(*nodes);
}

void print_status_screen(const Run& run, client::Session& session, const ClusterStatus& seen,
                         const StatusOptions& options) {
  const NodeStatus* asked = best_informed(seen);
  std::vector<SummaryLine> summary;
  if (asked != nullptr && asked->view->formed)
    summary = read_summary(session, *asked, run.status_wait());
  const std::string tree = options.tree ? tree_text(run, session, asked) : "";
  clear_for_watch(run, options);
  run.world.out << screen(seen) << std::flush;
  print_summary(run, summary);
  run.world.out << tree;
}

// Returns true if the node's peer certificate has expired. Such a node stays ready only until its
// connections to the other nodes break.
bool has_expired_certificate(const Run& run, const NodeStatus& node) {
  return node.view && node.view->peer_certificate_expires != 0 &&
         node.view->peer_certificate_expires <=
             std::chrono::system_clock::to_time_t(run.world.clock.wall());
}

int exit_code_for(const Run& run, const ClusterStatus& seen) {
  if (!seen.whole()) return exit_code_of(seen.refused() ? Errc::unauthorized : Errc::not_ready);
  for (const NodeStatus& node : seen.nodes)
    if (has_expired_certificate(run, node)) return exit_code_of(Errc::not_ready);
  return is_storage_full(seen) ? exit_code_of(Errc::storage_full) : 0;
}

void print_expired_certificates(Run& run, const ClusterStatus& seen) {
  for (const NodeStatus& node : seen.nodes)
    if (has_expired_certificate(run, node))
      print_notice(
          run,
          fmt::format(
              "the certificate of node {} has expired. Stop no node, and run `mainstay doctor`",
              node.id.value));
}

Result<int> show(Run& run, const StatusOptions& options) {
  TRY_ASSIGN(const Millis deadline, config::parse_duration(run.deadline_text));
  TRY_ASSIGN(const Millis interval, config::parse_duration(options.interval));
  TRY_ASSIGN(client::Session * session, run.session());
  for (std::uint64_t shown = 1;; ++shown) {
    ClusterStatus seen;
    // Without --watch and --json, the command waits briefly for the first hash comparison, so that
    // the HASHES column does not show "-" for a node that has just started.
    const bool may_wait = !options.watch && !run.json;
    TRY(poll_until(run, may_wait ? std::min(deadline, first_comparison_wait) : Millis{0},
                   [&](Millis) -> Result<bool> {
                     seen = query_cluster(*session, run.status_wait());
                     return std::ranges::none_of(seen.nodes, awaits_first_comparison);
                   }));
    if (run.json)
      print_status_json(run, *session, seen, options);
    else
      print_status_screen(run, *session, seen, options);
    run.world.out.flush();
    print_expired_certificates(run, seen);
    if (!options.watch || shown == options.count) return exit_code_for(run, seen);
    run.world.pause(interval);
  }
}

}  // namespace

void add_status_command(CLI::App& app, Run& run) {
  const auto options = std::make_shared<StatusOptions>();
  CLI::App* status = app.add_subcommand(
      "status",
      "Show the state of the cluster on one screen. The command lists the nodes, summarizes the "
      "backups, regions, adapters, actors and a running upgrade, and lists the findings. The exit "
      "code is 0 if all nodes are ready, whatever the findings. It is 5 if a node "
      "is not ready or has an expired certificate, or if the cluster rejects writes because of low "
      "disk space. It is 7 if the nodes reject the token, or if the tool does not trust the nodes' "
      "certificates.");
  status->add_flag(
      "--tree", options->tree,
      "Also show each node's supervision tree, with its services, adapters and workers.");
  status->add_flag("--watch", options->watch, "Refresh the status until you press Ctrl-C.");
  status
      ->add_option("--interval", options->interval,
                   "Time between status updates when you use --watch.")
      ->capture_default_str();
  status->add_option("--count", options->count,
                     "Number of status updates to show before exiting, when you use --watch.");
  on(run, status, [&run, options] { return show(run, *options); });
}

}  // namespace mainstay::tool
