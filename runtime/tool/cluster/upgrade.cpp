// Implements `mainstay upgrade` and `mainstay downgrade`, which move the nodes to another release
// one at a time. The cluster carries out the upgrade itself, and these commands only start, control
// and observe it.
//
// GET /v1/upgrade returns {"upgrade": PLAN, "nodes": [HOST, …]}, which the code calls `answer`. A
// Host has one node's current and installed releases, and its measurements. The word "plan" has
// three meanings here:
//
//   the upgrade's plan  its stored state, with `from`, `to`, `state`, `paused` and `why`
//   a dry run's plan    a node's description of what a request would do
//   `run.plan`          true with --dry-run
//
// `why` is the reason for a pause or a rollback, so an ended upgrade without one has succeeded. In
// the state "soaking", all nodes run the new release, but a rollback is still possible.
//
// The "cluster version" selects the format of the stored data. Finalizing an upgrade raises it, and
// a downgrade may first have to lower it (the state "lowering").
#include "runtime/tool/cluster/upgrade.hpp"

#include <ostream>

#include <fmt/format.h>

#include "runtime/base/config/values.hpp"
#include "runtime/operations/upgrade/plan.hpp"
#include "runtime/operations/upgrade/progress.hpp"
#include "runtime/operations/upgrade/releases.hpp"
#include "runtime/tool/lab/torture.hpp"
#include "runtime/tool/planned_action.hpp"

