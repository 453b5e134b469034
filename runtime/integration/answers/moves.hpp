// Reads stock moves for the stock, order and recall queries: their quantities, locations, reversals
// and roles. One table in moves.cpp gives each end of a move its role. This code does no I/O.
//
// A "job" is a production order. Rules that need the history of a lot or a job are not here, but in
// lot_graph.hpp.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "runtime/base/decimal.hpp"
#include "runtime/base/json_raw.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::answers {

using json::Raw;

// These sums ignore an overflow, because a query reports it when it adds up its totals.
inline Decimal sum_of(const Decimal& one, const Decimal& other) {
  return one.plus(other).value_or(one);
}
inline void increase(Decimal& sum, const Decimal& more) {
  sum = sum_of(sum, more);
}
// Returns the quantity in a JSON string, or 0.
inline Decimal amount_of(Raw field) {
  return Decimal::parse(field.text()).value_or(Decimal{});
}
// Returns the shipped quantity of a shipment line, or else the picked or the requested one.
std::optional<Decimal> quantity_of_line(Raw line);
// Returns the field `quantity` of a ledger entry. It is faster than amount_of().
Decimal entry_quantity(Raw field);
// Rounds a sum of converted quantities to six decimal places. Unit conversions keep twelve places,
// so that a sum is rounded only once, by this function.
Decimal rounded_sum(const Decimal& sum);
inline bool is_positive(const Decimal& sum) {
  return rounded_sum(sum) > Decimal{};
}
// Returns the part of `amount` that exceeds `limit`, or 0.
Decimal excess_of(const Decimal& amount, const Decimal& limit);

// An entry that another entry reverses, wholly or in part.
struct Original {
  std::string key;
  record::Record stored;
};
// Returns the entry that this entry reverses, then the entry which that one reverses, and so on.
std::vector<Original> originals_of(const record::StateReader& view, const std::string& ledger,
                                   std::string_view key, const record::Record& stored);

// Where the goods at a location are.
enum class Place : std::uint8_t { untyped, stock, transit, production, supplier, customer, loss };
inline bool is_on_hand(Place place) {
  return place == Place::untyped || place == Place::stock;
}
// Goods on hand or in transit belong to the plant.
inline bool is_own(Place place) {
  return is_on_hand(place) || place == Place::transit;
}

// The hierarchy and the types of the stock locations.
class Locations {
 public:
  // Adds a record of the collection `locations`.
  void add(Raw location);
  // Returns the location's type. A location without a type inherits its parent's type. The names
  // SUPPLIER, CUSTOMER, PRODUCTION, LOSS and TRANSIT are their own type and need no record. Returns
  // "" if the type is unknown, or if two systems disagree on whether the location is outside the
  // plant's stock.
  // REQUIRES: all locations are added.
  const std::string& type_of(const std::string& code) const;
  // Returns the place that the location's type stands for.
  Place place_of(const std::string& code) const;
  // Returns true if `to` is in a warehouse or site that does not contain `from`.
  bool is_in_other_warehouse(const std::string& from, const std::string& to) const;
  // Returns true if the location is `area` or a descendant of it.
  bool is_within(const std::string& code, const std::string& area) const;
  // Returns true if the location is unknown, and `area` is a warehouse or a parent of other
  // locations.
  bool may_be_within(const std::string& code, const std::string& area) const;

 private:
  struct Location {
    std::string type, parent;
    bool is_disputed = false;
  };
  // Returns the location and its ancestors, nearest first. A location without a record is empty.
  std::vector<std::pair<std::string, Location>> path_of(std::string code) const;

  std::unordered_map<std::string, Location> locations_;
  std::unordered_set<std::string> parents_;
  mutable std::unordered_map<std::string, std::string> types_;  // The results of type_of().
};

enum class Role : std::uint8_t {
  own,  // The plant's stock, or goods in transit. A transfer has this role at both ends.

  // The roles of a source:
  opening,
  receipt,
  find,        // A count found the goods.
  output,      // A job made the goods.
  unused,      // Material comes back from production.
  leftover,    // The goods leave production, either as output or unused.
  handover,    // Material that is already in production goes to a job.
  waste,       // Goods are lost in production.
  returned,    // A customer gives goods back.
  provided,    // A customer sends goods, either as a return or as its own material.
  correction,  // A departure did not happen as it was booked.
  passed_on,   // The goods move on to another customer.
  used_up,     // A customer has used or lost the goods. They stay shipped.

  // The roles of a target:
  issue,   // Material goes to production or to a subcontractor.
  staged,  // A job's output stays in production.
  departure,
  write_off,
  sent_back,  // A supplier takes goods back.
  loan,       // A supplier gets goods that must come back.
};

// A time interval that includes both ends. A default-constructed Period is empty.
struct Period {
  WallTime from = WallTime::max(), to = WallTime::min();

  void add(const Period& more) { *this = {std::min(from, more.from), std::max(to, more.to)}; }
  bool is_empty() const { return from > to; }
  bool is_stated() const { return from != WallTime{}; }
  Period widened(Millis margin) const { return {from - margin, to + margin}; }
  bool meets(const Period& other) const { return from <= other.to && other.from <= to; }
};
inline constexpr Period all_times{WallTime::min(), WallTime::max()};
// No time zone is further ahead of UTC.
inline constexpr Millis zone_offset_max = std::chrono::hours{14};
// Returns the period in which a record's event happened. That is the `stated` time if there is one,
// and otherwise any time up to the record's commit. Midnight may stand for the whole day.
Period period_of(const std::string& stated, const record::Record& stored);

// Returns `lot`, or "" if it is "-", the ledger's placeholder for goods without a lot.
std::string named_lot(std::string lot);

// A classified stock move. A reversal has the direction, reason and references of the move that it
// corrects, and a negative quantity. Sums therefore need no rule for reversals.
struct StockMove {
  struct End {
    std::string item, lot, unit, location;
    Place place = Place::untyped;
    Role role = Role::own;
  };
  End from, to;
  Decimal quantity;
  std::string key, reason, job, shipment, order, order_key, line, time;
  std::string reverses;  // The key of the move that this one corrects, wholly or in part.
  Period period;
  bool is_owed_again = false;  // True for a return whose goods the customer still expects.

  // Returns true if the goods get another item code or lot number.
  bool is_relabel() const { return from.lot != to.lot || from.item != to.item; }
  // These return whether the move adds to the spare goods of its target, or takes from those of its
  // source. Goods are spare until they leave under their number, so a write-off or the loss of the
  // number changes nothing.
  bool adds_spare() const;
  bool takes_spare() const;
};

// Classifies the ledger's entry that has this key.
StockMove classified(const record::StateReader& view, const std::string& ledger,
                     const Locations& locations, std::string_view key,
                     const record::Record& stored);

}  // namespace mainstay::answers
