// The routes that show, start, pause, resume, roll back and finalize a rolling upgrade of the
// nodes.
//
// The routes do not restart nodes. They write the "plan", which is the row that describes the
// upgrade, and the nodes carry it out. Each node reports its progress in a row of its own
// (upgrade::Host). An upgrade is "open" until it is finalized or rolled back. A change to an older
// release may first have to lower the cluster version, which is the version of the stored data's
// format.
//
// A dry run also returns a PlannedChange, which is only a description for the client. The functions
// named warn_about_…() add warnings to it about the risks of going back to an older release.
//
// The rules are in runtime/operations/upgrade, and this file only connects them to HTTP:
//
//   upgrade::Facts        The hosts' rows, together with the cluster's voters and versions.
//   upgrade::make_plan()  Checks that an upgrade can start, and returns its plan.
//   upgrade::steer()      Applies an operator's command (upgrade::Ask) to the plan.
//   upgrade::judge()      Compares a node's latency and memory use with the other nodes'.
//   upgrade::health_of()  Summarizes the state, and names any decision for the operator.
//
// need_collections() and level_of_row_read() check that the caller's token may access the
// collection upgrade::rows. change_rows() calls its first function on current data, and submits and
// audits the resulting write. Its second function describes the change for a dry run.
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "runtime/api/body.hpp"
#include "runtime/api/row_changes.hpp"
#include "runtime/api/services.hpp"
#include "runtime/api/times.hpp"
#include "runtime/operations/upgrade/plan.hpp"
#include "runtime/operations/upgrade/progress.hpp"
#include "runtime/operations/upgrade/releases.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

using http::Method;
using json::Value;

// The longest time for which a node can be monitored after it has started the target release.
constexpr std::uint64_t watch_most_ms = 24 * 3'600'000;

Value upgrade_value(const record::StateReader& view) {
  json::Array nodes;
  record::scan_rows(view, upgrade::rows, "node/", [&nodes](std::string_view, const Value& row) {
    nodes.push_back(row);
    return true;
  });
  const auto plan = record::find_value(view, upgrade::rows, upgrade::plan_key);
  return Value::object(
      {{"upgrade", plan.value_or(Value{})}, {"nodes", Value::array(std::move(nodes))}});
}

std::vector<upgrade::Host> hosts_in(const record::StateReader& view) {
  std::vector<upgrade::Host> hosts;
  record::scan_rows(view, upgrade::rows, "node/", [&hosts](std::string_view, const Value& row) {
    if (auto host = upgrade::host_of(row)) hosts.push_back(*std::move(host));
    return true;
  });
  return hosts;
}

void show_upgrade(const CallPtr& call) {
  const auto need = level_of_row_read(*call, {upgrade::rows});
  if (!need) return call->refuse(need.error());
  read(call, *need, [](const record::StateReader& view) -> Result<http::Response> {
    return http::json_response(200, json::to_text(upgrade_value(view)));
  });
}

// Returns the plan of the current or last upgrade. Errors: corrupt, if a later release wrote the
// row.
Result<std::optional<upgrade::Plan>> last_upgrade_in(const record::StateReader& view) {
  const auto row = record::find_value(view, upgrade::rows, upgrade::plan_key);
  if (!row) return std::optional<upgrade::Plan>{};
  TRY_ASSIGN(upgrade::Plan plan, upgrade::plan_of(*row));
  return std::optional{std::move(plan)};
}

Value release_figures_value(const std::optional<upgrade::ReleaseFigures>& figures) {
  if (!figures) return {};
  const auto measured = [](std::uint64_t one) { return one == 0 ? Value{} : Value::number(one); };
  return Value::object({{"read_us", measured(figures->read_us)},
                        {"write_us", measured(figures->write_us)},
                        {"memory_kib", measured(figures->memory_kib)},
                        {"windows", Value::number(figures->windows)}});
}

// Compares the node's latency and memory use under the former and the target release.
Value release_comparison_value(const upgrade::Plan& plan, const upgrade::Facts& facts,
                               const upgrade::Host& host) {
  using upgrade::Verdict;
  // The names are in the order of upgrade::Verdict.
  constexpr std::array verdicts{"unknown", "incomparable", "as_good", "slower", "leaking"};
  const upgrade::Judgement judgement = upgrade::judge(facts.hosts, host.node, plan.to);
  const auto ratio = [](bool is_known, double times) {
    return is_known ? Value::number(fmt::format("{:.2f}", times)) : Value{};
  };
  // `as_good` and the later values of Verdict come with latency ratios. The exception is a memory
  // leak that was detected before the latency was measured. Both ratios are then exactly 1.
  const bool has_latency = judgement.verdict >= Verdict::as_good &&
                           (judgement.verdict != Verdict::leaking || judgement.reads != 1);
  return Value::object(
      {{"verdict", Value::string(verdicts.at(static_cast<std::size_t>(judgement.verdict)))},
       {"old", release_figures_value(upgrade::figures_of(host, plan.from))},
       {"new", release_figures_value(upgrade::figures_of(host, plan.to))},
       {"reads", ratio(has_latency, judgement.reads)},
       {"writes", ratio(has_latency, judgement.writes)},
       {"memory", ratio(judgement.memory != 0, judgement.memory)}});
}

