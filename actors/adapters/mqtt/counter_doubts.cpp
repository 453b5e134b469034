// judge() receives each reading after CounterSeries has interpreted it. A CounterJump is an
// irregular change with that interpretation, such as a reset or a correction. The notices have
// these kinds:
//
//   counter_fell       A counter fell, and the adapter assumed a reset or may have missed one.
//   counter_corrected  The mapping has ignored a downward correction.
//   uncounted          Pieces were made while the order was `no_order`.
//
// A Notice is {kind, subject, text}, and a Notice without a text withdraws the earlier one.
#include "actors/adapters/mqtt/counter_doubts.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace mainstay::adapters::mqtt {

namespace {

using integration::Notice;

// Counts below this value cause no dead letter. A small counter can be reset and reach its earlier
// value again between two readings, so such a pattern is not suspicious.
constexpr Decimal letter_count_min{20, 0};

Decimal sum_of_readings(const CounterReadings& readings) {
  Decimal sum;
  for (const auto& [counter, reading] : readings) sum = sum.plus(reading.value).value_or(sum);
  return sum;
}

// Returns the text of the notice `counter_fell` if the adapter has assumed a reset, or may have
// missed one. Otherwise returns "". A reset is no assumption if the machine has announced it, or if
// the counter has read 0 and then stayed below its earlier value.
std::string text_of_fall(const CounterJump& jump, const CounterStep& step) {
  const std::string from = jump.from.to_string(), to = jump.to.to_string();
  if (step.is_final) return "";
  if (jump.kind == CounterJump::Kind::doubtful)
    return fmt::format(
        "the counter '{}' fell from {} to 0 and rose to {}, which the adapter took for a reset. If "
        "the gateway only had no value, the total is too high",
        jump.counter, from, to);
  if (jump.kind == CounterJump::Kind::correction && step.may_hide_reset)
    return fmt::format(
        "the counter '{}' fell from {} to {}, which the adapter took for a correction. If it was a "
        "reset, the total is too low",
        jump.counter, from, to);
  const bool was_cleared =
      step.is_reset || jump.to.is_zero() || step.readings.at(jump.counter).follows_zero;
  if (jump.kind != CounterJump::Kind::reset || was_cleared) return "";
  return fmt::format(
      "the counter '{}' fell from {} to {}, which the adapter took for a reset, so the total "
      "includes both counts. Check the total",
      jump.counter, from, to);
}

// Returns the message that becomes the machine's dead letter. Its ID and version are fixed, so the
// hub drops further messages for this machine as duplicates.
integration::RawMessage doubt_message(const CounterStep& step) {
  integration::RawMessage message{
      step.machine + "/kind",
      "1",
      std::string{doubt_type},
      "",
      "text/plain",
      fmt::format("the total of {} may be wrong, because the machine's counter values are "
                  "ambiguous. Check the totals of its orders, set 'kind' in "
                  "[[settings.counters]], and discard this dead letter",
                  step.label)};
  integration::set_version_covers_content(message);
  return message;
}

}  // namespace

void CounterDoubts::judge_corrections(const CounterStep& step, std::vector<Notice>& notices) {
  const Decimal sum = sum_of_readings(step.readings);
  if (last_ && last_->order != step.order) peak_.reset();
  if (peak_ && sum >= *peak_) {
    notices.push_back({"counter_corrected", step.label});
    peak_.reset();
  }
  Decimal fall;
  for (const CounterJump& jump : step.jumps) {
    if (std::string text = text_of_fall(jump, step); !text.empty())
      notices.push_back({"counter_fell", step.label, std::move(text)});
    if (jump.kind == CounterJump::Kind::correction)
      fall = jump.from.plus(jump.to.negated()).value_or(fall);
  }
  const Decimal before = last_ ? sum_of_readings(last_->readings) : sum.plus(fall).value_or(sum);
  if (fall.is_zero() || !step.loses_corrections || before <= sum) return;
  peak_ = std::max(before, peak_.value_or(before));
  notices.push_back({"counter_corrected", step.label,
                     "the machine has lowered its count, but the mapping keeps the highest one. "
                     "Map 'cumulative' and 'extension.corrected' as the example does"});
}

