// Converts an upgrade's Plan and each node's Host status (see plan.hpp) to and from their JSON
// rows.
#include <algorithm>
#include <array>
#include <cstdlib>

#include "runtime/base/json_members.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/upgrade/plan.hpp"

namespace mainstay::upgrade {

namespace {

using json::Value;

constexpr std::array<std::string_view, 8> state_names{
    "checking", "rehearsing", "lowering", "moving", "soaking", "finalizing", "returning", "ended"};

// Rows store times as text. The time 0 is stored as null.
Value time_value(std::uint64_t millis) {
  return millis == 0 ? Value{} : Value::string(time_text(WallTime{Millis{millis}}));
}

std::uint64_t millis_at(const Value& row, std::string_view member) {
  const auto time = time_of(text_of(row, member));
  return time ? sys::millis_of(*time) : 0;
}

Value texts(const std::vector<std::string>& all) {
  json::Array items;
  for (const std::string& one : all) items.push_back(Value::string(one));
  return Value::array(std::move(items));
}

}  // namespace

std::string node_key(std::uint64_t node) {
  return "node/" + std::to_string(node);
}

std::string_view to_string(State state) {
  return state_names.at(static_cast<std::size_t>(state));
}

Value to_value(const Plan& plan) {
  json::Array order;
  for (const std::uint64_t node : plan.order) order.push_back(Value::number(node));
  Value value = Value::object({{"number", Value::number(plan.number)},
                               {"from", Value::string(plan.from)},
                               {"to", Value::string(plan.to)},
                               {"state", Value::string(std::string{to_string(plan.state)})},
                               {"order", Value::array(std::move(order))},
                               {"moved", Value::number(plan.moved)},
                               {"watch_ms", Value::number(plan.watch.count())},
                               {"paused", Value::boolean(plan.paused)},
                               {"rehearse", Value::boolean(plan.rehearse)},
                               {"shadow_reads", Value::boolean(plan.shadow_reads)},
                               {"compare", Value::boolean(plan.compare)},
                               {"accept_gap", Value::boolean(plan.accept_gap)},
                               {"accept_loss", Value::boolean(plan.accept_loss)},
                               {"since", time_value(plan.since)}});
  record::set_if_any(value, "why", plan.why);
  if (plan.cause != Plan::Cause::other)
    value.set("cause",
              Value::string(plan.cause == Plan::Cause::snapshot ? "snapshot" : "requested"));
  record::set_if_any(value, "asked_by", plan.asked_by);
  record::set_if_any(value, "rehearsal_note", plan.rehearsal_note);
  return value;
}

Result<Plan> plan_of(const Value& value) {
  record::RowReader in{value, "an upgrade"};
  Plan plan;
  plan.number = in.number("number");
  plan.from = in.text("from", true);
  plan.to = in.text("to", true);
  const auto state = std::find(state_names.begin(), state_names.end(), in.text("state", true));
  if (state == state_names.end())
    in.wrong("state", "a state that this release supports");
  else
    plan.state = static_cast<State>(state - state_names.begin());
  for (const Value& node : json::items_at(value, "order"))
    plan.order.push_back(std::strtoull(node.text().c_str(), nullptr, 10));
  plan.moved = std::min<std::uint64_t>(in.number("moved"), plan.order.size());
  plan.watch = Millis{in.number("watch_ms")};
  plan.paused = in.boolean("paused");
  plan.rehearse = in.boolean("rehearse");
  plan.shadow_reads = in.boolean("shadow_reads");
  plan.compare = json::flag_at(value, "compare", true);
  plan.accept_gap = in.boolean("accept_gap");
  plan.accept_loss = in.boolean("accept_loss");
  plan.since = millis_at(value, "since");
  plan.why = in.text("why");
  // Releases up to 0.6.0 store no `cause`, so it is also derived from the text of `why`.
  const std::string cause = in.text("cause");
  if (cause == "snapshot" || plan.why.starts_with("waiting for the snapshot that a rollback"))
    plan.cause = Plan::Cause::snapshot;
  if (cause == "requested" || plan.why.starts_with("rollback requested by ") ||
      plan.why.starts_with("taken back by "))
    plan.cause = Plan::Cause::requested;
  plan.asked_by = in.text("asked_by");
  plan.rehearsal_note = in.text("rehearsal_note");
  return in.result(std::move(plan));
}

Value to_value(const Host& host) {
  Value value = Value::object({{"node", Value::number(host.node)},
                               {"release", Value::string(host.release)},
                               {"installed", texts(host.installed)},
                               {"ready_since", time_value(host.ready_since)},
                               {"stored", Value::number(host.stored)}});
  if (host.lost_starts != 0) value.set("lost_starts", Value::number(host.lost_starts));
  if (host.preparing) value.set("preparing", Value::boolean(true));
  record::set_if_any(value, "failed", host.failed);
  record::set_if_any(value, "why", host.why);
  if (host.answered != 0) value.set("answered", Value::number(host.answered));
  if (host.rehearsed != 0) value.set("rehearsed", Value::number(host.rehearsed));
  record::set_if_any(value, "rehearsal_note", host.rehearsal_note);
  record::set_if_any(value, "problem", host.problem);
  record::set_if_any(value, "differs", host.differs);
  json::Array windows;
  for (const Window& window : host.windows) windows.push_back(to_value(window));
  if (!windows.empty()) value.set("windows", Value::array(std::move(windows)));
  return value;
}

Result<Host> host_of(const Value& value) {
  record::RowReader in{value, "a node's row"};
  Host host;
  host.node = in.number("node");
  host.release = in.text("release", true);
  for (const Value& one : json::items_at(value, "installed")) host.installed.push_back(one.text());
  host.ready_since = millis_at(value, "ready_since");
  host.stored = in.number("stored");
  host.lost_starts = in.number("lost_starts");
  host.preparing = json::flag_at(value, "preparing");
  host.failed = in.text("failed");
  host.why = in.text("why");
  host.answered = in.number("answered");
  host.rehearsed = in.number("rehearsed");
  host.rehearsal_note = in.text("rehearsal_note");
  host.problem = in.text("problem");
  host.differs = in.text("differs");
  for (const Value& window : json::items_at(value, "windows"))
    host.windows.push_back(window_of(window));
  return in.result(std::move(host));
}

}  // namespace mainstay::upgrade
