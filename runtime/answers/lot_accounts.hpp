// Checks that the stock moves of one lot add up, as part of a product recall. The ledger must show
// the lot's origin, and each quantity must end somewhere that the recall can account for. The
// quantities that went to production and to customers are compared with documents in
// lot_balance.hpp. This code does no I/O.
//
// An account holds the lot's balance in one kind of place (a Side): in stock, in transit or in
// production. No account may give out more than it received. A Flow is a quantity of the lot, and
// its `rest` is the part that is still unexplained.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "runtime/answers/lot_balance.hpp"
#include "runtime/answers/lot_graph.hpp"

namespace mainstay::answers {

// Returns true if the move creates goods of its target lot, by purchase, production or relabeling.
// Returned goods and goods found in a stock count do not qualify, because they existed before.
bool begins_lot(const LotMove& move);

class LotAccounts {
 public:
  using Moment = std::pair<WallTime, record::Revision>;
  // The quantities that the check could not account for: negative balances, balances at locations
  // of unknown type, and goods that went to suppliers and did not return. In each Flow, `document`
  // holds the location, if the finding concerns a single location.
  struct Findings {
    Flows overdrawn, untyped, at_suppliers;
  };

  // Books the source end (`is_source`) or the target end of a move.
  void add(const LotMove& move, bool is_source, const Flow& flow, const Moment& moment);
  // Books material that went to production, or came back unused if `change` is negative.
  void add_issue(const Flow& flow, const Decimal& change) {
    book(Side::production, "", flow, change);
  }

  bool has_moves() const { return has_moves_; }
  // Returns true if the lot began as opening stock. That includes a lot that a stock count found
  // before any arrival, because some systems book their opening stock as a count.
  bool is_opening_stock() const { return is_opening_stock_ || first_find_ < first_arrival_.first; }
  bool has_origin() const { return first_arrival_.first != WallTime::max() && !is_opening_stock(); }
  // Returns the findings. Call it once, after all moves have been added.
  Findings close();

 private:
  // A movement of goods from a supplier (negative `change`), or to a supplier other than as a
  // return (positive `change`).
  struct Exchange {
    Moment moment;
    std::string location, item, unit;
    Decimal change;
  };

  void book(Side side, const std::string& location, const Flow& flow, const Decimal& change);
  Flows left_at_suppliers();

  // The balance of each account, by side, location, item and unit.
  std::map<std::tuple<Side, std::string, std::string, std::string>, Decimal> balances_;
  std::vector<Exchange> exchanges_;
  Moment first_arrival_{WallTime::max(), 0};
  // The first time that goods of the lot were found, which is a move from a `loss` location.
  WallTime first_find_ = WallTime::max();
  bool has_moves_ = false, is_opening_stock_ = false, begins_at_supplier_ = false;
};

}  // namespace mainstay::answers
