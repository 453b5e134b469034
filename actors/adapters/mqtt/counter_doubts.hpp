// Reports the totals of one machine that rest on a guess. Each doubtful order gets a notice. A
// machine whose kind of counter should be declared also gets one dead letter. Not saved. One
// thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/mqtt/counter_series.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/hub/status/notices.hpp"

namespace mainstay::adapters::mqtt {

// The type of a message that only becomes a dead letter. Its body is the reason.
inline constexpr std::string_view doubt_type = "counter_doubt";

// One reading of a machine, and what its series made of it.
struct CounterStep {
  std::string machine;
  std::string label;  // The machine and the order, as people know them.
  std::string order;  // As CounterSeries knows it.
  CounterReadings readings;
  std::vector<CounterJump> jumps = {};
  bool is_declared = false;        // The kind of counter is set.
  bool loses_corrections = false;  // The mapping keeps the highest count.
  bool is_final = false;
};

class CounterDoubts {
 public:
  // Adds to `notices`. Returns the message for a dead letter, if one is due.
  std::optional<integration::RawMessage> judge(const CounterStep& step, const CounterSeries& series,
                                               std::vector<integration::Notice>& notices);

 private:
  void judge_corrections(const CounterStep& step, std::vector<integration::Notice>& notices);
  void judge_unassigned(const CounterStep& step, const CounterSeries& series,
                        std::vector<integration::Notice>& notices);
  bool may_be_final(const CounterStep& step, const CounterSeries& series,
                    std::vector<integration::Notice>& notices);

  std::optional<CounterStep> last_;
  std::string unassigned_;    // Names the notice about pieces that the next order may still get.
  bool has_stepped_ = false;  // A counter has moved within the current order.
  bool is_running_ = false;   // The counters are known not to hold final counts.
  bool is_withheld_ = false;  // The current order's first count was taken for the previous order's.
  std::optional<Decimal> peak_;  // The sum of the readings before a correction that is reported.
};

}  // namespace mainstay::adapters::mqtt
