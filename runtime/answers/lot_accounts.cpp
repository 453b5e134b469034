// A LotMove is a stock move with two ends, `from` and `to`. Each end has a `type`, which is the
// kind of its location, and a `side`, which is its role in this move. The two are equal unless the
// move's reason implies another role. A Moment orders moves by time and then by commit.
//
// add() is called for each end of a move that has the lot, and updates the account of that end. For
// example, a receipt of 100 and a shipment of 120 leave the stock account at -20, which close()
// reports as overdrawn.
#include "runtime/answers/lot_accounts.hpp"

#include <algorithm>

namespace mainstay::answers {

namespace {

// Returns true for a reversal or a return.
bool takes_back(const LotMove& move) {
  return !move.reverses.empty() || move.reason == "return";
}

Flow flow_at(const std::string& location, const std::string& item, const std::string& unit,
             const Decimal& rest) {
  Flow flow;
  flow.document = location;
  flow.item = item;
  flow.unit = unit;
  flow.rest = rest;
  return flow;
}

}  // namespace

bool begins_lot(const LotMove& move) {
  // A change of the lot number is a relabeling. If the source has no lot number, the move counts
  // only if the goods were on hand. `<= Side::stock` selects the two on-hand sides, `untyped` and
  // `stock`.
  if (move.from.lot != move.to.lot && (!move.from.lot.empty() || move.from.side <= Side::stock))
    return true;
  if (takes_back(move) || move.reason == "count") return false;
  return move.from.side == Side::supplier ||
         (move.from.side == Side::production && move.reason != "consumption");
}

void LotAccounts::book(Side side, const std::string& location, const Flow& flow,
                       const Decimal& change) {
  Decimal& balance = balances_[{side, location, flow.item, flow.unit}];
  // An overflow is ignored here, because the recall reports it when it adds up its totals.
  balance = balance.plus(change).value_or(balance);
}

void LotAccounts::add(const LotMove& move, bool is_source, const Flow& flow, const Moment& moment) {
  const LotMove::End& end = is_source ? move.from : move.to;
  const Decimal change = is_source ? flow.amount.negated() : flow.amount;
  has_moves_ = true;
  if (move.reason == "opening") is_opening_stock_ = true;
  if (!is_source && move.from.side == Side::loss && !takes_back(move))
    first_find_ = std::min(first_find_, moment.first);
  if (!is_source && begins_lot(move) && moment < first_arrival_) {
    first_arrival_ = moment;
    begins_at_supplier_ = move.from.side == Side::supplier && move.from.lot == move.to.lot;
  }
  if (end.type == Side::untyped) book(Side::untyped, end.location, flow, change);
  // Locations of unknown type (`untyped`) also count as stock.
  if (end.type <= Side::stock) book(Side::stock, "", flow, change);
  if (end.type == Side::transit) book(Side::transit, "", flow, change);
  // Goods that go to a supplier for one of these reasons are not expected to come back.
  const bool is_given_up = takes_back(move) || move.reason == "receipt" ||
                           move.reason == "correction" || move.reason == "opening";
  if (end.side == Side::supplier && (is_source || !is_given_up))
    exchanges_.push_back({moment, end.location, flow.item, flow.unit, change});
}

// Returns the quantities that went to suppliers and did not come back. Only a later receipt counts
// as their return, and it may have a different item code.
Flows LotAccounts::left_at_suppliers() {
  std::ranges::stable_sort(exchanges_, {}, [](const Exchange& one) {
    return std::pair{one.moment, one.change.is_negative()};
  });
  std::map<std::pair<std::string, std::string>, Flow> away;
  for (const Exchange& one : exchanges_) {
    // If the lot began as a purchase, its first receipt is that purchase. It is skipped, because it
    // does not bring back goods that were sent out.
    if (one.change.is_negative() && std::exchange(begins_at_supplier_, false)) continue;
    // `away` holds the quantity that is at each supplier, by location and unit. A receipt reduces
    // it, but never below zero.
    Flow& flow = away[{one.location, one.unit}];
    flow = flow_at(one.location, has_rest(flow) ? flow.item : one.item, one.unit,
                   std::max(Decimal{}, flow.rest.plus(one.change).value_or(flow.rest)));
  }
  Flows left;
  for (auto& one : away) left.push_back(std::move(one.second));
  return left;
}

LotAccounts::Findings LotAccounts::close() {
  Findings found{{}, {}, left_at_suppliers()};
  for (const auto& [account, balance] : balances_) {
    const auto& [side, location, item, unit] = account;
    if (side == Side::untyped)
      found.untyped.push_back(flow_at(location, item, unit, balance));
    else if (balance.is_negative())
      found.overdrawn.push_back(flow_at(location, item, unit, balance.negated()));
  }
  return found;
}

}  // namespace mainstay::answers
