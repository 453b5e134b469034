// CounterSeries (counter_series.hpp) turns one machine's counter readings into totals per
// production order. For example, the readings 90, 100, 0, 5 give the total 105. A counter does not
// say why it fell or jumped, so CounterSeries must guess between a reset, a correction and other
// causes. CounterDoubts reports the totals that depend on such a guess.
//
// An order with an unclear fall gets a notice, which is a report for an operator. If configuring
// the kind of counter would resolve the ambiguity, the machine also gets one dead letter. The kinds
// are "running" (the counter rises piece by piece) and "final" (each value is an order's complete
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
  // The irregular changes in this reading, such as resets and corrections.
  std::vector<CounterJump> jumps = {};
  // True if the setting `kind` says "running" or "final", so the kind need not be guessed.
  bool is_declared = false;
  // True if the mapping keeps the highest count, and so ignores downward corrections.
  bool loses_corrections = false;
  // True if the configured kind is "final".
  bool is_final = false;
  // True if the settings show that the counters were reset before this reading.
  bool is_reset = false;
  // True if readings before this one may be missing, and only they could have shown a reset.
  bool may_hide_reset = false;
};

class CounterDoubts {
 public:
  // Examines a reading and appends to `notices`. Returns the message for a dead letter, if one is
  // needed.
  std::optional<integration::RawMessage> judge(const CounterStep& step, const CounterSeries& series,
                                               std::vector<integration::Notice>& notices);

 private:
  // Reports decreases that have more than one meaning, and corrections that the mapping ignores.
  void judge_corrections(const CounterStep& step, std::vector<integration::Notice>& notices);
  // Reports pieces that the machine makes while it has no order.
  void judge_unassigned(const CounterStep& step, const CounterSeries& series,
                        std::vector<integration::Notice>& notices);
  // Returns true if the readings suggest that the machine sends final counts.
  bool may_be_final(const CounterStep& step, const CounterSeries& series);

  // The previous reading.
  std::optional<CounterStep> last_;
  // The name of the open notice about pieces made without an order, or "". The notice is withdrawn
  // if the next order gets these pieces.
  std::string unassigned_;
  // may_be_final() uses the next three flags to tell running counters from final counts.
  // `has_stepped_` is true if a counter has changed within the current order.
  bool has_stepped_ = false;
  // True once the counters have been seen to count piece by piece. It is never cleared.
  bool is_running_ = false;
  // True if a counter was not cleared when the current order began. Its value at that time was then
  // subtracted (withheld) from this order's total. That is wrong if the counts are final.
  bool is_withheld_ = false;
  // The sum of the readings before a downward correction that the mapping has ignored. The notice
  // about it is withdrawn when the sum reaches this value again.
  std::optional<Decimal> peak_;
};

}  // namespace mainstay::adapters::mqtt
