// Classifies stock moves for the stock, order and recall queries. One table in move_roles.cpp gives
// each end of a move its role. This code does no I/O.
//
// A "job" is a production order. Rules that need the history of a lot or a job are not here, but in
// lot_graph.hpp.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/answers/moves.hpp"

namespace mainstay::answers {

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
  bool meets(const Period& other) const { return from <= other.to && other.from <= to; }
};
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
  std::string reason, job, shipment, order, order_key, line, time;
  std::string reverses;  // The key of the move that this one corrects, wholly or in part.
  Period period;

  // Returns true if the goods get another item code or lot number.
  bool is_relabel() const { return from.lot != to.lot || from.item != to.item; }
};

// Classifies the entry of `stock_moves` that has this key. `entry` must have read `stored`.
StockMove classified(const record::StateReader& view, const Locations& locations,
                     std::string_view key, const record::Record& stored, const Move& entry);

}  // namespace mainstay::answers
