// The restart runs on this machine. plan_restart() orders the nodes, and builds each node's shell
// command from --command. restart_one() then does the following for each node:
//
//   1. It waits until the other nodes have a quorum without this node.
//   2. It runs the shell command, and waits until a new process responds.
//   3. It waits until the node "takes part" again, that is, until it is a voter that has caught up.
//
// The waits of steps 1 and 3 are in safe_stop.hpp. A ClusterStatus (`seen`) holds the responses of
// all nodes, and a node's `view` is its own description of the cluster.
#include "runtime/tool/cluster/restart.hpp"

#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/sys/spawn.hpp"
#include "runtime/tool/cluster/safe_stop.hpp"

namespace mainstay::tool {

namespace {

struct RestartOptions {
  std::vector<std::uint64_t> nodes;
  std::string command, wait = "10m";
  bool rolling = false, accept_gap = false;
};

struct RestartStep {
  NodeId node;
  std::string command;
};

std::string with_placeholder(std::string command, std::string_view name, const std::string& value) {
  for (std::size_t at = command.find(name); at != std::string::npos;
       at = command.find(name, at + value.size()))
    command.replace(at, name.size(), value);
  return command;
}

// Returns the member's host name for the placeholder {host}. The name comes from the cluster and
// goes to a shell, so any name with special characters is rejected.
Result<std::string> host_for_shell(const cluster::MemberView& member) {
  constexpr std::string_view plain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.:_-";
  const auto endpoint = config::parse_endpoint(member.peer_address);
  if (endpoint && !endpoint->host.starts_with('-') &&
      endpoint->host.find_first_not_of(plain) == std::string::npos)
    return endpoint->host;
  return fail(Errc::invalid_argument,
              fmt::format("cannot fill in {{host}} for node {}, because its peer address '{}' has "
                          "no plain host name. Use {{node}} in --command instead",
                          member.id.value, member.peer_address));
}

Result<RestartStep> restart_step(const ClusterStatus& seen, const cluster::MemberView& member,
                                 const RestartOptions& options) {
  if (responding_node(seen, member.id) == nullptr)
    return fail(Errc::not_ready,
                fmt::format("no node was restarted, because node {} does not respond at {}. Start "
                            "that node, or list the IDs of the nodes that you want to restart",
                            member.id.value, member.api_address));
  std::string command = with_placeholder(options.command, "{node}", to_string(member.id));
  if (command.find("{host}") == std::string::npos) return RestartStep{member.id, command};
  TRY_ASSIGN(const std::string host, host_for_shell(member));
  return RestartStep{member.id, with_placeholder(command, "{host}", host)};
}

// Orders the restarts. Learners and nodes that are not ready come first, because their restart does
// not affect the quorum and may repair them. The leader comes last, so that leadership moves only
// once.
Result<std::vector<RestartStep>> plan_restart(const ClusterStatus& seen,
                                              const RestartOptions& options) {
  const cluster::ClusterView* view = seen.newest();
  if (view == nullptr || !view->leader)
    return fail(Errc::not_ready,
                "no node was restarted, because no leader was found. Run `mainstay doctor`");
  for (const std::uint64_t id : options.nodes)
    if (std::ranges::count(view->members, NodeId{id}, &cluster::MemberView::id) == 0)
      return fail(Errc::not_found, fmt::format("node {} is not a member of the cluster. To see the "
                                               "members, run `mainstay member list`",
                                               id));
  std::vector<RestartStep> steps;
  for (const cluster::MemberView& member : view->members) {
    if (!options.nodes.empty() && std::ranges::count(options.nodes, member.id.value) == 0) continue;
    TRY_ASSIGN(RestartStep step, restart_step(seen, member, options));
    steps.push_back(std::move(step));
  }
  // If a step's command equals --command, that option has no {node} or {host} placeholder.
  if (steps.size() > 1 && steps[0].command == options.command)
    return fail(Errc::invalid_argument,
                "--command must contain {node} or {host}, so that it restarts one node at a time");
  std::ranges::stable_sort(steps, {}, [&](const RestartStep& step) {
    return std::pair{step.node == view->leader, takes_part(seen, step.node)};
  });
  return steps;
}

// Runs the shell command that restarts one node. The command keeps the terminal, so that ssh and
// sudo can ask for a password. Its output goes to standard error, because standard output carries
// the tool's result.
Result<void> run_restart_step(const RestartStep& step) {
  TRY_ASSIGN(const int child,
             sys::spawn({.words = {"/bin/sh", "-c", "exec >&2\n" + step.command}}));
  TRY_ASSIGN(const int code, sys::wait_for_exit(child));
  if (code == 0) return {};
  return fail(Errc::io_error,
              fmt::format("the command for node {} failed with {} {}: {}", step.node.value,
                          code > 0 ? "exit code" : "signal", std::abs(code), step.command));
}

// Runs the command, and waits until the node's boot ID has changed. Readiness does not prove a
// restart, because a command such as `reboot` returns while the old process is still running.
Result<void> restart_and_verify(Run& run, const RestartStep& step, BootId boot_before,
                                Millis wait) {
  TRY(run_restart_step(step));
  TRY_ASSIGN(const bool restarted, poll_until(run, wait, [&](Millis) -> Result<bool> {
               TRY_ASSIGN(const ClusterStatus seen, fetch_cluster_status(run));
               const NodeStatus* node = responding_node(seen, step.node);
               return node != nullptr && node->view->boot != boot_before;
             }));
  if (restarted) return {};
  return fail(Errc::not_ready,
              fmt::format("node {} did not respond as a newly started process within {} s. Read "
                          "the node's log, and check that this command restarts it: {}",
                          step.node.value, wait.count() / 1000, step.command));
}

Result<void> restart_one(Run& run, const RestartStep& step, const RestartOptions& options,
                         Millis wait) {
  TRY_ASSIGN(const ClusterStatus seen, fetch_cluster_status(run));
  const NodeStatus* before = responding_node(seen, step.node);
  if (before == nullptr)
    return fail(Errc::not_ready,
                fmt::format("node {} stopped responding before its restart. Run `mainstay doctor`",
                            step.node.value));
  // Passing `accept_gap` to wait_until_safe_to_stop() allows a stop in two cases: the cluster has
  // fewer than three members, or it has had no leader for 30 seconds. A rolling restart must not
  // continue without a leader, so the flag is passed only if the first case applies.
  const bool small = seen.newest()->members.size() < 3;
  TRY(wait_until_safe_to_stop(run, step.node, wait, options.accept_gap && small));
  print_notice(run, fmt::format("restarting node {}: {}", step.node.value, step.command));
  TRY(restart_and_verify(run, step, before->view->boot, wait));
  TRY(wait_until_taking_part(run, step.node, wait));
  print_notice(run, fmt::format("node {} is ready", step.node.value));
  return {};
}

Result<int> restart_rolling(Run& run, const RestartOptions& options) {
  TRY_ASSIGN(const Millis wait, config::parse_duration(options.wait));
  TRY_ASSIGN(const ClusterStatus seen, fetch_cluster_status(run));
  TRY_ASSIGN(const std::vector<RestartStep> steps, plan_restart(seen, options));
  std::vector<std::uint64_t> left;
  std::string commands;
  json::Array restarted;
  for (const RestartStep& step : steps) {
    left.push_back(step.node.value);
    restarted.push_back(number(step.node.value));
    commands += "\n  " + step.command;
  }
  const std::string order = fmt::format("{}", fmt::join(left, " "));
  if (run.plan) return print_plan(run, "restart the nodes in the order " + order + ":" + commands);
  for (const RestartStep& step : steps) {
    if (const auto done = restart_one(run, step, options, wait); !done)
      return fail(done.error().code,
                  fmt::format("{}\nThe rolling restart has stopped. Remaining nodes: {}",
                              done.error().message, fmt::join(left, " ")));
    left.erase(left.begin());
  }
  return print(run, json::Value::object({{"restarted", json::Value::array(std::move(restarted))}}),
               "restarted the nodes in the order " + order);
}

}  // namespace

void add_restart_command(CLI::App& app, Run& run) {
  const auto options = std::make_shared<RestartOptions>();
  CLI::App* command = app.add_subcommand(
      "restart",
      "Restart the nodes one at a time without losing the quorum. If a node does not become ready "
      "again, the command exits without restarting the remaining nodes.");
  command->add_option("nodes", options->nodes,
                      "IDs of the nodes to restart. Default: all members.");
  command
      ->add_flag("--rolling", options->rolling,
                 "Restart each node only when the other nodes have a quorum without it. The leader "
                 "is restarted last.")
      ->required();
  command
      ->add_option("--command", options->command,
                   "Shell command that restarts one node. `{node}` is replaced with the node's ID, "
                   "and `{host}` with the host at which the other nodes reach it.")
      ->required();
  command
      ->add_option("--wait", options->wait,
                   "Maximum time to wait for each step: until a node can be stopped, until it "
                   "responds again, and until it has caught up.")
      ->capture_default_str();
  command->add_flag("--accept-gap", options->accept_gap,
                    "Allow the restart of a cluster with fewer than three voters. Such a cluster "
                    "is unavailable while a node restarts.");
  add_plan(run, command);
  on(run, command, [&run, options] { return restart_rolling(run, *options); });
}

}  // namespace mainstay::tool