Value node_progress_value(const std::optional<upgrade::Plan>& plan, const upgrade::Facts& facts,
                          const upgrade::Host& host) {
  const bool is_connected =
      std::find(facts.silent.begin(), facts.silent.end(), host.node) == facts.silent.end();
  Value value = Value::object(
      {{"node", Value::number(host.node)},
       {"release", Value::string(host.release)},
       {"installed", cluster::string_array(host.installed)},
       {"ready_since",
        host.ready_since == 0 ? Value{} : Value::string(time_text(host.ready_since))},
       {"connected", Value::boolean(is_connected)},
       {"step", Value::string(std::string{upgrade::step_of(plan, host, is_connected)})},
       {"figures", plan ? release_comparison_value(*plan, facts, host) : Value{}}});
  // `why` is the reason for a rollback, `differs` describes a read with a differing result, and
  // `problem` describes a failed start or rehearsal. All three set the same JSON field, so the last
  // non-empty text is shown.
  for (const std::string* problem : {&host.why, &host.differs, &host.problem})
    record::set_if_any(value, "problem", *problem);
  return value;
}

// Returns, for each of the operator's commands, whether it is possible and otherwise why not.
Value upgrade_actions_value(const std::optional<upgrade::Plan>& plan) {
  using upgrade::Ask;
  Value actions = Value::object();
  for (const auto& [name, ask] :
       {std::pair{"pause", Ask::pause}, std::pair{"resume", Ask::resume},
        std::pair{"back", Ask::back}, std::pair{"finalize", Ask::finalize}}) {
    const auto obstacle = upgrade::obstacle_to(ask, plan);
    Value action = Value::object({{"possible", Value::boolean(!obstacle)}});
    if (obstacle) action.set("reason", obstacle->to_value());
    actions.set(name, std::move(action));
  }
  return actions;
}

Result<http::Response> upgrade_progress_response(const Call& call, ReadLevel level,
                                                 const record::StateReader& view) {
  TRY_ASSIGN(const auto plan, last_upgrade_in(view));
  const ClusterView cluster = call.backend().cluster();
  std::vector<upgrade::Host> hosts = hosts_in(view);
  // A removed node's row remains in the store, so only current members are kept.
  std::erase_if(hosts, [&cluster](const upgrade::Host& host) {
    return std::none_of(cluster.members.begin(), cluster.members.end(),
                        [&host](const MemberView& member) { return member.id.value == host.node; });
  });
  const upgrade::Facts facts = upgrade::facts_of(cluster, std::move(hosts));
  json::Array nodes;
  for (const upgrade::Host& host : facts.hosts)
    nodes.push_back(node_progress_value(plan, facts, host));
  const upgrade::Health health =
      upgrade::health_of(plan, facts, sys::millis_of(call.context->clock.wall()),
                         freshness_of(*call.context, level).is_current);
  // The outcome of a finished upgrade is computed without the nodes' current state, so that it
  // never changes.
  const Value outcome =
      plan && !plan->is_open()
          ? Value::string(std::string{to_string(upgrade::health_of(plan, {}, 0).state)})
          : Value{};
  const auto or_null = [](auto known) { return known ? Value::number(*known) : Value{}; };
  return http::json_response(
      200, json::to_text(
               Value::object({{"upgrade", plan ? to_value(*plan) : Value{}},
                              {"outcome", outcome},
                              {"state", Value::string(std::string{to_string(health.state)})},
                              {"cause", Value::string(health.cause)},
                              {"report_age_ms", or_null(health.report_age_ms)},
                              {"cluster_version", Value::number(facts.version)},
                              {"version_to_finalize", or_null(health.version_to_finalize)},
                              {"question", health.question ? health.question->to_value() : Value{}},
                              {"actions", upgrade_actions_value(plan)},
                              {"nodes", Value::array(std::move(nodes))}})));
}

