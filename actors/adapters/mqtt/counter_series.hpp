// Turns the readings of one machine's production counters into totals that do not decrease when a
// counter wraps or is reset. A total is the reading plus an offset. For example, the readings 90,
// 100, 0, 5 give the totals 90, 100, 100, 105. A CounterSeries is a plain value that is saved in
// the adapter's read position. It uses these terms:
//
//   context      A hash of the metrics that describe the current job, such as its order
//                number. Several contexts may belong to the same order.
//   session      One connection of the machine's gateway (edge node) to the broker. Totals
//                are kept per session, and a series keeps its session until the machine restarts.
//   bridged      A 0 was replaced by the last value. The next reading shows whether the
//                counter was cleared for a new order, or has fallen within this one.
//   inherited    The counter was not cleared at a change of order. Its old value is
//                subtracted through a negative offset.
//   final count  A reading that is the complete count of an order, not a running count.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/adapters/mqtt/sparkplug_host.hpp"
#include "runtime/base/decimal.hpp"
#include "runtime/base/json.hpp"

namespace mainstay::adapters::mqtt {

struct CounterReading {
  Decimal value;
  DataType type = DataType::unknown;
  bool is_own = false;        // The value is known not to be left over from the previous order.
  bool follows_zero = false;  // The previous reading was a 0 that bridge_zeros() replaced.
};
using CounterReadings = std::map<std::string, CounterReading>;  // The readings by field name.

// An order is a short text that identifies the record to which the hub credits the counts. It is ""
// if that record is unknown, and `no_order` while the counts are credited to no record.
inline constexpr std::string_view no_order = "-";

// For each reading of a running counter, the caller calls advance() and then set_order(), and adds
// offset() to the reading to get the total. bridge_zeros() comes first.
class CounterSeries {
 public:
  // `context` is a short text that changes whenever the job that is being counted changes.
  CounterSeries(Session session, std::string context, const CounterReadings& readings);

  // Parses the output of to_json(). Returns nullopt for any other value.
  static std::optional<CounterSeries> parse(const json::Value& value);
  json::Value to_json() const;

  // Updates the series with the next readings. Returns true if a counter has fallen although it has
  // neither overflowed nor been cleared for a new order. `falls_are_resets` tells whether such a
  // fall is a reset or a correction.
  bool advance(const std::string& context, CounterReadings readings, const std::string& order,
               bool falls_are_resets);
  // Works like advance() for final counts, where each reading is the complete count of its order.
  void replace(const std::string& context, const CounterReadings& readings,
               const std::string& order);
  // Replaces each 0 with the counter's last value, unless a change of order explains the 0. The
  // next other reading gets `follows_zero`.
  void bridge_zeros(const std::string& context, const std::string& order,
                    CounterReadings& readings);
  void set_order(const std::string& order);  // Sets the order of the current context.
  // Returns the series that follows this one after the machine has restarted.
  CounterSeries next_session(Session session, std::string context,
                             const CounterReadings& readings) const;

  // Returns true if any counter has decreased without wrapping.
  bool falls(const CounterReadings& readings) const;
  // Returns true if the counter with the highest value has decreased without wrapping.
  bool highest_falls(const CounterReadings& readings) const;
  // Returns true if any counter has increased.
  bool rises(const CounterReadings& readings) const;
  std::string order() const { return order_in(context_); }
  // Returns true if the series has counted any produced pieces.
  bool has_counted() const;
  const std::string& context() const { return context_; }
  bool is_in(const std::string& context) const { return context == context_; }
  // Returns true if the context, or at least its order, is the current one.
  bool stays_in(const std::string& context, const std::string& order) const {
    return is_in(context) || (!order.empty() && order == order_in(context_));
  }

  // Returns the amount to add to a reading of this counter to get its total.
  Decimal offset(const std::string& counter) const;
  // Returns true if the counter still includes pieces of an earlier order.
  bool is_uncleared(const std::string& counter) const;
  // Returns true if a counter has kept counting from an inherited value. The machine then
  // evidently does not clear its counters between orders.
  bool was_never_cleared() const;
  const Session& session() const { return session_; }
  // Returns the session under which the totals were kept while the edge node had this connection.
  // It is used for historical values, which arrive late.
  Session session_during(const Session& connection) const;
  // Returns a number that increases whenever the totals may repeat an earlier state, as in 10, 9,
  // 10. The number becomes part of the message version, so that the repeated state is not dropped
  // as a duplicate.
  std::uint64_t returns() const { return returns_; }
  // Returns twice the sum of all downward corrections. The hub adds it to the total to decide which
  // update is newer. For example, a correction from 10 to 9 gives 9 + 2 = 11, which sorts after 10.
  const Decimal& corrected() const { return corrected_; }

  Session connection;      // The edge node's session at the last reading.
  std::uint64_t time = 0;  // The time of the last reading, in milliseconds since 1970.

 private:
  struct Count {
    Decimal value;
    Decimal offset;
    bool carried = false;    // The value has not changed since the previous context.
    Decimal inherited = {};  // The part of the value that belongs to earlier orders.
  };
  using Counts = std::map<std::string, Count>;

  CounterSeries() = default;
  // Saves the current counts in `earlier_`, and makes `context` the current one.
  void switch_to(const std::string& context, const std::string& order);
  // Switches to another context. For each counter, it decides whether the count continues, restarts
  // or resumes an earlier count.
  void enter(const std::string& context, CounterReadings& readings, const std::string& order);
  // Drops the saved counts of one earlier job (context) if `earlier_` is full. It prefers a job
  // that shares its order with the next saved job, so that the order is not forgotten.
  void forget_oldest_context();
  Counts::const_iterator highest_count() const;
  // Records a downward correction in `corrected_` and `returns_`.
  void correct(const Decimal& from, const Decimal& to);
  // Returns the order of a context, or "" if it is unknown.
  std::string order_in(const std::string& context) const;
  // Returns the count that the machine had when it last left the current order, or nullptr.
  const Count* earlier_count(const std::string& counter) const;
  // At a change of order, subtracts the previous order's pieces that the counter still includes.
  // Returns false if there is nothing to subtract.
  bool inherit(const std::string& counter, const CounterReading& reading, bool had_order);
  // Returns true if the reading shows that the machine has restored the counter of the current
  // order, which it had left earlier.
  bool restores(const std::string& counter, const CounterReading& reading) const;
  // Returns the offset with which a counter continues an earlier order's total, or 0 if the machine
  // has not worked on this order before.
  Decimal resumed_offset(const std::string& counter, const CounterReading& reading) const;
  // Applies one reading to its counter. The flag and the result are those of advance().
  bool step(const std::string& counter, const CounterReading& reading, bool falls_are_resets);
  static json::Value counts_to_json(const Counts& counts);
  static std::optional<Counts> parse_counts(const json::Value* value);

  // The session under which the totals are kept, and the session before the last restart.
  Session session_;
  std::optional<Session> previous_session_;
  // The current context, and the state of each counter in it.
  std::string context_;
  Counts counts_;
  // The counts of the most recent earlier contexts, oldest first.
  std::vector<std::pair<std::string, Counts>> earlier_;
  std::map<std::string, std::string> orders_;  // The order of each context.
  std::uint64_t returns_ = 0;
  Decimal corrected_;
  std::set<std::string> bridged_;  // The counters whose last reading was a replaced 0.
};

}  // namespace mainstay::adapters::mqtt