namespace mainstay::tool {

namespace {

constexpr Millis upgrade_poll_interval{500};
// How long `upgrade finalize` waits for the cluster version to change. That normally takes only a
// moment, so after this time the operator should investigate.
constexpr Millis finalize_max{10'000};

struct UpgradeOptions {
  std::string to, operation, wait_max = "24h";
  std::string watch = fmt::format("{}s", upgrade::watch_default.count() / 1'000);
  bool wait = false, accept_gap = false, accept_loss = false, skip_rehearsal = false,
       skip_shadow_reads = false;
};

Result<std::vector<upgrade::Host>> hosts_in(const json::Value& answer) {
  std::vector<upgrade::Host> hosts;
  for (const json::Value& row : items_at(answer, "nodes")) {
    TRY_ASSIGN(upgrade::Host host, upgrade::host_of(row));
    hosts.push_back(std::move(host));
  }
  return hosts;
}

// Queries how many rows a change to this lower cluster version would rewrite, and how many of them
// would lose data.
Result<upgrade::Lowering> lowering_to(Run& run, record::ClusterVersion version) {
  TRY_ASSIGN(const json::Value change,
             run.get("/v1/cluster/version?to=" + std::to_string(version)));
  return upgrade::Lowering{version, number_at(change, "rows"), number_at(change, "lossy")};
}

// Prints the warnings for a downgrade, and returns the description from a node's dry run. The
// description must come from a node, because the tool has no data about the other region's versions
// or about later releases. The result is empty if this is not a downgrade, or if the dry run fails,
// for example because the token may not request it.
std::string preview_downgrade(Run& run, const std::string& from, const std::string& to) {
  if (!upgrade::is_older(to, from)) return "";
  const json::Value yes = json::Value::boolean(true);
  const auto plan = post_json(run, "/v1/upgrade?dry_run=true",
                              json::to_text(json::Value::object(
                                  {{"to", text(to)}, {"accept_gap", yes}, {"accept_loss", yes}})));
  if (!plan) return "";
  print_plan_warnings(run, *plan);
  return text_of(*plan, "plan");
}

// Implements `upgrade check` and the dry runs of `upgrade run` and `downgrade`. Prints the steps,
// or fails with the reason why the change cannot start. The tool calls upgrade::make_plan() itself
// to check the request against the state of the nodes (`facts`). For a downgrade, it prints a
// node's description of the steps if it can get one.
Result<int> check_upgrade(Run& run, const UpgradeOptions& options) {
  TRY_ASSIGN(const json::Value answer, run.get("/v1/upgrade"));
  if (const json::Value* last = answer.find("upgrade")) TRY(upgrade::check_ended(*last));
  TRY_ASSIGN(std::vector<upgrade::Host> hosts, hosts_in(answer));
  TRY_ASSIGN(const cluster::ClusterView view, cluster_view(run));
  const upgrade::Facts facts = upgrade::facts_of(view, std::move(hosts));
  const upgrade::UpgradeRequest wish{
      options.to, {}, options.accept_gap, options.accept_loss, options.skip_rehearsal};
  TRY_ASSIGN(const upgrade::Plan plan, upgrade::make_plan(wish, facts, view.leader.value));
  std::string steps = preview_downgrade(run, plan.from, plan.to);
  if (!steps.empty()) return print_plan(run, steps);
  std::optional<upgrade::Lowering> lowering;
  if (const auto version = upgrade::version_needed_by(plan.to, facts)) {
    TRY_ASSIGN(lowering, lowering_to(run, *version));
  }
  for (const cluster::CodedText& step : upgrade::describe_start(plan, lowering))
    steps += (steps.empty() ? "" : "; then ") + step.text;
  return print_plan(run, steps);
}

// Prints the plan's note about the rehearsal, unless it equals `last`, the note printed before. The
// rehearsal is a trial run of the new release on a copy of one node's log.
void print_rehearsal_note(Run& run, const json::Value& plan, std::string& last) {
  const std::string note = text_of(plan, "rehearsal_note");
  if (!note.empty() && note != last) print_notice(run, note);
  last = note;
}

// Returns the cluster version that all nodes support but the cluster does not use yet, if there is
// one and no upgrade is running. `upgrade finalize` then raises the version directly. `answer` is
// the response to GET /v1/upgrade.
Result<std::optional<record::ClusterVersion>> version_to_finalize(Run& run,
                                                                  const json::Value& answer) {
  std::optional<upgrade::Plan> last;
  if (const json::Value* plan = answer.find("upgrade");
      plan != nullptr && plan->is(json::Type::object)) {
    TRY_ASSIGN(last, upgrade::plan_of(*plan));
  }
  TRY_ASSIGN(const cluster::ClusterView view, cluster_view(run));
  return upgrade::unfinalized_version(last, upgrade::facts_of(view, {}));
}

// Prints the services that prevent the log from being discarded. A downgrade waits until every node
// has discarded the log from before the version change.
Result<void> print_log_holders(Run& run) {
  TRY_ASSIGN(const cluster::ClusterView view, cluster_view(run));
  for (const auto& [holder, from] : view.log_holds)
    print_notice(
        run, fmt::format("node {} keeps its log from entry {} for '{}'. A backup service needs "
                         "these log entries until its new full backup is complete. Run `mainstay "
                         "backup status` to check",
                         view.self.value, from, holder));
  return {};
}

void print_blocked_rollback(Run& run, const json::Value& row, const json::Value& answer) {
  const auto plan = upgrade::plan_of(row);
  const auto hosts = hosts_in(answer);
  if (!plan || !hosts) return;
  for (const cluster::CodedText& blocked : upgrade::blocked_rollbacks(*plan, *hosts))
    print_notice(run, blocked.text);
}

Result<int> show_upgrade(Run& run) {
  TRY_ASSIGN(const json::Value answer, run.get("/v1/upgrade"));
  if (run.json) return print(run, answer, "");
  const json::Value* plan = answer.find("upgrade");
  if (plan != nullptr && plan->is(json::Type::object))
    run.world.out << upgrade_sentence(*plan) << "\n\n";
  if (std::string none; plan != nullptr) print_rehearsal_note(run, *plan, none);
  if (plan != nullptr) print_blocked_rollback(run, *plan, answer);
  if (plan != nullptr && text_of(*plan, "state") == "lowering") TRY(print_log_holders(run));
  TRY_ASSIGN(const auto version, version_to_finalize(run, answer));
  if (version)
    print_notice(run, fmt::format("all nodes support cluster version {}, but the cluster uses an "
                                  "older one. To raise it, run `mainstay upgrade finalize`",
                                  *version));
  json::Array rows;
  for (json::Value row : items_at(answer, "nodes")) {
    if (text_of(row, "problem").empty()) row.set("problem", text(text_of(row, "why")));
    rows.push_back(std::move(row));
  }
  return print_rows(run, rows,
                    {{"NODE", "node"},
                     {"RELEASE", "release"},
                     {"READY SINCE", "ready_since"},
                     {"INSTALLED", "installed"},
                     {"PROBLEM", "problem"}});
}

std::string times_as_long(double times) {
  return fmt::format("{:.2f} times", times);
}

json::Value report_row(const upgrade::Host& host, const upgrade::Judgement& judgement) {
  return json::Value::object({{"node", number(host.node)},
                              {"reads", text(times_as_long(judgement.reads))},
                              {"writes", text(times_as_long(judgement.writes))},
                              {"memory", text(times_as_long(judgement.memory))},
                              {"verdict", text(to_string(judgement.verdict))}});
}

json::Value unmeasured_row(const upgrade::Host& host, const std::string& to) {
  return json::Value::object(
      {{"node", number(host.node)},
       {"reads", text("-")},
       {"writes", text("-")},
       {"memory", text("-")},
       {"verdict", text(host.release == to ? "not measured long enough" : "not upgraded yet")}});
}

// Implements `upgrade report`, which compares each node's latency and memory under the two
// releases.
Result<int> compare_releases(Run& run) {
  TRY_ASSIGN(const json::Value answer, run.get("/v1/upgrade"));
  const json::Value* plan = answer.find("upgrade");
  if (plan == nullptr || !plan->is(json::Type::object))
    return fail(Errc::not_found, "there is nothing to report, because no upgrade has been run");
  TRY_ASSIGN(const std::vector<upgrade::Host> hosts, hosts_in(answer));
  const std::string to = text_of(*plan, "to");
  const bool paused = flag_at(*plan, "paused");
  json::Array rows;
  for (const upgrade::Host& host : hosts) {
    const auto judgement = upgrade::judge(hosts, host.node, to);
    // The verdicts before `as_good` mean that the node has no measurements to compare.
    if (judgement.verdict >= upgrade::Verdict::as_good)
      rows.push_back(report_row(host, judgement));
    else if (paused && !run.json)
      rows.push_back(unmeasured_row(host, to));
  }
  if (paused)
    print_notice(run, upgrade_sentence(*plan));
  else if (rows.empty() && upgrade::is_older(to, text_of(*plan, "from")))
    print_notice(run, "there is no report, because a downgrade is not measured");
  else if (rows.empty())
    print_notice(
        run,
        "there is no report, because the upgrade did not monitor any node for long enough. "
        "To get a report, run the upgrade with --watch 12s or longer");
  return print_rows(run, rows,
                    {{"NODE", "node"},
                     {"READS TAKE", "reads"},
                     {"WRITES TAKE", "writes"},
                     {"MEMORY", "memory"},
                     {"IT IS", "verdict"}});
}

// Waits until the upgrade is soaking or finished, and returns its plan. A rollback or a pause is an
// error.
Result<json::Value> wait_for_upgrade(Run& run, Millis longest) {
  std::string printed, noted;
  for (Millis waited{}; waited < longest; waited += upgrade_poll_interval) {
    TRY_ASSIGN(const json::Value answer, run.get("/v1/upgrade"));
    const json::Value& plan = *answer.find("upgrade");
    const std::string now = upgrade_sentence(plan), state = text_of(plan, "state");
    if (now != printed) print_notice(run, now);
    printed = now;
    print_rehearsal_note(run, plan, noted);
    if (state == "soaking" || (state == "ended" && text_of(plan, "why").empty())) return plan;
    if (state == "ended" || flag_at(plan, "paused")) return fail(Errc::conflict, now);
    run.world.pause(upgrade_poll_interval);
  }
  return fail(Errc::deadline_exceeded,
              "the upgrade is still in progress. Run `mainstay upgrade status` to follow it");
}

// Sends a POST request to /v1/upgrade, followed by the path `what`.
Result<json::Value> ask_upgrade(Run& run, const UpgradeOptions& options, const std::string& what,
                                const json::Value& body) {
  Write write{http::Method::post, "/v1/upgrade" + what};
  if (!body.members().empty()) {
    write.body = json::to_text(body);
    write.content_type = "application/json";
  }
  write.operation = options.operation;
  TRY_ASSIGN(const http::Reply reply, send_write(run, std::move(write)));
  return object_of(reply);
}

Result<int> run_upgrade(Run& run, const UpgradeOptions& options) {
  TRY_ASSIGN(const Millis wait_max, config::parse_duration(options.wait_max));
  if (run.plan) return check_upgrade(run, options);
  TRY_ASSIGN(const Millis watch, config::parse_duration(options.watch));
  json::Value body =
      json::Value::object({{"to", text(options.to)}, {"watch_ms", number(watch.count())}});
  if (options.accept_gap) body.set("accept_gap", json::Value::boolean(true));
  if (options.accept_loss) body.set("accept_loss", json::Value::boolean(true));
  if (options.skip_rehearsal) body.set("skip_rehearsal", json::Value::boolean(true));
  if (options.skip_shadow_reads) body.set("skip_shadow_reads", json::Value::boolean(true));
  TRY_ASSIGN(const json::Value state, run.get("/v1/upgrade"));
  if (const json::Array& nodes = items_at(state, "nodes"); !nodes.empty())
    // The call is made only for the warnings that it prints if the target release is older.
    preview_downgrade(run, text_of(nodes.front(), "release"), options.to);
  TRY_ASSIGN(const json::Value answer, ask_upgrade(run, options, "", body));
  if (!options.wait)
    return print(run, answer,
                 "the upgrade to release " + options.to + " begins: mainstay upgrade status");
  TRY_ASSIGN(const json::Value plan, wait_for_upgrade(run, wait_max));
  return print(run, plan, "all nodes run release " + options.to);
}

Result<int> run_downgrade(Run& run, const UpgradeOptions& options) {
  TRY_ASSIGN(const json::Value answer, run.get("/v1/upgrade"));
  TRY_ASSIGN(const std::vector<upgrade::Host> hosts, hosts_in(answer));
  for (const upgrade::Host& host : hosts)
    if (upgrade::is_older(host.release, options.to))
      return fail(
          Errc::conflict,
          fmt::format("cannot downgrade to release {}, because it is newer than the current "
                      "release {} on node {}. To upgrade, run `mainstay upgrade run --to {}`",
                      options.to, host.release, host.node, options.to));
  return run_upgrade(run, options);
}

// Raises the cluster version directly. This finalizes a release that was installed on the nodes
// without `upgrade run`.
Result<int> raise_cluster_version(Run& run, record::ClusterVersion version) {
  if (run.plan) {
    // lowering_to() only previews a change of the cluster version, and is called here for its
    // error. The preview fails with `conflict` if this cluster is paired with another region that
    // does not support the version.
    if (const auto change = lowering_to(run, version);
        !change && change.error().code == Errc::conflict)
      return Failure{change.error()};
    return print_plan(run, fmt::format("raise the cluster version to {}", version));
  }
  const json::Value body = json::Value::object({{"to", number(version)}});
  TRY_ASSIGN(const json::Value done, post_json(run, "/v1/cluster/version", json::to_text(body)));
  return print(run, done, text_of(done, "result"));
}

using UpgradeOptionsPtr = std::shared_ptr<UpgradeOptions>;

void add_release(CLI::App* command, const UpgradeOptionsPtr& options) {
  command
      ->add_option(
          "--to", options->to,
          "Release that the nodes should run. The release must be installed on every host.")
      ->required();
  command->add_flag("--accept-gap", options->accept_gap,
                    "Allow an upgrade or downgrade of a cluster with fewer than three voting "
                    "nodes. Such a cluster is unavailable while a node restarts.");
}

// Adds the options that `upgrade run` and `downgrade` share.
void add_rollout_options(Run& run, CLI::App* command, const UpgradeOptionsPtr& options) {
  add_release(command, options);
  command
      ->add_option(
          "--watch", options->watch,
          "How long to monitor each restarted node before continuing with the next node. If this "
          "time is shorter than 12s, the cluster does not compare the latency of the two releases.")
      ->capture_default_str();
  command->add_flag("--accept-loss", options->accept_loss,
                    "When returning to an older release, allow the loss of stored data that it "
                    "does not support.");
  command->add_flag("--wait", options->wait,
                    "Wait until all nodes run the target release. The command also stops waiting "
                    "if the upgrade is rolled back or paused.");
  command->add_option("--wait-max", options->wait_max, "Maximum time to wait when you use --wait.")
      ->capture_default_str();
  add_operation(run, command, options->operation);
}

// Describes a subcommand that controls a running upgrade. `what` is its help text, and `done` its
// success message. If `done` is null, the command waits for the result.
struct Steering {
  const char *name, *what, *done;
  // The action's name in the API path. It is also accepted as an alias of the command.
  const char* action = name;
};

// Adds `upgrade pause`, `resume`, `rollback` or `finalize`. Each sends POST /v1/upgrade/ACTION. As
// an exception, `finalize` raises the cluster version directly if no upgrade is running and all
// nodes support a higher version.
void add_upgrade_steering(Run& run, CLI::App* group, const Steering& steering) {
  const auto options = std::make_shared<UpgradeOptions>();
  CLI::App* command = group->add_subcommand(steering.name, steering.what);
  if (std::string_view{steering.action} != steering.name) command->alias(steering.action);
  add_operation(run, command, options->operation);
  on(run, command, [&run, options, steering]() -> Result<int> {
    if (std::string_view{steering.name} == "finalize") {
      TRY_ASSIGN(const json::Value state, run.get("/v1/upgrade"));
      TRY_ASSIGN(const auto version, version_to_finalize(run, state));
      if (version) return raise_cluster_version(run, *version);
      if (const json::Value* plan = state.find("upgrade");
          plan != nullptr && !run.plan &&
          upgrade::plan_of(*plan).value_or(upgrade::Plan{}).is_finished_downgrade())
        return print(run, *plan, upgrade_sentence(*plan));
    }
    if (run.plan)
      return print_action_preview(run, std::string{"/v1/upgrade/"} + steering.action, "");
    // Before a rollback, print the warnings of a node's dry run.
    if (std::string_view{steering.name} == "rollback") {
      TRY_ASSIGN(const json::Value state, run.get("/v1/upgrade"));
      const json::Value* plan = state.find("upgrade");
      if (plan != nullptr && text_of(*plan, "state") == "ended" && text_of(*plan, "why").empty())
        print_notice(run, "the last upgrade is finalized. To undo it, use `mainstay downgrade`");
      else if (const auto preview = post_json(run, "/v1/upgrade/back?dry_run=true", ""))
        print_plan_warnings(run, *preview);
    }
    TRY_ASSIGN(
        const json::Value answer,
        ask_upgrade(run, *options, std::string{"/"} + steering.action, json::Value::object()));
    if (steering.done != nullptr) return print(run, answer, steering.done);
    TRY_ASSIGN(const json::Value plan, wait_for_upgrade(run, finalize_max));
    return print(run, plan, upgrade_sentence(plan));
  });
}

}  // namespace

std::string upgrade_sentence(const json::Value& plan) {
  const std::string why = text_of(plan, "why");
  const std::string state = text_of(plan, "state");
  std::string text = "upgrade from " + text_of(plan, "from") + " to " + text_of(plan, "to") + ": ";
  if (state == "ended")
    text += why.empty() ? "done" : "taken back";
  else
    text += state + (flag_at(plan, "paused") ? ", paused" : "") + ", " +
            cell_of(plan.find("moved")) + " of " + std::to_string(items_at(plan, "order").size()) +
            " nodes";
  return text + (why.empty() ? "" : ": " + why);
}

void add_upgrade_commands(CLI::App& app, Run& run) {
  CLI::App* group = add_group(app, "upgrade", "Run, monitor and roll back a rolling upgrade.");

  const auto checked = std::make_shared<UpgradeOptions>();
  CLI::App* check =
      group->add_subcommand("check", "Check whether the cluster can be upgraded to a release.");
  add_release(check, checked);
  on(run, check, [&run, checked] { return check_upgrade(run, *checked); });

  const auto up = std::make_shared<UpgradeOptions>();
  CLI::App* begin =
      group->add_subcommand("run",
                            "Upgrade the nodes one at a time. If the new release fails its checks, "
                            "the cluster rolls back automatically.");
  add_rollout_options(run, begin, up);
  begin->add_flag("--skip-rehearsal", up->skip_rehearsal,
                  "Skip the rehearsal to save time and disk space. The rehearsal is a trial run of "
                  "the new release on a copy of one node's log.");
  begin->add_flag("--skip-shadow-reads", up->skip_shadow_reads,
                  "Do not compare read results between the old and new releases. Use this option "
                  "if the new release changes a response on purpose.");
  on(run, begin, [&run, up] { return run_upgrade(run, *up); });

  on(run,
     group->add_subcommand("status",
                           "Show the progress of the upgrade and the release of each node."),
     [&run] { return show_upgrade(run); });
  on(run,
     group->add_subcommand("report",
                           "Compare each node's latency and memory before and after the upgrade."),
     [&run] { return compare_releases(run); });

  add_upgrade_steering(run, group,
                       {"pause", "Pause the upgrade before it restarts the next node.",
                        "no further node goes to the release"});
  add_upgrade_steering(run, group, {"resume", "Resume a paused upgrade.", "the upgrade goes on"});
  add_upgrade_steering(run, group,
                       {"rollback",
                        "Roll all nodes back to the previous release. You can roll back until the "
                        "upgrade is finalized.",
                        "the nodes go back: mainstay upgrade status", "back"});
  add_upgrade_steering(
      run, group,
      {"finalize",
       "Finalize an upgrade after all nodes run the new release. After this command, you cannot "
       "roll back. To return to an older release, use `mainstay downgrade`.",
       nullptr});
  add_exercise_command(*group, run);

  const auto down = std::make_shared<UpgradeOptions>();
  CLI::App* back =
      app.add_subcommand("downgrade", "Return to an older release after an upgrade was finalized.");
  add_rollout_options(run, back, down);
  on(run, back, [&run, down] { return run_downgrade(run, *down); });
}

}  // namespace mainstay::tool