// Raises a notice when the machine makes pieces while it has no order. The notice is withdrawn when
// the next order starts and gets these pieces. It remains if the counter is cleared first.
void CounterDoubts::judge_unassigned(const CounterStep& step, const CounterSeries& series,
                                     std::vector<Notice>& notices) {
  if (!last_ || last_->order != no_order) return;
  const Decimal sum = sum_of_readings(step.readings), before = sum_of_readings(last_->readings);
  if (sum < before) {
    unassigned_.clear();
  } else if (step.order != no_order) {
    if (!unassigned_.empty()) notices.push_back({"uncounted", std::exchange(unassigned_, "")});
  } else if (sum > before && unassigned_.empty()) {
    unassigned_ = fmt::format("{} (time_ms {})", step.machine, series.time);
    notices.push_back({"uncounted", unassigned_,
                       "the machine has made pieces without an order, so they count for none"});
  }
}

// Returns true if the machine may be sending final counts. If the counter is not cleared at a
// change of order, the series subtracts the old value ("inherits" it). For example, order A ends at
// 100, and order B starts with the reading 104. A running counter has then made 4 pieces for B, as
// the series assumes. With final counts, B has 104 pieces.
//
// The suspicion ends once the counter is seen to count within an order, which sets `is_running_`
// for good. `has_stepped_` and `is_withheld_` describe the current order, and are set again at each
// change of order.
bool CounterDoubts::may_be_final(const CounterStep& step, const CounterSeries& series) {
  if (!last_ || is_running_) return false;
  const bool has_moved = sum_of_readings(step.readings) != sum_of_readings(last_->readings);
  if (step.order == last_->order) {
    const bool is_cleared = std::ranges::none_of(
        step.readings, [&series](const auto& one) { return series.is_uncleared(one.first); });
    // A machine that reports only final counts may announce the next order first, and send its
    // count in a separate message. One change within an order therefore does not prove that the
    // counter counts piece by piece. The proof is a second change, or a change after which the
    // previous order's count is no longer subtracted.
    is_running_ = has_moved && ((is_withheld_ && is_cleared) || std::exchange(has_stepped_, true));
    return false;
  }
  const bool inherits = std::ranges::any_of(
      step.readings, [&series](const auto& one) { return series.is_uncleared(one.first); });
  const bool was_withheld = std::exchange(is_withheld_, inherits && step.order != no_order);
  const bool had_stepped = std::exchange(has_stepped_, false);
  // The machine may be sending each order's final count if a large count changed together with the
  // order, and did not change during the previous order.
  return has_moved && !had_stepped && (was_withheld || is_withheld_) &&
         sum_of_readings(step.readings) >= letter_count_min;
}

std::optional<integration::RawMessage> CounterDoubts::judge(const CounterStep& step,
                                                            const CounterSeries& series,
                                                            std::vector<Notice>& notices) {
  bool needs_kind = !step.is_declared && may_be_final(step, series);
  // `peak_` is the sum of the readings before a downward correction that the mapping has ignored.
  // It is lost in a failover, so the first reading replaces it with an upper bound: the current sum
  // plus all downward corrections. corrected() holds twice their total, so it is multiplied by 0.5.
  if (!last_ && step.loses_corrections && !series.corrected().is_zero()) {
    const Decimal falls = series.corrected().times(Decimal{5, 1}).value_or(series.corrected());
    if (const auto peak = sum_of_readings(step.readings).plus(falls)) peak_ = *peak;
  }
  judge_unassigned(step, series, notices);
  if (step.order != no_order) judge_corrections(step, notices);
  for (const CounterJump& jump : step.jumps)
    if (jump.kind == CounterJump::Kind::doubtful && !step.is_declared &&
        jump.from >= letter_count_min)
      needs_kind = true;
  last_ = step;
  return needs_kind ? std::optional{doubt_message(step)} : std::nullopt;
}

}  // namespace mainstay::adapters::mqtt
