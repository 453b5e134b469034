// The trace of a document in a few steps, with a verdict on where it is and what blocks it. A
// message and the records that it wrote are one step, and so are an outbound operation and its
// acknowledgement. Steps of the same kind are folded into one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/cluster/coded_text.hpp"
#include "runtime/integration/hub/status/flow_picture.hpp"
#include "runtime/integration/hub/trace/story.hpp"

namespace mainstay::integration {

struct TraceStep {
  enum class Kind : std::uint8_t { received, written, dead_letter, sent };
  enum class State : std::uint8_t { done, pending, unknown, failed, discarded, resolved };
  struct Item {
    std::string time, name, subject;
    std::vector<std::pair<std::string, std::string>> records = {};  // collection and key
    std::optional<Millis> took = {};
    std::uint64_t attempts = 0;
  };

  Kind kind = Kind::received;
  State state = State::done;
  std::string adapter;
  std::string type;         // of a step without a message or operation: the collection
  std::vector<Item> items;  // in the order of time; at least one
  std::string why = {};     // it waits: an AdapterState, behind_letter, retrying or queued
  std::string detail = {};
  bool is_stalled = false;  // it waits for something that does not pass by itself

  // Of a dead letter.
  std::string direction = {}, group = {}, letter_class = {};
  bool is_mention = false;  // only its text connects it with the document
  std::vector<std::string> not_sent_to = {};
};
std::string_view to_string(TraceStep::Kind kind);
std::string_view to_string(TraceStep::State state);
std::string sentence_of(const TraceStep& step);

struct TraceVerdict {
  std::string status;  // blocked, in_progress, discarded, unknown or done
  cluster::CodedText reason;
};

struct TraceSummary {
  std::vector<TraceStep> steps;  // in the order of time; none if nothing is known under the key
  bool complete = true;
  TraceVerdict verdict;
};

TraceSummary summarize_trace(const HubSnapshot& hub, const MaySee& may_see, const std::string& key);

// For summarize_trace(). Expects the steps before they are folded.
TraceVerdict judge_trace(const HubSnapshot& hub, const std::vector<TraceStep>& steps,
                         bool complete);

}  // namespace mainstay::integration
