// Converts an upgrade's Plan and each node's Host status (see plan.hpp) to and from their JSON
// rows.
#include <algorithm>
#include <array>

#include "runtime/base/json_fields.hpp"
#include "runtime/operations/upgrade/plan.hpp"

namespace mainstay::upgrade {

namespace {

using json::Value;

constexpr std::array<std::string_view, 8> state_names{
    "checking", "rehearsing", "lowering", "moving", "soaking", "finalizing", "returning", "ended"};
constexpr std::array<std::string_view, 3> plan_cause_names{"other", "snapshot", "requested"};

void plan_fields(json::Fields& f, Plan& plan) {
  f("number", plan.number);
  f.required("from", plan.from);
  f.required("to", plan.to);
  f.required("state", plan.state, json::Named{state_names, "a state that this release supports"});
  f("order", plan.order);
  f("moved", plan.moved);
  f("watch_ms", plan.watch);
  f("paused", plan.paused);
  f("rehearse", plan.rehearse);
  f("shadow_reads", plan.shadow_reads);
  f("compare", plan.compare);
  f("accept_gap", plan.accept_gap);
  f("accept_loss", plan.accept_loss);
  f.or_null("since", plan.since, json::as_time);
  f.optional("why", plan.why);
  // plan_of() reads the cause, because an unknown one from a later release is no error.
  if (plan.cause != Plan::Cause::other)
    f.write_only("cause", plan.cause, json::Named{plan_cause_names});
  f.optional("asked_by", plan.asked_by);
  f.optional("rehearsal_note", plan.rehearsal_note);
}

void host_fields(json::Fields& f, Host& host) {
  f("node", host.node);
  f.required("release", host.release);
  f("installed", host.installed);
  f.or_null("ready_since", host.ready_since, json::as_time);
  f("stored", host.stored);
  f.optional("lost_starts", host.lost_starts);
  f.optional("preparing", host.preparing);
  f.optional("failed", host.failed);
  f.optional("why", host.why);
  f.optional("answered", host.answered);
  f.optional("rehearsed", host.rehearsed);
  f.optional("rehearsal_note", host.rehearsal_note);
  f.optional("problem", host.problem);
  f.optional("differs", host.differs);
  f.optional("windows", host.windows);
}

}  // namespace

std::string node_key(std::uint64_t node) {
  return "node/" + std::to_string(node);
}

std::string_view to_string(State state) {
  return state_names.at(static_cast<std::size_t>(state));
}

Value to_value(const Plan& plan) {
  return json::write(plan, plan_fields);
}

Result<Plan> plan_of(const Value& value) {
  TRY_ASSIGN(Plan plan, json::read_strictly<Plan>(value, "an upgrade", plan_fields));
  plan.moved = std::min<std::uint64_t>(plan.moved, plan.order.size());
  if (const Value* cause = value.find("cause"))
    json::read_into(*cause, plan.cause, json::Named{plan_cause_names});
  // Releases up to 0.6.0 stored no `cause`, so it is also derived from the text of `why`.
  if (plan.why.starts_with("waiting for the snapshot that a rollback"))
    plan.cause = Plan::Cause::snapshot;
  if (plan.why.starts_with("rollback requested by ") || plan.why.starts_with("taken back by "))
    plan.cause = Plan::Cause::requested;
  return plan;
}

Value to_value(const Host& host) {
  return json::write(host, host_fields);
}

Result<Host> host_of(const Value& value) {
  return json::read_strictly<Host>(value, "a node's row", host_fields);
}

}  // namespace mainstay::upgrade
