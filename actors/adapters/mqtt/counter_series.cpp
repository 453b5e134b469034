// The pieces between two readings are their difference, and count for the current order. advance()
// calls enter() if the context has changed, and then step() for each counter. A Count goes through
// these states, with total = value + offset:
//
//   Event                    value  offset  total  Other fields
//   order A is running       100    0       100
//   the counter reads 0      100    0       100    (the 0 is bridged)
//   it reads 102             102    0       102    (if falls are corrections)
//   order B, still 102       102    -102    0      inherited = 102, carried
//   it reads 105             105    -102    3      inherited = 102 (the machine never cleared it)
//
// If the last reading were 0 instead, the machine would have cleared the counter for B, and the
// offset would be 0. `earlier_` keeps the counts of order A, so that its total continues if A
// returns.
#include "actors/adapters/mqtt/counter_series.hpp"

#include <algorithm>

#include "actors/adapters/common/conversions.hpp"
#include "runtime/base/json_members.hpp"

namespace mainstay::adapters::mqtt {

namespace {

constexpr std::size_t earlier_contexts_max = 4;

// The sum cannot overflow, because readings have far fewer digits than a Decimal (see
// counters.cpp).
Decimal decimal_sum(const Decimal& a, const Decimal& b) {
  return a.plus(b).value_or(a);
}

// Returns the width of a data type that can overflow, or 0.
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

// Parses a session in the form "<bdSeq>@<birth time>".
std::optional<Session> session_at(const json::Value& object, std::string_view name) {
  const std::string text = json::text_of(object, name);
  const std::size_t at = text.find('@');
  if (at == std::string::npos) return std::nullopt;
  return Session{.bd_seq = leading_number<std::uint64_t>(text),
                 .birth = leading_number<std::uint64_t>(text.substr(at + 1))};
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

Session CounterSeries::session_during(const Session& then) const {
  if (then.birth >= session_.birth || then == connection) return session_;
  return previous_session_ && then.birth >= previous_session_->birth ? *previous_session_ : then;
}

bool CounterSeries::falls(const CounterReadings& readings) const {
  return std::ranges::any_of(readings, [this](const auto& one) {
    const auto count = counts_.find(one.first);
    return count != counts_.end() && one.second.value < count->second.value &&
           !wrapped_range(count->second.value, one.second);
  });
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

bool CounterSeries::highest_falls(const CounterReadings& readings) const {
  const auto highest = highest_count();
  const auto reading = highest == counts_.end() ? readings.end() : readings.find(highest->first);
  return reading != readings.end() && falls({*reading});
}

bool CounterSeries::has_counted() const {
  return !earlier_.empty() || std::any_of(counts_.begin(), counts_.end(), [](const auto& one) {
    return !one.second.value.is_zero() || !one.second.offset.is_zero();
  });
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
    return !one.second.inherited.is_zero() && !one.second.carried;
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
  const Count* then = earlier_count(counter);
  if (then == nullptr) return {};
  return reading.value < then->value ? decimal_sum(then->offset, then->value) : then->offset;
}

// At a change of order, the counter may still include the previous order's pieces. This sets a
// negative offset that removes them from the total. Pieces made without an order (`had_order` is
// false) are not removed, so they count for the next order. Returns false, and sets no offset, if
// there is nothing to remove.
bool CounterSeries::inherit(const std::string& counter, const CounterReading& reading,
                            bool had_order) {
  Count& count = counts_[counter];
  const Decimal inherited = had_order ? count.value : count.inherited;
  if (reading.is_own || inherited <= Decimal{} || falls({{counter, reading}}) ||
      restores(counter, reading))
    return false;
  const Count* then = earlier_count(counter);
  const Decimal total = then == nullptr ? Decimal{} : decimal_sum(then->value, then->offset);
  count = {count.value, decimal_sum(total, inherited.negated()), true, inherited};
  return true;
}

// A restored counter jumps from the value of another order to at least its own earlier value.
bool CounterSeries::restores(const std::string& counter, const CounterReading& reading) const {
  const Decimal& before = counts_.at(counter).value;
  const Count* then = earlier_count(counter);
  return then != nullptr && then->value > Decimal{} && reading.value >= then->value &&
         (before < then->value || falls({{counter, reading}}));
}

// Drops one earlier context, preferably one whose order has another context. Otherwise, state
// changes within one order could evict all other orders.
void CounterSeries::forget_oldest_context() {
  if (earlier_.size() <= earlier_contexts_max) return;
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

void CounterSeries::switch_to(const std::string& context, const std::string& order) {
  std::erase_if(earlier_, [this](const auto& one) { return one.first == context_; });
  earlier_.emplace_back(context_, counts_);
  context_ = context;
  set_order(order);
  if (std::ranges::any_of(earlier_, [this](const auto& one) { return one.first == context_; }))
    ++returns_;
}

// Each counter falls under the first case that applies:
//   1. The order is the same, so the count continues.
//   2. The counter was not cleared for the next order, so inherit() subtracts its old value.
//   3. The counter starts the order afresh, or resumes the order's earlier total.
void CounterSeries::enter(const std::string& context, CounterReadings& readings,
                          const std::string& order) {
  const std::string previous = order_in(context_);
  const bool knows_orders = !previous.empty() && !order.empty();
  const bool counts_on = was_never_cleared();
  switch_to(context, order);
  for (auto& [counter, reading] : readings) {
    if (knows_orders && order == previous && (order != no_order || is_uncleared(counter))) continue;
    Count& count = counts_[counter];
    if (knows_orders && inherit(counter, reading, previous != no_order)) {
      count.carried = !counts_on && count.value == count.inherited;
      continue;
    }
    const bool carried = !reading.value.is_zero() && reading.value == count.value;
    count = {reading.value, resumed_offset(counter, reading), carried};
    // The new count has accounted for an earlier 0.
    reading.follows_zero = false;
    if (order != no_order) bridged_.erase(counter);
  }
  forget_oldest_context();
}

// The cases are, in order:
//   1. The first change since the order began shows that the old value was only stale.
//   2. The value rises without having been 0, or it wraps, which adds the type's range.
//   3. The counter is cleared for the current order, or between two orders.
//   4. The value falls as a reset, so the old value is added.
//   5. Falls are no resets, so the counter has moved the shorter way around its type's range. It
//      has overflowed, or it was corrected (same offset).
bool CounterSeries::step(const std::string& counter, const CounterReading& reading,
                         bool falls_are_resets) {
  const Decimal& value = reading.value;
  Count& count = counts_.try_emplace(counter, Count{value, {}}).first->second;
  if (value == count.value && !reading.follows_zero) return false;
  const bool has_fallen = falls({{counter, reading}});
  // If the orders are unknown, the stale value was not subtracted, so the totals repeat.
  const bool is_late_reset = has_fallen && order().empty();
  if (count.carried && (is_late_reset || restores(counter, reading))) {
    count = {value, resumed_offset(counter, reading)};
    ++returns_;
    return false;
  }
  const Count before = std::exchange(count, Count{value, count.offset, false, count.inherited});
  if (!has_fallen && !reading.follows_zero) {
    count.offset =
        decimal_sum(count.offset, wrapped_range(before.value, reading).value_or(Decimal{}));
    return false;
  }
  const bool is_cleared = has_fallen && (value.is_zero() || reading.follows_zero) &&
                          (before.carried || value < before.inherited || order() == no_order);
  const unsigned bits = bits_of(reading.type);
  const Decimal range{Decimal::Units{1} << bits, 0};
  const Decimal fall = decimal_sum(before.value, value.negated());
  if (is_cleared || falls_are_resets)
    count = {value, decimal_sum(before.offset, before.value)};
  else if (bits != 0 && decimal_sum(fall, fall) > range)
    count.offset = decimal_sum(count.offset, range);
  else if (has_fallen)
    correct(before.value, value);
  return !is_cleared;
}

bool CounterSeries::advance(const std::string& context, CounterReadings readings,
                            const std::string& order, bool falls_are_resets) {
  if (context != context_) enter(context, readings, order);
  bool has_fallen = false;
  for (const auto& [counter, reading] : readings)
    has_fallen = step(counter, reading, falls_are_resets) || has_fallen;
  return has_fallen;
}

// `corrected_` grows by twice the fall, so that the total plus `corrected_` rises and the hub sees
// the lower total as the newer update.
void CounterSeries::correct(const Decimal& from, const Decimal& to) {
  ++returns_;
  const Decimal fall = decimal_sum(from, to.negated());
  corrected_ = decimal_sum(corrected_, decimal_sum(fall, fall));
}

// A 0, or a value that is left over from another order, does not replace the order's count. The
// offset then preserves that count.
void CounterSeries::replace(const std::string& context, const CounterReadings& readings,
                            const std::string& order) {
  const bool stays = stays_in(context, order);
  if (context != context_) switch_to(context, order);
  for (const auto& [counter, reading] : readings) {
    const Count before = std::exchange(counts_[counter], Count{reading.value, {}});
    const Count* last = stays ? &before : earlier_count(counter);
    if (last == nullptr || order == no_order) continue;
    const Decimal total = decimal_sum(last->value, last->offset);
    if (reading.value <= Decimal{} || reading.value == before.value)
      counts_[counter].offset = decimal_sum(total, reading.value.negated());
    else if (reading.value < total)
      correct(total, reading.value);
  }
  forget_oldest_context();
}

// A 0 may be a real reset for a new order, unless the machine has no order, or the order is the
// same and the counter has changed within it. A fall below 0 is never a count, and means no
// reading.
void CounterSeries::bridge_zeros(const std::string& context, const std::string& order,
                                 CounterReadings& readings) {
  const bool is_same_order = stays_in(context, order);
  for (auto& [counter, reading] : readings) {
    const bool is_empty = reading.value <= Decimal{} && falls({{counter, reading}});
    if (is_empty && (reading.value.is_negative() || order == no_order ||
                     (is_same_order && !counts_.at(counter).carried))) {
      if (reading.value.is_zero()) bridged_.insert(counter);
      reading.value = counts_.at(counter).value;
    } else {
      reading.follows_zero = bridged_.erase(counter) != 0;
    }
  }
}

// Each count is [value, offset, 0, carried, inherited]. Trailing zeros are omitted.
json::Value CounterSeries::counts_to_json(const Counts& counts) {
  json::Value all = json::Value::object();
  for (const auto& [counter, count] : counts) {
    std::vector<Decimal> numbers{count.value, count.offset, Decimal{},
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
    // Until release 0.9, the third number was the value before a 0 that had not been bridged.
    counts[counter] = {decimal_sum(numbers[0], numbers[2]),
                       decimal_sum(numbers[1], numbers[2].negated()), !numbers[3].is_zero(),
                       numbers[4]};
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
  series.time = json::number_at(value, "time");
  series.context_ = json::text_of(value, "context");
  series.counts_ = *std::move(counts);
  series.returns_ = json::number_at(value, "returns");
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
  return series;
}

}  // namespace mainstay::adapters::mqtt