void show_upgrade_progress(const CallPtr& call) {
  const auto need = level_of_row_read(*call, {upgrade::rows});
  if (!need) return call->refuse(need.error());
  read(call, *need, [call, level = need->level](const record::StateReader& view) {
    return upgrade_progress_response(*call, level, view);
  });
}

// Parses the request to start an upgrade.
Result<upgrade::UpgradeRequest> upgrade_request_of(const Call& call, std::string& wrong_at) {
  TRY(check_query(call.request, {"dry_run"}));
  TRY(need_collections(call.principal, {upgrade::rows}));
  upgrade::UpgradeRequest wanted;
  TRY_ASSIGN(const Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(wanted.to, members.text("to"));
  TRY_ASSIGN(const auto watch, members.optional_number("watch_ms", 0, watch_most_ms));
  wanted.watch = watch ? Millis{*watch} : upgrade::watch_default;
  TRY_ASSIGN(wanted.accept_gap, members.flag("accept_gap"));
  TRY_ASSIGN(wanted.accept_loss, members.flag("accept_loss"));
  TRY_ASSIGN(wanted.skip_rehearsal, members.flag("skip_rehearsal"));
  TRY_ASSIGN(wanted.skip_shadow_reads, members.flag("skip_shadow_reads"));
  TRY(members.finish());
  return wanted;
}

Result<Write> write_plan(const record::StateReader& view, const upgrade::Plan& plan) {
  Write write;
  write.command = record::guarded_put(view, upgrade::rows, upgrade::plan_key, to_value(plan));
  return write;
}

// Applies the same checks to a downgrade as POST /v1/cluster/version does.
Result<void> check_lowering(const Call& call, const upgrade::Plan& plan, std::uint32_t version) {
  TRY(call.principal.need(Role::admin));
  if (plan.accept_loss) return {};
  TRY_ASSIGN(const VersionPlan change, call.backend().plan_version(version));
  if (change.lossy == 0) return {};
  return fail(Errc::conflict,
              "a downgrade to release " + plan.to + " would lose data in " +
                  std::to_string(change.lossy) +
                  " records or record versions, because the older release cannot store that data. "
                  "To downgrade anyway, use --accept-loss (in the API, set accept_loss to true)");
}

std::string upgrade_command_of(const upgrade::UpgradeRequest& wish, bool lowers_version) {
  std::string command = lowers_version ? tool_command({"downgrade", "--to", wish.to})
                                       : tool_command({"upgrade", "run", "--to", wish.to});
  if (wish.watch != upgrade::watch_default)
    command += fmt::format(" --watch {}ms", wish.watch.count());
  if (wish.accept_gap) command += " --accept-gap";
  if (wish.accept_loss) command += " --accept-loss";
  if (wish.skip_rehearsal && !lowers_version) command += " --skip-rehearsal";
  if (wish.skip_shadow_reads && !lowers_version) command += " --skip-shadow-reads";
  return command;
}

// Adds the warnings that apply to both a downgrade and a rollback.
void warn_about_return_to(const Call& call, const record::StateReader& view,
                          const std::string& release, PlannedChange& planned) {
  const record::Pairing pairing = record::read_pairing(view);
  const record::ClusterVersion known = upgrade::version_known_by(release);
  if (pairing.is_paired() && pairing.peer_version > known)
    planned.warnings.push_back(
        {"peer_version_newer",
         {{"release", Value::string(release)}, {"version", Value::number(known)}},
         fmt::format(
             "release {} receives no changes from the other region until that region has cluster "
             "version {}. Lower its version with POST /v1/cluster/version, or downgrade it too",
             release, known)});
  call.context->application().warn_about_release(release, planned);
}

// Describes the start of an upgrade or downgrade for a dry run.
Result<PlannedChange> plan_upgrade_start(const Call& call, const record::StateReader& view,
                                         const upgrade::UpgradeRequest& wish) {
  const ClusterView cluster = call.backend().cluster();
  const upgrade::Facts facts = upgrade::facts_of(cluster, hosts_in(view));
  TRY_ASSIGN(const upgrade::Plan plan, upgrade::make_plan(wish, facts, cluster.leader.value));
  std::optional<upgrade::Lowering> lowering;
  if (const auto version = upgrade::version_needed_by(plan.to, facts)) {
    TRY_ASSIGN(const VersionPlan change, call.backend().plan_version(*version));
    lowering = upgrade::Lowering{*version, change.rows, change.lossy};
  }
  PlannedChange planned{
      upgrade_command_of(wish, lowering.has_value()), upgrade::describe_start(plan, lowering), {}};
  warn_about_return_to(call, view, plan.to, planned);
  return planned;
}

void begin_upgrade(const CallPtr& call) {
  std::string wrong_at;
  const auto wanted = upgrade_request_of(*call, wrong_at);
  if (!wanted) return call->refuse(wanted.error(), {}, wrong_at);
  change_rows(
      call, "upgrade", "to release " + wanted->to,
      [call, wanted = *wanted](const record::StateReader& view,
                               const std::string&) -> Result<Write> {
        if (const auto last = record::find_value(view, upgrade::rows, upgrade::plan_key))
          TRY(upgrade::check_ended(*last));
        const ClusterView cluster = call->backend().cluster();
        const upgrade::Facts facts = upgrade::facts_of(cluster, hosts_in(view));
        TRY_ASSIGN(upgrade::Plan plan, upgrade::make_plan(wanted, facts, cluster.leader.value));
        // `version` is set only if the cluster version must be lowered for the target release.
        const auto version = upgrade::version_needed_by(plan.to, facts);
        if (version) TRY(record::check_regions_allow(view, *version));
        if (version) TRY(check_lowering(*call, plan, *version));
        plan.number = plan.since = sys::millis_of(call->context->clock.wall());
        plan.asked_by = call->principal.name;
        return write_plan(view, plan);
      },
      {},
      [call, wanted = *wanted](const record::StateReader& view) {
        return plan_upgrade_start(*call, view, wanted);
      });
}

// Finalizing raises the cluster version. This checks beforehand that the other region allows the
// new version, because finalizing makes a rollback impossible. The new version is taken as the
// highest that any node reports, because an unreachable node reports none but runs the same release
// as the others.
Result<void> check_peer_allows_finalizing(const Call& call, const record::StateReader& view) {
  const ClusterView cluster = call.backend().cluster();
  record::ClusterVersion newest = 0;
  for (const MemberView& member : cluster.members)
    newest = std::max(newest, member.cluster_version_max);
  if (newest <= cluster.cluster_version) return {};
  return record::check_regions_allow(view, newest);
}

// Handles a request to pause, resume, roll back or finalize the upgrade, as selected by `ask`.
template <upgrade::Ask ask>
void steer_upgrade(const CallPtr& call) {
  std::string wrong_at;
  const auto good = [&]() -> Result<void> {
    TRY(check_query(call->request, {"dry_run"}));
    TRY(need_collections(call->principal, {upgrade::rows}));
    return check_no_members(call->request, wrong_at);
  }();
  if (!good) return call->refuse(good.error(), {}, wrong_at);
  change_rows(
      call, "steer upgrade", call->instance(),
      [call](const record::StateReader& view, const std::string&) -> Result<Write> {
        const auto known = record::find_value(view, upgrade::rows, upgrade::plan_key);
        if (!known) return fail(Errc::conflict, "no upgrade is in progress");
        TRY_ASSIGN(const upgrade::Plan plan, upgrade::plan_of(*known));
        TRY_ASSIGN(const upgrade::Plan after,
                   upgrade::steer(plan, ask, call->principal.name,
                                  sys::millis_of(call->context->clock.wall())));
        if (ask == upgrade::Ask::finalize && plan.is_open())
          TRY(check_peer_allows_finalizing(*call, view));
        return write_plan(view, after);
      },
      {},
      [call](const record::StateReader& view) -> Result<PlannedChange> {
        TRY_ASSIGN(const auto plan, last_upgrade_in(view));
        auto steering = upgrade::describe_steering(plan.value_or(upgrade::Plan{}), ask);
        PlannedChange planned{steering.command, {steering.effect}, steering.warnings};
        if (plan && plan->is_open() && ask == upgrade::Ask::back)
          warn_about_return_to(*call, view, plan->from, planned);
        return planned;
      });
}

}  // namespace

void add_upgrade_routes(Routes& routes) {
  using upgrade::Ask;
  routes.add(Method::get, "/v1/upgrade", show_upgrade);
  routes.add(Method::get, "/v1/upgrade/progress", show_upgrade_progress);
  routes.add(Method::post, "/v1/upgrade", begin_upgrade);
  routes.add(Method::post, "/v1/upgrade/pause", steer_upgrade<Ask::pause>);
  routes.add(Method::post, "/v1/upgrade/resume", steer_upgrade<Ask::resume>);
  routes.add(Method::post, "/v1/upgrade/back", steer_upgrade<Ask::back>);
  routes.add(Method::post, "/v1/upgrade/finalize", steer_upgrade<Ask::finalize>);
}

}  // namespace mainstay::api
