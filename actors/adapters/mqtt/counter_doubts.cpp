// judge() receives each reading after CounterSeries has interpreted it. A CounterJump is an
// irregular change with that interpretation, such as a reset or a correction. The notices have
// these kinds:
//
//   counter_fell       A decrease may be either a reset or a correction.
//   counter_overflow   A supposed reset may be an overflow.
//   counter_returned   A counter returned from 0, which may be a reset or a missing value.
//   counter_corrected  The mapping has ignored a downward correction.
//   counter_inherited  The previous order's count was subtracted, perhaps wrongly.
//   uncounted          Pieces were made while the order was `no_order`.
//
// A Notice is {kind, subject, text}, and a Notice without a text withdraws the earlier one.
// Decimal{9, 1} means 9 with one decimal place, which is 0.9.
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
// If a counter falls below this fraction (90%) of its previous value and the fall is treated as a
// correction, a notice warns that it may have been a reset.
constexpr Decimal correction_share_min{9, 1};

Decimal sum_of_readings(const CounterReadings& readings) {
  Decimal sum;
  for (const auto& [counter, reading] : readings) sum = sum.plus(reading.value).value_or(sum);
  return sum;
}

// Returns true if a supposed reset may be an overflow instead. That is the case if an 8-bit or
// 16-bit counter fell from the top eighth of its range.
bool may_be_overflow(const CounterJump& jump, DataType type) {
  return jump.kind == CounterJump::Kind::reset &&
         ((type == DataType::uint8 && jump.from >= Decimal{0xE0, 0}) ||
          (type == DataType::uint16 && jump.from >= Decimal{0xE000, 0}));
}

// Returns true if a fall that was taken for a reset may be a downward correction instead. That is
// the case if the counter did not read 0 in between, and another counter with a higher value kept
// counting.
bool may_be_correction(const CounterJump& jump, const CounterStep& step) {
  return jump.kind == CounterJump::Kind::reset && step.jumps.size() == 1 && !jump.to.is_zero() &&
         !step.readings.at(jump.counter).follows_zero &&
         std::ranges::any_of(step.readings, [&jump](const auto& one) {
           return one.second.value > jump.from && !one.second.follows_zero;
         });
}

// Handles a sequence such as 100, 0, 105 on the highest counter. With kind = "running", the 0 is
// treated as a missing value. This returns a notice for that case, because the machine may instead
// have been reset and have produced 105 more pieces.
std::optional<Notice> notice_of_bridged_zero(const CounterStep& last, const CounterStep& step,
                                             const CounterSeries& series) {
  if (step.is_final || step.order != last.order || step.order == no_order) return std::nullopt;
  const auto before =
      std::ranges::max_element(last.readings, {}, [](const auto& one) { return one.second.value; });
  if (before == last.readings.end() || before->second.value <= Decimal{}) return std::nullopt;
  const auto now = step.readings.find(before->first);
  if (now == step.readings.end() || !now->second.follows_zero || series.is_bridged(now->first) ||
      now->second.value < before->second.value)
    return std::nullopt;
  return Notice{
      "counter_returned", step.label,
      fmt::format("the counter '{}' went from {} to 0 and then to {}, which the adapter "
                  "took for a missing value. If it was reset, the total is too low",
                  now->first, before->second.value.to_string(), now->second.value.to_string())};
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
                  "ambiguous. Check the orders that `mainstay flow notices` lists, set 'kind' in "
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
    if (may_be_correction(jump, step))
      notices.push_back({"counter_fell", step.label,
                         fmt::format("the counter '{}' fell from {} to {}, which the adapter took "
                                     "for a reset. If it was a correction, the total is too high",
                                     jump.counter, jump.from.to_string(), jump.to.to_string())});
    if (jump.kind != CounterJump::Kind::correction) continue;
    fall = jump.from.plus(jump.to.negated()).value_or(fall);
    if (!step.is_final && jump.from >= letter_count_min &&
        jump.to < jump.from.times(correction_share_min).value_or(jump.from))
      notices.push_back({"counter_fell", step.label,
                         fmt::format("the counter '{}' fell from {} to {}, which the adapter took "
                                     "for a correction. If it was a reset, the total is too low",
                                     jump.counter, jump.from.to_string(), jump.to.to_string())});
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
bool CounterDoubts::may_be_final(const CounterStep& step, const CounterSeries& series,
                                 std::vector<Notice>& notices) {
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
    if (is_running_ && is_withheld_) notices.push_back({"counter_inherited", step.label});
    return false;
  }
  const bool inherits = std::ranges::any_of(
      step.readings, [&series](const auto& one) { return series.is_uncleared(one.first); });
  const bool was_withheld = std::exchange(is_withheld_, inherits && step.order != no_order);
  const bool had_stepped = std::exchange(has_stepped_, false);
  if (is_withheld_)
    notices.push_back({"counter_inherited", step.label,
                       "the adapter has subtracted the previous order's count. If the machine "
                       "sends final counts, the total is too low"});
  // The machine may be sending each order's final count if a large count changed together with the
  // order, and did not change during the previous order.
  return has_moved && !had_stepped && (was_withheld || is_withheld_) &&
         sum_of_readings(step.readings) >= letter_count_min;
}

std::optional<integration::RawMessage> CounterDoubts::judge(const CounterStep& step,
                                                            const CounterSeries& series,
                                                            std::vector<Notice>& notices) {
  bool needs_kind = !step.is_declared && may_be_final(step, series, notices);
  // `peak_` is the sum of the readings before a downward correction that the mapping has ignored.
  // It is lost in a failover, so the first reading replaces it with an upper bound: the current sum
  // plus all downward corrections. corrected() holds twice their total, so it is multiplied by 0.5.
  if (!last_ && step.loses_corrections && !series.corrected().is_zero()) {
    const Decimal falls = series.corrected().times(Decimal{5, 1}).value_or(series.corrected());
    if (const auto peak = sum_of_readings(step.readings).plus(falls)) peak_ = *peak;
  }
  judge_unassigned(step, series, notices);
  if (step.order != no_order) judge_corrections(step, notices);
  for (const CounterJump& jump : step.jumps) {
    if (may_be_overflow(jump, step.readings.at(jump.counter).type))
      notices.push_back({"counter_overflow", step.label,
                         fmt::format("the counter '{}' fell from {} to {}, which the adapter took "
                                     "for a reset. If it overflowed, the total is too low",
                                     jump.counter, jump.from.to_string(), jump.to.to_string())});
    if (jump.kind != CounterJump::Kind::doubtful) continue;
    needs_kind = needs_kind || (!step.is_declared && jump.from >= letter_count_min);
    notices.push_back(
        {"counter_returned", step.label,
         fmt::format("the counter '{}' went from {} to 0 and then to {}, which the adapter took "
                     "for a reset. If the gateway only had no value, the total is too high",
                     jump.counter, jump.from.to_string(), jump.to.to_string())});
  }
  if (auto notice = last_ ? notice_of_bridged_zero(*last_, step, series) : std::nullopt)
    notices.push_back(*std::move(notice));
  last_ = step;
  return needs_kind ? std::optional{doubt_message(step)} : std::nullopt;
}

}  // namespace mainstay::adapters::mqtt
