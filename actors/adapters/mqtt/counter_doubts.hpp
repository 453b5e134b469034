// A machine's production counter does not say why it fell or jumped, so CounterSeries must guess
// between a reset, a correction and other causes. This class reports the totals that depend on such
// a guess.
//
// Each affected order gets a notice, which is a report for an operator. If configuring the kind of
// counter would resolve the ambiguity, the machine also gets one dead letter. The kinds are
// "running" (the counter rises piece by piece) and "final" (each value is an order's complete
// count). The state is not saved, and the class is not thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/mqtt/counter_series.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/hub/status/notices.hpp"

namespace mainstay::adapters::mqtt {

// The type of a message whose only purpose is to become a dead letter. Its body is the reason.
inline constexpr std::string_view doubt_type = "counter_doubt";

// One reading of a machine's counters, with the interpretation by its CounterSeries.
struct CounterStep {
  std::string machine;
  std::string label;  // The machine and the order, in human-readable form.
  std::string order;  // The order's identifier in CounterSeries.
  CounterReadings readings;
  std::vector<CounterJump> jumps = {};
  bool is_declared = false;  // The kind of counter is configured instead of detected.
  // The mapping keeps the highest count, so it ignores downward corrections.
  bool loses_corrections = false;
  // The counters are configured to hold the final count of each order.
  bool is_final = false;
};

class CounterDoubts {
 public:
  // Examines a reading and appends to `notices`. Returns the message for a dead letter, if one is
  // needed.
  std::optional<integration::RawMessage> judge(const CounterStep& step, const CounterSeries& series,
                                               std::vector<integration::Notice>& notices);

 private:
  // Reports decreases that may have been misread, and corrections that the mapping ignores.
  void judge_corrections(const CounterStep& step, std::vector<integration::Notice>& notices);
  // Reports pieces that the machine makes while it has no order.
  void judge_unassigned(const CounterStep& step, const CounterSeries& series,
                        std::vector<integration::Notice>& notices);
  // Returns true if the readings suggest that the machine sends final counts.
  bool may_be_final(const CounterStep& step, const CounterSeries& series,
                    std::vector<integration::Notice>& notices);

  // The previous reading.
  std::optional<CounterStep> last_;
  // The name of the open notice about pieces made without an order, or "". The notice is withdrawn
  // if the next order gets these pieces.
  std::string unassigned_;
  bool has_stepped_ = false;  // A counter has changed within the current order.
  // The counters are known to count piece by piece instead of holding final counts.
  bool is_running_ = false;
  // The counter was not cleared when the current order began, so its value at that time was
  // subtracted as belonging to the previous order.
  bool is_withheld_ = false;
  // The sum of the readings before a downward correction that the mapping has ignored. The notice
  // about it is withdrawn when the sum reaches this value again.
  std::optional<Decimal> peak_;
};

}  // namespace mainstay::adapters::mqtt
