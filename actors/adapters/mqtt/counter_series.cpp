// A machine's counter does not say why it fell or jumped, so this file infers the cause. advance()
// calls enter() if the context has changed, and then step() for each counter. A Count goes through
// these states, with total = value + offset:
//
//   Event                    value  offset  total  Other fields
//   order A is running       100    0       100
//   the counter reads 0      0      100     100    before_zero = 100 (taken for a reset)
//   it reads 102             102    0       102    (the 0 was a dropout, so the reset is undone)
//   order B, still 102       102    -102    0      inherited = 102, carried
//   it reads 105             105    -102    3      inherited = 102 (the machine never cleared it)
//
// If the last reading were 0 instead, the 102 would only have been stale, and B would start with
// the offset 0. `earlier_` keeps the counts of order A, so that its total continues if A returns.
#include "actors/adapters/mqtt/counter_series.hpp"

#include <algorithm>
#include <charconv>

#include "runtime/base/json_members.hpp"

namespace mainstay::adapters::mqtt {

namespace {

constexpr std::size_t earlier_contexts_max = 4;
// If a counter returns from 0 to at most 5% above its earlier value, the 0 was a dropout and not a
// reset. The rule does not apply below 20, because a small counter can reach its old value again in
// one step. Decimal{105, 2} means 105 with two decimal places, or 1.05.
constexpr Decimal dropout_value_min{20, 0};
constexpr Decimal dropout_rise_max{105, 2};

// The sum cannot overflow, because readings have far fewer digits than a Decimal (see
// counters.cpp).
Decimal decimal_sum(const Decimal& a, const Decimal& b) {
  return a.plus(b).value_or(a);
}

bool is_half_or_less(const Decimal& value, const Decimal& of) {
  return decimal_sum(value, value) <= of;
}

// Returns true if `before` is at least 20, and `value` is between 100% and 105% of it.
bool is_just_above(const Decimal& value, const Decimal& before) {
  return before >= dropout_value_min && value >= before &&
         value <= before.times(dropout_rise_max).value_or(before);
}

unsigned bits_of(DataType type) {
  if (type == DataType::int8 || type == DataType::uint8) return 8;
  if (type == DataType::int16 || type == DataType::uint16) return 16;
  return type == DataType::int32 || type == DataType::uint32 ? 32 : 0;
}

// Detects a wrap-around, such as 65530 to 4 in a 16-bit counter, and returns the size of the data
// type's range. A reset from a high value looks the same, so the implied increase must be small
// (256 for 16 bits). If the value turns negative, up to a quarter of the range is accepted.
std::optional<Decimal> wrapped_range(const Decimal& before, const CounterReading& reading) {
  const unsigned bits = bits_of(reading.type);
  if (bits == 0 || reading.value >= before) return std::nullopt;
  const Decimal range{Decimal::Units{1} << bits, 0};
  const Decimal step = decimal_sum(decimal_sum(reading.value, range), before.negated());
  // A counter that turns negative has probably wrapped. The exception is exactly the type's minimum
  // (-range / 2), which some gateways send when they have no reading.
  const bool changes_sign =
      reading.value.is_negative() && decimal_sum(reading.value, reading.value) != range.negated();
  const Decimal step_max{Decimal::Units{1} << (changes_sign ? bits - 2 : bits / 2), 0};
  return step > Decimal{} && step <= step_max ? std::optional{range} : std::nullopt;
}

std::uint64_t unsigned_in(std::string_view text) {
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

std::uint64_t unsigned_at(const json::Value& object, std::string_view name) {
  const json::Value* value = object.find(name);
  return value != nullptr && value->is(json::Type::number) ? unsigned_in(value->text()) : 0;
}

// Parses a session in the form "<bdSeq>@<birth time>".
std::optional<Session> session_at(const json::Value& object, std::string_view name) {
  const std::string text = json::text_of(object, name);
  const std::size_t at = text.find('@');
  if (at == std::string::npos) return std::nullopt;
  return Session{unsigned_in(text), unsigned_in(std::string_view{text}.substr(at + 1)), false};
}

}  // namespace

CounterSeries::CounterSeries(Session session, std::string context, const CounterReadings& readings)
    : connection{session}, session_{session}, context_{std::move(context)} {
  for (const auto& [counter, reading] : readings) counts_[counter].value = reading.value;
}

CounterSeries CounterSeries::next_session(Session session, std::string context,
                                          const CounterReadings& readings) const {
  // A gateway that sends no timestamps can reconnect with the same bdSeq and birth time. Totals are
  // kept per session, so the birth time is raised by 1 to keep the two totals apart.
  if (session == session_ && has_counted()) ++session.birth;
  CounterSeries next{session, std::move(context), readings};
  next.previous_session_ = session_;
  return next;
}

// A counter may read 0 only because its gateway is starting. To recognize its return, this saves in
// `before_zero` its last nonzero value from `before`, the previous session's series. If the gateway
// does not report the same context yet, the values wait in `earlier_` until it does.
void CounterSeries::expect_return_to(const CounterSeries& before) {
  Counts waiting;
  for (const auto& [counter, count] : counts_) {
    const auto then = before.counts_.find(counter);
    if (then == before.counts_.end() || !count.value.is_zero()) continue;
    const Decimal& last =
        then->second.value.is_zero() ? then->second.before_zero : then->second.value;
    if (!last.is_zero()) waiting[counter].before_zero = last;
  }
  if (before.context_ == context_) {
    for (const auto& [counter, count] : waiting) counts_[counter] = count;
  } else if (!waiting.empty()) {
    earlier_.emplace_back(before.context_, std::move(waiting));
  }
}

Session CounterSeries::session_during(const Session& then) const {
  if (then.birth >= session_.birth || then == connection) return session_;
  return previous_session_ && then.birth >= previous_session_->birth ? *previous_session_ : then;
}

std::vector<CounterJump> CounterSeries::resets_to(const CounterReadings& readings) const {
  std::vector<CounterJump> jumps;
  for (const auto& [counter, reading] : readings) {
    const auto count = counts_.find(counter);
    if (count != counts_.end() && reading.value < count->second.value &&
        !wrapped_range(count->second.value, reading))
      jumps.push_back({CounterJump::Kind::reset, counter, count->second.value, reading.value});
  }
  return jumps;
}

bool CounterSeries::rises(const CounterReadings& readings) const {
  return std::any_of(readings.begin(), readings.end(), [this](const auto& one) {
    const auto count = counts_.find(one.first);
    return count != counts_.end() && one.second.value > count->second.value;
  });
}

CounterSeries::Counts::const_iterator CounterSeries::highest_count() const {
  return std::max_element(counts_.begin(), counts_.end(), [](const auto& a, const auto& b) {
    return a.second.value < b.second.value;
  });
}

bool CounterSeries::keeps_highest(const CounterReadings& readings) const {
  const auto highest = highest_count();
  if (highest == counts_.end() || highest->second.value < dropout_value_min) return false;
  const auto reading = readings.find(highest->first);
  return reading != readings.end() && !falls({*reading});
}

bool CounterSeries::has_counted() const {
  return !earlier_.empty() || std::any_of(counts_.begin(), counts_.end(), [](const auto& one) {
    return !one.second.value.is_zero() || !one.second.offset.is_zero() ||
           one.second.before_zero >= dropout_value_min;
  });
}

bool CounterSeries::exceeds_readings() const {
  const auto exceed = [](const Counts& counts) {
    return std::any_of(counts.begin(), counts.end(),
                       [](const auto& one) { return one.second.offset > Decimal{}; });
  };
  return exceed(counts_) || std::any_of(earlier_.begin(), earlier_.end(),
                                        [&exceed](const auto& one) { return exceed(one.second); });
}

Decimal CounterSeries::offset(const std::string& counter) const {
  const auto count = counts_.find(counter);
  return count == counts_.end() ? Decimal{} : count->second.offset;
}

bool CounterSeries::is_uncleared(const std::string& counter) const {
  const auto count = counts_.find(counter);
  return count != counts_.end() && !count->second.inherited.is_zero();
}

bool CounterSeries::was_never_cleared() const {
  return std::any_of(counts_.begin(), counts_.end(), [](const auto& one) {
    return one.second.inherited >= dropout_value_min && !one.second.carried;
  });
}

std::string CounterSeries::order_in(const std::string& context) const {
  const auto order = orders_.find(context);
  return order == orders_.end() ? "" : order->second;
}

void CounterSeries::set_order(const std::string& order) {
  if (order.empty())
    orders_.erase(context_);
  else
    orders_[context_] = order;
}

// Returns the count that the machine had when it last left the current order, or nullptr.
const CounterSeries::Count* CounterSeries::earlier_count(const std::string& counter) const {
  const std::string order = order_in(context_);
  const Count* last = nullptr;
  for (const auto& [context, counts] : earlier_) {
    const bool is_same = context == context_ || (!order.empty() && order_in(context) == order);
    if (const auto then = counts.find(counter); is_same && then != counts.end())
      last = &then->second;
  }
  return last;
}

// Returns the offset that continues the current order's earlier total, or 0 if the order has not
// run before. Suppose that the machine left the order at 80. If it returns with 80, it has restored
// the counter, and the offset is unchanged. If it returns with 3, it has restarted the counter, and
// the offset grows by 80.
Decimal CounterSeries::resumed_offset(const std::string& counter,
                                      const CounterReading& reading) const {
  const Decimal& value = reading.value;
  const Count* then = earlier_count(counter);
  if (then == nullptr) return {};
  const bool restarts =
      value < then->value &&
      (reading.follows_zero || is_half_or_less(value, then->value) || value < then->inherited);
  return restarts ? decimal_sum(then->offset, then->value) : then->offset;
}

// At a change of order, the counter may still include the previous order's pieces. This sets a
// negative offset that removes them from the total. Pieces made without an order (`had_order` is
// false) are not removed, so they count for the next order. Returns false, and sets no offset, if
// there is nothing to remove.
bool CounterSeries::inherit(const std::string& counter, const CounterReading& reading,
                            bool had_order) {
  Count& count = counts_[counter];
  const Decimal inherited = had_order ? count.value : count.inherited;
  if (reading.is_own || has_final_counts_ || inherited <= Decimal{} || reading.value < count.value)
    return false;
  const Count* then = earlier_count(counter);
  const Decimal total = then == nullptr ? Decimal{} : decimal_sum(then->value, then->offset);
  // The machine may have restored the value that the counter had when this order last ran.
  const bool is_restored = then != nullptr && then->value == reading.value;
  if (is_restored && reading.value != inherited) return false;
  count = {reading.value, decimal_sum(total, inherited.negated()), {}, true, inherited};
  return true;
}

// Call this at a counter's first change after it kept ("inherited") the previous order's value.
// Returns true if that value was merely a stale reading. That is the case if the counter is
// cleared, returns to this order's earlier count, more than doubles, or falls by more than a small
// correction.
bool CounterSeries::ends_inheritance(const std::string& counter,
                                     const CounterReading& reading) const {
  const Decimal& before = counts_.at(counter).value;
  const Count* then = earlier_count(counter);
  if (reading.value.is_zero() || (then != nullptr && then->value == reading.value)) return true;
  if (reading.value > before) return reading.value > decimal_sum(before, before);
  return !wrapped_range(before, reading) && !is_just_above(before, reading.value);
}

// Drops one earlier context, preferably one whose order has another context. Otherwise, state
// changes within one order could evict all other orders.
void CounterSeries::forget_oldest_context() {
  auto oldest =
      std::adjacent_find(earlier_.begin(), earlier_.end(), [this](const auto& a, const auto& b) {
        return orders_.contains(a.first) && order_in(a.first) == order_in(b.first);
      });
  if (oldest == earlier_.end()) oldest = earlier_.begin();
  // If the machine returns to the forgotten context, its totals could repeat earlier ones, and the
  // hub would drop them as duplicates. Raising `returns_` prevents that, because it is part of the
  // message version.
  ++returns_;
  if (oldest->first != context_) orders_.erase(oldest->first);
  earlier_.erase(oldest);
}

// Saves the current counts in `earlier_` and switches to another context. Each counter then falls
// under the first case that applies:
//   1. The order is the same, so the count continues.
//   2. The counter was not cleared for the next order, so inherit() subtracts its old value.
//   3. The counter starts the order afresh, or resumes the order's earlier total.
void CounterSeries::enter(const std::string& context, const CounterReadings& readings,
                          const std::string& order) {
  const std::string previous = order_in(context_);
  const bool knows_orders = !previous.empty() && !order.empty();
  const bool counts_on = was_never_cleared();
  std::erase_if(earlier_, [this](const auto& one) { return one.first == context_; });
  earlier_.emplace_back(context_, counts_);
  context_ = context;
  set_order(order);
  if (std::any_of(earlier_.begin(), earlier_.end(),
                  [this](const auto& one) { return one.first == context_; }))
    ++returns_;
  for (const auto& [counter, reading] : readings) {
    // Within the same order, the count simply continues.
    if (knows_orders && order == previous && (order != no_order || is_uncleared(counter))) continue;
    Count& count = counts_[counter];
    const bool continues =
        counts_on || reading.value == count.value || is_just_above(reading.value, count.value);
    if (knows_orders && continues && inherit(counter, reading, previous != no_order)) {
      count.carried = !counts_on && reading.value == count.inherited;
      continue;
    }
    const bool carried = !reading.value.is_zero() && reading.value == count.value;
    count = {reading.value, resumed_offset(counter, reading), {}, carried};
    if (carried) continue;
    // If the counter had just dropped to 0 when the machine last left this order, its saved state
    // is restored. The next reading can then still show that the 0 was a missing value and not a
    // reset.
    if (const Count* then = earlier_count(counter); then != nullptr && !then->before_zero.is_zero())
      count = *then;
  }
  if (earlier_.size() > earlier_contexts_max) forget_oldest_context();
}

// Returns true if any counter has returned from 0 to about its earlier value. The 0 was then a
// missing value (a dropout) and not a reset, also for the other counters that return with it.
bool CounterSeries::ends_dropout(const CounterReadings& readings) const {
  return std::any_of(readings.begin(), readings.end(), [this](const auto& one) {
    const auto count = counts_.find(one.first);
    return count != counts_.end() && is_just_above(one.second.value, count->second.before_zero);
  });
}

// Applies one reading to its counter, and returns the irregular change, if any. `is_dropout` is the
// result of ends_dropout(). The cases are, in order:
//   1. An inherited value proves stale, so the offset is computed again without it.
//   2. The value rises. This is normal, unless it follows an inherited value or a reset to 0.
//   3. The value wraps, so the type's range is added to the offset.
//   4. The value falls for the first time since the context changed, which is a late reset.
//   5. The value falls as a correction (same offset) or a reset (the old value is added).
std::optional<CounterJump> CounterSeries::step(const std::string& counter,
                                               const CounterReading& reading, bool is_dropout) {
  using Kind = CounterJump::Kind;
  const Decimal& value = reading.value;
  Count& count = counts_.try_emplace(counter, Count{value, {}, {}, false}).first->second;
  if (value == count.value) return std::nullopt;
  has_final_counts_ = false;
  const bool is_inherited = !count.inherited.is_zero();
  if (is_inherited && count.carried && ends_inheritance(counter, reading)) {
    count = {value, resumed_offset(counter, reading), {}, false};
    return std::nullopt;
  }
  const Count before = std::exchange(count, Count{value, count.offset, {}, false, count.inherited});
  if (value > before.value) {
    if (is_inherited && before.carried)
      return CounterJump{Kind::uncleared, counter, before.value, value};
    if (before.before_zero <= Decimal{} || value < before.before_zero) return std::nullopt;
    if (!is_dropout) return CounterJump{Kind::doubtful, counter, before.before_zero, value};
    // Undoes the supposed reset.
    count.offset = decimal_sum(count.offset, before.before_zero.negated());
    return CounterJump{Kind::dropout, counter, before.before_zero, value};
  }
  if (const auto range = wrapped_range(before.value, reading)) {
    count.offset = decimal_sum(count.offset, *range);
    return CounterJump{Kind::wrap, counter, before.value, value};
  }
  if (before.carried &&
      !is_inherited) {  // The machine changed the order first, and this reading is the late reset.
    count.offset = resumed_offset(counter, reading);
    ++returns_;
    return std::nullopt;
  }
  const bool is_cleared =
      reading.follows_zero || (value < before.inherited && !is_just_above(before.value, value));
  // A fall to half or less is a reset. A smaller fall, or a negative value, is a correction.
  if (value.is_negative() || (!is_half_or_less(value, before.value) && !is_cleared))
    return correct(counter, before.value, value);
  count.offset = decimal_sum(count.offset, before.value);
  count.inherited = {};
  if (value.is_zero()) count.before_zero = before.value;
  return CounterJump{Kind::reset, counter, before.value, value};
}

std::vector<CounterJump> CounterSeries::advance(const std::string& context,
                                                const CounterReadings& readings,
                                                const std::string& order) {
  const bool is_new_order =
      context != context_ && !order.empty() && order != no_order && order != order_in(context_);
  const Counts before = is_new_order ? counts_ : Counts{};
  if (context != context_) enter(context, readings, order);
  const bool is_dropout = ends_dropout(readings);
  std::vector<CounterJump> jumps;
  // `before` holds the previous order's counts, and is empty if the order has not changed. If a new
  // order's first reading is already 20 or more and is not left over from the previous order, the
  // machine probably reports only the final count of each order.
  for (const auto& [counter, count] : before) {
    const auto reading = readings.find(counter);
    if (reading == readings.end() || reading->second.value == count.value) continue;
    const Decimal& value = reading->second.value;
    if (is_uncleared(counter))
      jumps.push_back({CounterJump::Kind::uncleared, counter, count.value, value});
    else if (!reading->second.is_own && value >= dropout_value_min &&
             earlier_count(counter) == nullptr)
      has_final_counts_ = true;
  }
  for (const auto& [counter, reading] : readings)
    if (auto jump = step(counter, reading, is_dropout)) jumps.push_back(*std::move(jump));
  return jumps;
}

// Records a downward correction. `corrected_` grows by twice the fall, so that the total plus
// `corrected_` rises and the hub sees the lower total as the newer update.
CounterJump CounterSeries::correct(const std::string& counter, const Decimal& from,
                                   const Decimal& to) {
  ++returns_;
  const Decimal fall = decimal_sum(from, to.negated());
  if (!to.is_negative()) corrected_ = decimal_sum(corrected_, decimal_sum(fall, fall));
  return {CounterJump::Kind::correction, counter, from, to};
}

std::vector<CounterJump> CounterSeries::replace(const std::string& context,
                                                const CounterReadings& readings) {
  std::vector<CounterJump> jumps;
  for (const auto& [counter, reading] : readings) {
    const Count before = std::exchange(counts_[counter], Count{reading.value, {}, {}});
    if (context == context_ && reading.value < before.value)
      jumps.push_back(correct(counter, before.value, reading.value));
  }
  context_ = context;
  // Forgets the orders of all contexts that are not in `earlier_`.
  std::erase_if(orders_, [this](const auto& known) {
    return std::ranges::none_of(earlier_,
                                [&known](const auto& one) { return one.first == known.first; });
  });
  return jumps;
}

bool CounterSeries::resumes(const std::string& order) {
  const std::string previous_order = order_in(context_);
  if (order == previous_order) return false;
  // If each reading is an order's final count, `earlier_` holds no counts. It only lists the orders
  // that had a nonzero count when the machine switched away from them.
  const auto highest = highest_count();
  if (!previous_order.empty() && previous_order != no_order && highest != counts_.end() &&
      !highest->second.value.is_zero()) {
    std::erase_if(earlier_, [&](const auto& one) { return order_in(one.first) == previous_order; });
    earlier_.emplace_back(context_, Counts{});
  }
  const auto is_order = [&](const auto& one) { return order_in(one.first) == order; };
  const bool has_run = std::ranges::any_of(earlier_, is_order) && !is_order(earlier_.back());
  if (earlier_.size() > earlier_contexts_max) earlier_.erase(earlier_.begin());
  return has_run;
}

void CounterSeries::share_reset(const std::string& context, const std::string& order,
                                const CounterReadings& readings) {
  const auto highest = highest_count();
  if (highest == counts_.end() || !stays_in(context, order) || highest->second.carried) return;
  // `proof` is the new reading of the counter with the highest value. It proves a reset only if it
  // is positive and lower than before. It must also have fallen to half or less, or follow a 0 that
  // bridge_zeros() replaced.
  const auto proof = readings.find(highest->first);
  if (proof == readings.end() || proof->second.value <= Decimal{} || !falls({*proof}) ||
      !(is_bridged(proof->first) || is_half_or_less(proof->second.value, highest->second.value)))
    return;
  for (auto& [counter, count] : counts_) {
    const auto reading = readings.find(counter);
    if (reading != readings.end() && reading != proof && !count.carried &&
        (is_bridged(counter) || reading->second.value.is_zero()))
      count = {{}, decimal_sum(count.offset, count.value), {}, false};
  }
}

void CounterSeries::bridge_zeros(const std::string& context, const std::string& order,
                                 CounterReadings& readings) {
  const bool is_same_order = stays_in(context, order);
  const auto highest = highest_count();
  // `proof` is the reading of the highest counter, which decides whether the machine was reset.
  // `bridged_` holds the counters whose 0 was replaced by their last value. While `proof` reads 0,
  // such a counter stays in that set even if it shows its old value again.
  const auto proof = highest == counts_.end() ? readings.end() : readings.find(highest->first);
  const bool awaits_proof =
      is_same_order && proof != readings.end() && proof->second.value.is_zero();
  for (auto& [counter, reading] : readings) {
    reading.follows_zero = bridged_.erase(counter) != 0;
    const auto count = counts_.find(counter);
    if (awaits_proof && reading.follows_zero && count != counts_.end() &&
        reading.value == count->second.value)
      bridged_.insert(counter);
    if (count == counts_.end() || !reading.value.is_zero() ||
        wrapped_range(count->second.value, reading))
      continue;
    // Replaces the 0 with the counter's last value if the machine has no order, or if the order is
    // the same and the value is not left over from the previous context. In other cases, the 0 may
    // be a real reset for a new order.
    if (order == no_order || (is_same_order && !count->second.carried))
      reading.value = count->second.value;
    if (!reading.value.is_zero()) bridged_.insert(counter);
  }
}

// Each count is [value, offset, before_zero, carried, inherited]. Trailing zeros are omitted.
json::Value CounterSeries::counts_to_json(const Counts& counts) {
  json::Value all = json::Value::object();
  for (const auto& [counter, count] : counts) {
    std::vector<Decimal> numbers{count.value, count.offset, count.before_zero,
                                 Decimal{count.carried ? 1 : 0, 0}, count.inherited};
    while (!numbers.empty() && numbers.back().is_zero()) numbers.pop_back();
    json::Array items;
    items.reserve(numbers.size());
    for (const Decimal& number : numbers) items.push_back(json::Value::number(number.to_string()));
    all.set(counter, json::Value::array(std::move(items)));
  }
  return all;
}

std::optional<CounterSeries::Counts> CounterSeries::parse_counts(const json::Value* value) {
  if (value == nullptr || !value->is(json::Type::object)) return std::nullopt;
  Counts counts;
  for (const auto& [counter, items] : value->members()) {
    if (!items.is(json::Type::array)) return std::nullopt;
    std::vector<Decimal> numbers;
    for (const json::Value& item : items.items()) {
      const auto number = Decimal::parse(item.is(json::Type::number) ? item.text() : "");
      if (!number) return std::nullopt;
      numbers.push_back(*number);
    }
    numbers.resize(5);
    counts[counter] = {numbers[0], numbers[1], numbers[2], !numbers[3].is_zero(), numbers[4]};
  }
  return counts;
}

json::Value CounterSeries::to_json() const {
  json::Value value = json::Value::object({{"session", json::Value::string(to_string(session_))},
                                           {"time", json::Value::number(time)},
                                           {"context", json::Value::string(context_)},
                                           {"counts", counts_to_json(counts_)}});
  if (connection != session_) value.set("connection", json::Value::string(to_string(connection)));
  if (previous_session_) value.set("previous", json::Value::string(to_string(*previous_session_)));
  if (returns_ != 0) value.set("returns", json::Value::number(returns_));
  if (!corrected_.is_zero()) value.set("corrected", json::Value::string(corrected_.to_string()));
  json::Array bridged;
  bridged.reserve(bridged_.size());
  for (const std::string& counter : bridged_) bridged.push_back(json::Value::string(counter));
  if (!bridged.empty()) value.set("bridged", json::Value::array(std::move(bridged)));
  json::Value earlier = json::Value::object();
  for (const auto& [context, counts] : earlier_) earlier.set(context, counts_to_json(counts));
  if (!earlier_.empty()) value.set("earlier", std::move(earlier));
  if (has_final_counts_) value.set("final", json::Value::boolean(true));
  // To keep the adapter's read position small, the orders form one comma-separated string. The
  // orders of the earlier contexts come first, and the current order is last.
  std::string orders;
  for (const auto& [context, counts] : earlier_) orders.append(order_in(context)).append(",");
  if (!orders_.empty()) value.set("orders", json::Value::string(orders + order_in(context_)));
  return value;
}

std::optional<CounterSeries> CounterSeries::parse(const json::Value& value) {
  const auto session = session_at(value, "session");
  auto counts = parse_counts(value.find("counts"));
  if (!session || !counts) return std::nullopt;
  CounterSeries series;
  series.session_ = *session;
  series.connection = session_at(value, "connection").value_or(*session);
  series.previous_session_ = session_at(value, "previous");
  series.time = unsigned_at(value, "time");
  series.context_ = json::text_of(value, "context");
  series.counts_ = *std::move(counts);
  series.returns_ = unsigned_at(value, "returns");
  series.corrected_ = Decimal::parse(json::text_of(value, "corrected")).value_or(Decimal{});
  for (const json::Value& counter : json::items_at(value, "bridged"))
    if (counter.is(json::Type::string)) series.bridged_.insert(counter.text());
  std::string orders = json::text_of(value, "orders");
  series.set_order(orders.substr(orders.rfind(',') + 1));
  const json::Value* earlier = value.find("earlier");
  if (earlier == nullptr || !earlier->is(json::Type::object)) return series;
  for (const auto& [context, then] : earlier->members()) {
    auto parsed = parse_counts(&then);
    if (!parsed) return std::nullopt;
    series.earlier_.emplace_back(context, *std::move(parsed));
    const std::string order = orders.substr(0, orders.find(','));
    orders.erase(0, order.size() + 1);
    if (!order.empty()) series.orders_.emplace(context, order);
  }
  series.has_final_counts_ = value.find("final") != nullptr;
  return series;
}

}  // namespace mainstay::adapters::mqtt
