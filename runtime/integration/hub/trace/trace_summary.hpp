// Condenses the trace of a document into a few steps, with a verdict on where the document is and
// what blocks it. A message and the records that it wrote form one step, as do an outbound
// operation and its acknowledgement. Steps of the same kind are merged.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/cluster/coded_text.hpp"
#include "runtime/integration/hub/status/flow_picture.hpp"
#include "runtime/integration/hub/trace/trace.hpp"

namespace mainstay::integration {

struct TraceStep {
  enum class Kind : std::uint8_t { received, written, dead_letter, sent, actor };
  enum class State : std::uint8_t {
    done,
    pending,
    unknown,
    failed,
    discarded,
    resolved,
    left_out,  // An export or a follow rule does not select the record.
    kept,      // An actor has handled the record, and may hold it back.
  };
  struct Item {
    std::string time, name, subject;
    std::vector<std::pair<std::string, std::string>> records = {};  // Pairs of collection and key.
    std::optional<Millis> took = {};
    std::uint64_t attempts = 0;
  };

  Kind kind = Kind::received;
  State state = State::done;
  std::string adapter;
  std::string type;         // The type of the message or operation, or otherwise the collection.
  std::vector<Item> items;  // In time order, and never empty.
  // Why the step is waiting: the name of an AdapterState, "behind_letter", "retrying" or "queued".
  // For an actor it is ActorWait::why, and for `left_out` the result of rule_leaving_out().
  std::string why = {};
  std::string detail = {};
  bool is_stalled = false;  // Whether the wait will not end without intervention.

  // These fields are set only for a dead letter.
  std::string direction = {}, group = {}, letter_class = {};
  // Whether the dead letter is in the trace only because its text mentions the document.
  bool is_mention = false;
  // The adapters whose external systems lack the document because of this dead letter.
  std::vector<std::string> not_sent_to = {};

  // These fields are set only for an actor. A pending step waits in the `place` "follow_rule" or
  // "mailbox".
  std::string actor_kind = {}, actor = {}, place = {};
  // Whether an operation concerns only the production order of a lot that the document uses.
  bool is_about_lot = false;
};
std::string_view to_string(TraceStep::Kind kind);
std::string_view to_string(TraceStep::State state);
std::string sentence_of(const TraceStep& step);

struct TraceVerdict {
  std::string status;  // One of "blocked", "in_progress", "discarded", "unknown" and "done".
  cluster::CodedText reason;
};

struct TraceSummary {
  std::vector<TraceStep> steps;  // In time order. Empty if nothing is known about the key.
  bool complete = true;
  TraceVerdict verdict;
};

TraceSummary summarize_trace(const HubSnapshot& hub, const MaySee& may_see, const std::string& key);

// Returns the steps of the durable actors that follow the records of `parts`. The records that
// these actors have written in response are added to `parts`.
std::vector<TraceStep> trace_actors(const HubSnapshot& hub, const MaySee& may_see,
                                    TraceParts& parts);

// Computes the verdict for summarize_trace(). It takes the steps before they are merged.
TraceVerdict judge_trace(const HubSnapshot& hub, const std::vector<TraceStep>& steps,
                         bool complete);

}  // namespace mainstay::integration
