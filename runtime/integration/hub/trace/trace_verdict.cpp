// Derives the verdict of a document's trace (such as "blocked" or "done") from its steps, and
// describes each step in a sentence. This file defines judge_trace(), sentence_of() and to_string()
// from trace_summary.hpp.
//
// A TraceStep is a received message, a record write, a dead letter, an outbound operation or an
// actor's turn (`kind`). Its `items` are the occurrences that were merged into it. `why` is a code
// for the reason of a wait, `is_stalled` means that the wait needs an operator, and `is_mention`
// marks a dead letter that only mentions the document in its text.
#include <algorithm>
#include <array>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/integration/hub/trace/left_out.hpp"
#include "runtime/integration/hub/trace/trace_summary.hpp"

namespace mainstay::integration {

namespace {

using StepKind = TraceStep::Kind;
using StepState = TraceStep::State;

std::string wait_reason(const TraceStep& step) {
  static const std::map<std::string_view, std::string_view> reasons{
      {"behind_letter", "an earlier operation is a dead letter"},
      {"breaker_open", "the adapter's circuit breaker is open"},
      {"failing", "the adapter's calls fail"},
      {"no_node", "no node runs the adapter"},
      {"not_defined", "no node has a valid definition of the adapter"},
      {"overdue", "the adapter makes no progress"},
      {"paused", "the adapter is paused"},
      {"quarantined", "the adapter is quarantined"},
      {"retrying", "it is being retried"},
      {"verifying", "the adapter checks the external system after a restore or a take-over"}};
  const auto found = reasons.find(step.why);
  std::string reason{found == reasons.end() ? "it is queued" : found->second};
  if (step.kind == StepKind::sent && !step.detail.empty()) reason += " (" + step.detail + ")";
  return reason;
}

std::string counted_type(const TraceStep& step) {
  return step.items.size() == 1 ? step.type : fmt::format("{} × {}", step.items.size(), step.type);
}

std::string letter_sentence(const TraceStep& step) {
  const std::string what = fmt::format("{} {} {}", counted_type(step),
                                       step.direction == "in" ? "from" : "to", step.adapter);
  if (step.state == StepState::resolved) return what + " failed at first, and was resolved";
  if (step.state == StepState::discarded) return what + " was discarded: " + step.detail;
  if (step.state == StepState::pending) return what + " waits for its replay: " + wait_reason(step);
  return what + " is a dead letter: " + step.detail;
}

std::string operation_sentence(const TraceStep& step) {
  const std::string what = counted_type(step) + " to " + step.adapter;
  if (step.state == StepState::done) return "sent " + what;
  if (step.state == StepState::discarded) return what + " was discarded";
  if (step.state == StepState::left_out)
    return fmt::format("{} is not sent: {}", what, explain_leaving_out(step.why));
  if (step.state == StepState::unknown)
    return what + " may or may not have arrived: " + wait_reason(step);
  return what + " has not been sent yet: " + wait_reason(step);
}

std::string actor_sentence(const TraceStep& step) {
  const std::string what = counted_type(step), actor = step.actor_kind + "/" + step.actor;
  if (step.state == StepState::done) return fmt::format("actor {} handled {}", actor, what);
  if (step.state == StepState::failed)
    return fmt::format("{} is a dead letter of actor {}: {}", what, actor, step.detail);
  if (step.state == StepState::discarded)
    return fmt::format("{} to actor {} was discarded", what, actor);
  if (step.state == StepState::left_out)
    return fmt::format("{} reaches no actor of {}, because the follow rule's key field is empty",
                       what, step.actor_kind);
  if (step.state == StepState::kept)
    return fmt::format("actor {} handled {}, and {}. Its state shows whether it holds the document",
                       actor, what,
                       step.why == "expired" ? "this region has no record of that turn"
                                             : "has passed nothing on since");
  const std::string place = step.place == "mailbox" ? "in the mailbox of actor " + actor
                                                    : "at the follow rule of " + step.actor_kind;
  std::string sentence = what + " waits " + place;
  if (step.is_stalled) sentence += ". The service is " + step.why;
  return step.detail.empty() ? sentence : sentence + ": " + step.detail;
}

// Returns the reason of a verdict that `step` has caused: `code`, the step's details as parameters,
// and a sentence that describes the step.
cluster::CodedText verdict_about(const char* code, const TraceStep& step) {
  using json::Value;
  json::Object params{{"adapter", Value::string(step.adapter)}, {"type", Value::string(step.type)}};
  const bool is_actor = step.kind == StepKind::actor;
  if (is_actor) {
    params.emplace_back("actor_kind", Value::string(step.actor_kind));
    params.emplace_back("actor", Value::string(step.actor));
    params.emplace_back("place", Value::string(step.place));
  }
  if (step.kind == StepKind::dead_letter || (is_actor && step.state == StepState::failed)) {
    params.emplace_back("direction", Value::string(step.direction));
    params.emplace_back("letter", Value::string(step.items.front().name));
    params.emplace_back("reason", Value::string(step.detail));
  }
  if (!step.why.empty()) {
    params.emplace_back("why", Value::string(step.why));
    params.emplace_back("detail", Value::string(step.detail));
  }
  const char* lead = step.is_mention ? "a message that mentions the key has failed: " : "";
  return {code, std::move(params), lead + sentence_of(step)};
}

// Ranks a step. The step with the highest urgency determines the verdict. Open dead letters rank
// highest, in this order: one that has failed itself, one that only waits for an earlier dead
// letter, and one that merely mentions the document. Returns 0 for a step that does not delay the
// document.
int urgency_of(const TraceStep& step) {
  if (step.state == StepState::failed) {
    if (step.is_mention) return 4;
    return step.letter_class == to_string(LetterClass::behind) ? 5 : 6;
  }
  if (step.is_stalled) return 3;
  if (step.state == StepState::unknown) return 2;
  return step.state == StepState::pending ? 1 : 0;
}

// Returns the verdict for a step that delays the document: "blocked" if the step has failed or is
// stalled, and "in_progress" otherwise.
TraceVerdict verdict_of_open(const TraceStep& step) {
  if (step.kind == StepKind::actor && step.state == StepState::failed)
    return {"blocked", verdict_about("actor_dead_letter", step)};
  if (step.state == StepState::failed)
    return {"blocked",
            verdict_about(step.is_mention ? "mentioned_in_dead_letter" : "dead_letter", step)};
  const char* code = step.state == StepState::unknown ? "outcome_unknown" : "waiting";
  if (step.kind == StepKind::dead_letter && !step.is_stalled) code = "replaying";
  if (step.kind == StepKind::actor) code = "actor_waiting";
  return {step.is_stalled ? "blocked" : "in_progress", verdict_about(code, step)};
}

// Returns whether a later message or operation with the same adapter, type and ordering key
// succeeded.
bool is_superseded(const TraceStep& discarded, const std::vector<TraceStep>& steps) {
  StepKind kind = discarded.direction == "in" ? StepKind::received : StepKind::sent;
  if (discarded.kind == StepKind::actor) kind = StepKind::actor;
  const TraceStep::Item& lost = discarded.items.front();
  return std::any_of(steps.begin(), steps.end(), [&](const TraceStep& step) {
    const bool has_arrived = step.state == StepState::done || step.state == StepState::kept;
    return step.kind == kind && has_arrived && step.type == discarded.type &&
           step.actor_kind == discarded.actor_kind && step.adapter == discarded.adapter &&
           step.items.front().subject == lost.subject && step.items.front().time > lost.time;
  });
}

// Returns the verdict for a trace in which nothing is waiting: "discarded" if a step was discarded
// and not superseded, "unknown" if an actor may hold the document, and "done" otherwise.
TraceVerdict verdict_of_finished(const std::vector<TraceStep>& steps) {
  std::set<std::string> receivers;
  for (const TraceStep& step : steps) {
    if (step.state == StepState::discarded && !is_superseded(step, steps))
      return {"discarded",
              verdict_about(step.kind == StepKind::actor ? "actor_discarded" : "discarded", step)};
    if (step.kind == StepKind::sent && step.state == StepState::done && !step.is_about_lot)
      receivers.insert(step.adapter);
  }
  if (const auto kept = std::ranges::find(steps, StepState::kept, &TraceStep::state);
      kept != steps.end())
    return {"unknown", verdict_about("with_actor", *kept)};
  if (const auto left = std::ranges::find(steps, StepState::left_out, &TraceStep::state);
      left != steps.end() && receivers.empty())
    return {"done", verdict_about(left->kind == StepKind::actor ? "no_actor" : "left_out", *left)};
  if (receivers.empty())
    return {"done", {"stored", {}, "it is stored in Mainstay, and nothing waits to be sent"}};
  return {"done",
          {"delivered",
           {{"adapters", cluster::string_array({receivers.begin(), receivers.end()})}},
           fmt::format("it has been delivered to {}, and nothing is waiting",
                       fmt::join(receivers, ", "))}};
}

}  // namespace

std::string_view to_string(TraceStep::Kind kind) {
  constexpr std::array<std::string_view, 5> names{"received", "written", "dead_letter", "sent",
                                                  "actor"};
  return names.at(static_cast<std::size_t>(kind));
}

std::string_view to_string(TraceStep::State state) {
  constexpr std::array<std::string_view, 8> names{"done",      "pending",  "unknown",  "failed",
                                                  "discarded", "resolved", "left_out", "kept"};
  return names.at(static_cast<std::size_t>(state));
}

std::string sentence_of(const TraceStep& step) {
  if (step.kind == StepKind::dead_letter) return letter_sentence(step);
  if (step.kind == StepKind::sent) return operation_sentence(step);
  if (step.kind == StepKind::actor) return actor_sentence(step);
  if (step.kind == StepKind::written)
    return step.items.size() == 1 ? "one write to " + step.type
                                  : fmt::format("{} writes to {}", step.items.size(), step.type);
  return fmt::format("received {} from {}{}{}", counted_type(step), step.adapter,
                     step.detail.empty() ? "" : ": ", step.detail);
}

TraceVerdict judge_trace(const HubSnapshot& hub, const std::vector<TraceStep>& steps,
                         bool complete) {
  const auto worst = std::max_element(
      steps.begin(), steps.end(),
      [](const TraceStep& a, const TraceStep& b) { return urgency_of(a) < urgency_of(b); });
  if (worst != steps.end() && urgency_of(*worst) != 0) return verdict_of_open(*worst);
  if (!complete)
    return {"unknown",
            {"incomplete",
             {},
             "the trace, the dead-letter queue or an outbound queue is too large to be checked "
             "completely. Trace a more specific number, or try again when the queues are shorter"}};
  // A non-empty `kind` means that some node defines the adapter.
  for (const auto& [name, health] : hub.adapters)
    if (!health.kind.empty() && definition_named(hub.definitions, name) == nullptr)
      return {"unknown",
              {"definition_missing",
               {{"adapter", json::Value::string(name)}},
               "this node has no definition of adapter " + name +
                   ", so it cannot tell whether that adapter still has something to send"}};
  return verdict_of_finished(steps);
}

}  // namespace mainstay::integration
