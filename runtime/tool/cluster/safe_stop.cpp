// A voter is safe to stop if the other voters that "take part" still form a quorum, and enough of
// them have free disk space. A voter takes part if it responds to the leader, has caught up and is
// not draining.
//
// The leader reports these facts in its view, which is its response to GET /v1/cluster. A
// ClusterStatus (`seen`) holds the views of all nodes.
//
// Each of these checks includes the one before it:
//
//   can_stop_safely()       the quorum and the disk space
//   can_stop_and_rejoin()   no node's peer certificate has expired
//   can_stop_and_restart()  the node's certificate files are usable
//
// `mainstay can-stop N` runs them through ask_cluster(). Without N, it lets the node decide,
// through ask_endpoint(). decide_stop() repeats either query until the wait is over.
#include "runtime/tool/cluster/safe_stop.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

namespace mainstay::tool {

namespace {

constexpr Millis safe_stop_poll_interval{250};
// --accept-gap allows a stop once the cluster has had no leader for this long, which is much longer
// than any election takes.
constexpr Millis leaderless_max{30'000};

// Returns the leader's own view, or null if the leader has not responded.
const cluster::ClusterView* view_of_leader(const ClusterStatus& seen) {
  const cluster::ClusterView* newest = seen.newest();
  const NodeStatus* leader = newest == nullptr ? nullptr : responding_node(seen, newest->leader);
  return leader != nullptr && leader->view && leader->view->role == "leader" ? &*leader->view
                                                                             : nullptr;
}

// Returns true if the member is a voter that responds to the leader, has caught up and is not
// draining. `member` comes from the leader's view.
bool voter_takes_part(const ClusterStatus& seen, const cluster::MemberView& member) {
  const NodeStatus* node = responding_node(seen, member.id);
  const cluster::ClusterView* own = node != nullptr && node->view ? &*node->view : nullptr;
  // The member does not count if its node reports that it is not ready, or reports another
  // incarnation. Another incarnation means that the node has lost its data.
  if (own != nullptr && (!node->ready || own->incarnation != member.incarnation)) return false;
  return member.takes_part;
}

Failure stop_refused(const cluster::StopSafety& answer) {
  const bool waiting_is_useless = answer.reason == cluster::StopSafetyReason::too_few_voters;
  return fail(
      Errc::not_ready,
      answer.detail + (waiting_is_useless ? ". To accept the interruption, add --accept-gap" : ""));
}

struct CanStopOptions {
  std::uint64_t node = 0;
  std::string wait = "0s";
  bool accept_gap = false;
};

// Works like can_stop_safely(), but also refuses if any node's peer certificate has expired. Open
// connections survive the expiry, but they could not be made again after a restart.
cluster::StopSafety can_stop_and_rejoin(const Run& run, const ClusterStatus& seen, NodeId node) {
  cluster::StopSafety answer = can_stop_safely(seen, node);
  for (const NodeStatus& one : seen.nodes)
    if (one.view)
      answer = cluster::unless_certificate_expired(answer, *one.view, run.world.clock.wall());
  return answer;
}

// Works like can_stop_and_rejoin(), and also checks that the node could start again with its
// certificate files. Only the node itself can check those files, and it reports the result at
// /sparez.
Result<cluster::StopSafety> can_stop_and_restart(Run& run, const ClusterStatus& seen, NodeId node) {
  cluster::StopSafety answer = can_stop_and_rejoin(run, seen, node);
  const NodeStatus* own = responding_node(seen, node);
  if (!answer.ok() || own == nullptr) return answer;
  TRY_ASSIGN(client::Session * session, run.session());
  TRY_ASSIGN(const config::Endpoint endpoint, config::parse_endpoint(own->address));
  const auto reply = session->ask_each({{endpoint, "/sparez"}}, run.status_wait())[0];
  if (!reply) return answer;
  const json::Value body = object_of(*reply).value_or(json::Value::object());
  if (!json::flag_at(body, "certificate_unusable")) return answer;
  return cluster::StopSafety{cluster::StopSafetyReason::quorum_at_risk, text_of(body, "detail")};
}

// Decides from the status of all nodes whether `node` can be stopped.
Result<cluster::StopSafety> ask_cluster(Run& run, NodeId node) {
  TRY_ASSIGN(const ClusterStatus seen, fetch_cluster_status(run));
  const cluster::ClusterView* leader = view_of_leader(seen);
  const bool known = std::ranges::count(seen.nodes, node, &NodeStatus::id) != 0;
  if (leader != nullptr && !known)
    return fail(Errc::not_found,
                fmt::format("node {} is not a member of the cluster. To see the members, run "
                            "`mainstay member list`",
                            node.value));
  return can_stop_and_restart(run, seen, node);
}

std::optional<cluster::StopSafetyReason> reason_named(std::string_view name) {
  using Reason = cluster::StopSafetyReason;
  for (const Reason reason : {Reason::quorum_remains, Reason::not_a_voter, Reason::quorum_at_risk,
                              Reason::too_few_voters, Reason::no_leader})
    if (to_string(reason) == name) return reason;
  return std::nullopt;
}

// Asks the node at the single configured endpoint whether it can be stopped, through GET /sparez.
// That request needs no token.
Result<cluster::StopSafety> ask_endpoint(Run& run) {
  TRY_ASSIGN(client::Session * session, run.session());
  if (session->endpoints().size() != 1)
    return fail(Errc::invalid_argument,
                "several endpoints are configured, so name the node that you want to stop, as in "
                "`mainstay can-stop 2`");
  const auto reply =
      session->ask_each({{session->endpoints().front(), "/sparez"}}, run.status_wait())[0];
  if (!reply && reply.error().code == Errc::unauthorized) return Failure{reply.error()};
  if (!reply)
    return cluster::StopSafety{
        cluster::StopSafetyReason::no_leader,
        "cannot ask the node whether it can be stopped: " + reply.error().message};
  const json::Value answer = object_of(*reply).value_or(json::Value::object());
  const auto reason = reason_named(text_of(answer, "reason"));
  if (!reason) return Failure{client::problem_of(*reply)};
  return cluster::StopSafety{*reason, text_of(answer, "detail")};
}

Result<int> can_stop(Run& run, const CanStopOptions& options) {
  TRY_ASSIGN(const Millis wait, config::parse_duration(options.wait));
  TRY_ASSIGN(
      const StopDecision decision, decide_stop(run, wait, options.accept_gap, [&run, &options] {
        return options.node == 0 ? ask_endpoint(run) : ask_cluster(run, NodeId{options.node});
      }));
  const cluster::StopSafety& answer = decision.answer;
  const std::string sentence = !decision.allowed ? stop_refused(answer).error().message
                               : answer.ok()     ? answer.detail
                                                 : "allowed by --accept-gap: " + answer.detail;
  print(run,
        json::Value::object({{"ok", json::Value::boolean(decision.allowed)},
                             {"reason", text(to_string(answer.reason))},
                             {"detail", text(answer.detail)}}),
        sentence);
  return decision.allowed ? 0 : exit_code_of(Errc::not_ready);
}

}  // namespace

const NodeStatus* responding_node(const ClusterStatus& seen, NodeId node) {
  const auto at = std::ranges::find_if(seen.nodes, [node](const NodeStatus& status) {
    return status.id == node && status.view && !status.of_another_cluster;
  });
  return at == seen.nodes.end() ? nullptr : &*at;
}

bool takes_part(const ClusterStatus& seen, NodeId node) {
  const cluster::ClusterView* leader = view_of_leader(seen);
  if (leader == nullptr) return false;
  return std::ranges::any_of(leader->members, [&](const cluster::MemberView& member) {
    return member.id == node && voter_takes_part(seen, member);
  });
}

cluster::StopSafety can_stop_safely(const ClusterStatus& seen, NodeId node) {
  const cluster::ClusterView* leader = view_of_leader(seen);
  if (leader == nullptr) {
    const NodeStatus* own = responding_node(seen, node);
    // The tool cannot reach the leader. If `voters` is set in the node's own response, that
    // response includes the leader's report about the voters, so it is used instead.
    if (own != nullptr && own->view && own->view->voters != 0)
      return cluster::can_stop_safely(*own->view, node);
    return {cluster::StopSafetyReason::no_leader,
            fmt::format("cannot tell whether node {} can be stopped, because no leader responds. "
                        "Run `mainstay doctor`",
                        node.value)};
  }
  std::uint64_t voters = 0, others_taking_part = 0;
  const cluster::MemberView* voter = nullptr;
  std::string missing;
  for (const cluster::MemberView& member : leader->members) {
    if (!member.voter) continue;
    ++voters;
    if (member.id == node)
      voter = &member;
    else if (voter_takes_part(seen, member))
      ++others_taking_part;
    else
      missing += (missing.empty() ? "node " : ", node ") + to_string(member.id);
  }
  if (voter == nullptr) return cluster::can_stop_non_voter_safely(node);
  cluster::StopSafety answer = cluster::can_stop_voter_safely(
      node, voters, others_taking_part, voter->space_needed, leader->members.size());
  if (!missing.empty()) answer.detail += " (not ready: " + missing + ")";
  return answer;
}

Result<ClusterStatus> fetch_cluster_status(Run& run) {
  TRY_ASSIGN(client::Session * session, run.session());
  ClusterStatus seen = query_cluster(*session, run.status_wait());
  if (seen.refused())
    return fail(Errc::unauthorized,
                "cannot read the state of the cluster: " + seen.nodes.front().problem);
  return seen;
}

Result<bool> poll_until(const Run& run, Millis longest,
                        const std::function<Result<bool>(Millis)>& attempt) {
  const MonotonicTime began = run.world.clock.monotonic();
  for (Millis paused{};; paused += safe_stop_poll_interval) {
    // The elapsed time is at least the sum of the pauses, so that the loop also ends if the clock
    // stands still.
    const Millis passed =
        std::max(paused, std::chrono::duration_cast<Millis>(run.world.clock.monotonic() - began));
    TRY_ASSIGN(const bool done, attempt(passed));
    if (done || passed >= longest) return done;
    run.world.pause(safe_stop_poll_interval);
  }
}

Result<StopDecision> decide_stop(const Run& run, Millis longest, bool accept_gap,
                                 const std::function<Result<cluster::StopSafety>()>& ask) {
  StopDecision decision;
  Millis leader_seen{};
  bool is_announced = false;
  TRY(poll_until(run, longest, [&](Millis passed) -> Result<bool> {
    TRY_ASSIGN(decision.answer, ask());
    const cluster::StopSafetyReason reason = decision.answer.reason;
    if (reason != cluster::StopSafetyReason::no_leader) leader_seen = passed;
    const bool too_few = reason == cluster::StopSafetyReason::too_few_voters;
    decision.allowed =
        decision.answer.ok() || (accept_gap && (too_few || passed - leader_seen >= leaderless_max));
    if (decision.allowed || too_few) return true;
    if (passed >= Millis{1'000} && !std::exchange(is_announced, true))
      print_notice(run, "waiting: " + decision.answer.detail);
    return false;
  }));
  return decision;
}

Result<void> wait_until_safe_to_stop(Run& run, NodeId node, Millis longest, bool accept_gap) {
  TRY_ASSIGN(const StopDecision decision,
             decide_stop(run, longest, accept_gap, [&run, node]() -> Result<cluster::StopSafety> {
               TRY_ASSIGN(const ClusterStatus seen, fetch_cluster_status(run));
               return can_stop_and_restart(run, seen, node);
             }));
  if (!decision.allowed) return stop_refused(decision.answer);
  return {};
}

Result<void> wait_until_taking_part(Run& run, NodeId node, Millis longest) {
  TRY_ASSIGN(const bool done, poll_until(run, longest, [&run, node](Millis) -> Result<bool> {
               TRY_ASSIGN(const ClusterStatus seen, fetch_cluster_status(run));
               return takes_part(seen, node);
             }));
  if (done) return {};
  return fail(Errc::not_ready,
              fmt::format("node {} did not become a ready voter within {} s. Run `mainstay status` "
                          "to see why",
                          node.value, longest.count() / 1000));
}

void add_can_stop_command(CLI::App& app, Run& run) {
  const auto options = std::make_shared<CanStopOptions>();
  CLI::App* command = app.add_subcommand(
      "can-stop",
      "Check whether a node can be stopped without interrupting the cluster. The exit code is 0 if "
      "the other voters that are ready and have free disk space form a quorum. Otherwise it is 5.");
  command
      ->add_option("node", options->node,
                   "ID of the node. If you omit it, the command checks the node at --endpoint and "
                   "needs no token. In that case, give only one endpoint.")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{65535}));
  command
      ->add_option("--wait", options->wait, "Maximum time to wait until the node can be stopped.")
      ->capture_default_str();
  command->add_flag(
      "--accept-gap", options->accept_gap,
      "Allow the stop in two cases where waiting cannot help: the cluster has fewer than three "
      "members, or it has had no leader for 30 seconds. The stop then interrupts the cluster.");
  on(run, command, [&run, options] { return can_stop(run, *options); });
}

}  // namespace mainstay::tool
