#include "runtime/integration/answers/packs.hpp"

#include <algorithm>
#include <vector>

namespace mainstay::answers {

bool Packs::add(const StockMove& move, WallTime at, integration::ItemUnits& units) {
  const StockMove::End &from = move.from, &to = move.to;
  const bool is_back =
      from.place == Place::customer || !move.reverses.empty() || move.reason == "return";
  // True if existing boxes are only moved or relabelled, and so keep their size.
  const bool keeps_boxes = is_own(from.place) && from.item == to.item && from.unit == to.unit;
  const std::size_t known = lots_.size();
  for (const StockMove::End* end : {&from, &to}) {
    if (!is_own(end->place)) continue;
    Flows& flows = lots_[{end->item, end->lot}][end->unit][units.period_of(end->item, at)];
    const Decimal change = end == &from ? move.quantity.negated() : move.quantity;
    increase(flows.net, change);
    flows.has_issues = flows.has_issues || change.is_negative();
    if (end == &from || is_back || (keeps_boxes && from.lot == to.lot)) continue;
    increase(flows.arrived, change);
    if (!keeps_boxes) continue;
    increase(flows.relabelled, change);
    flows.earlier_lots.insert(from.lot);
  }
  return lots_.size() != known;
}

std::set<WallTime> Packs::arrivals_of(const std::string& item, std::set<std::string> lots,
                                      const std::string& unit, WallTime until) const {
  std::set<WallTime> periods;
  for (std::vector<std::string> open{lots.begin(), lots.end()}; !open.empty();) {
    const Periods& own = lots_.at({item, open.back()}).at(unit);
    open.pop_back();
    for (const auto& [at, flows] : own) {
      if (at > until) break;
      if (flows.arrived != flows.relabelled) periods.insert(at);
      for (const std::string& earlier : flows.earlier_lots)
        if (lots.insert(earlier).second) open.push_back(earlier);
    }
  }
  return periods;
}

// Classifies the lot's boxes in three steps:
//
//   1. Sum the stock per unit, to detect goods that were repacked into another unit.
//   2. Move relabelled boxes back to the periods in which they first arrived.
//   3. Collect the sizes of all arrivals, and of the arrivals that are still in stock.
//
// The result depends on these sizes:
//
// - If all boxes arrived with one size, that size applies to every move.
// - Otherwise, if the boxes that are still in stock have one size, it applies to that stock only.
// - Otherwise no size is known, and each move uses the factor of its own time.
//
// For example, 5 boxes of 12 arrive without a lot, later 8 boxes of 10, and 6 boxes remain. The
// newest arrival covers all 6, so the size 10 applies to the stock only.
Packs::Size Packs::size_of(const std::string& item, const std::string& lot, const std::string& unit,
                           integration::ItemUnits& units) const {
  const auto found = lots_.find({item, lot});
  if (found == lots_.end() || !found->second.contains(unit)) return {};
  const std::string base = units.base_unit(item);
  const auto factor = [&](WallTime at) {
    return units.total(item, {{Decimal{1, 0}, unit, at}}, base).value_or(Decimal{});
  };
  integration::Amounts stock_by_unit;
  std::set<std::string> arriving;  // The units in which goods have arrived.
  for (const auto& [name, periods] : found->second)
    for (const auto& [at, flows] : periods) {
      increase(stock_by_unit[name], flows.net);
      if (!flows.arrived.is_zero()) arriving.insert(name);
    }
  // A negative balance in some unit means that goods left in another unit than they arrived in.
  const bool is_repacked =
      std::ranges::any_of(stock_by_unit, [](const auto& one) { return one.second.is_negative(); });
  // Both maps go from a size to a period in which it applied. `arrived` covers all arrivals, and
  // `stocked` only the arrivals that may still be in stock. Goods without a lot are assumed to
  // leave first in, first out, so only their newest arrivals remain.
  std::map<Decimal, WallTime> arrived, stocked;
  // The pack sizes that applied whenever goods were moved away, in the period being visited or
  // later.
  std::set<Decimal> issued_later;
  bool is_doubtful = false;
  Decimal rest = stock_by_unit[unit];
  Periods own = found->second.at(unit);
  // Relabelled boxes count as having arrived when their earlier lots did. If those lots arrived in
  // several periods, the boxes may come from any of them.
  for (const auto& [at, flows] : found->second.at(unit)) {
    const std::set<WallTime> origins = arrivals_of(item, flows.earlier_lots, unit, at);
    if (!origins.empty()) increase(own[at].arrived, flows.relabelled.negated());
    for (const WallTime origin : origins) {
      increase(own[origin].arrived, flows.relabelled);
      is_doubtful = is_doubtful || factor(origin) != factor(at);
    }
  }
  // Walk from the newest period to the oldest. `rest` is the stock that the arrivals so far do not
  // cover.
  for (auto period = own.rbegin(); period != own.rend(); ++period) {
    const Decimal size = factor(period->first);
    if (period->second.has_issues) issued_later.insert(size);
    if (period->second.arrived.is_zero()) continue;
    // The size is doubtful if goods were later moved away while another size applied.
    is_doubtful = is_doubtful || issued_later.size() > issued_later.count(size);
    arrived.emplace(size, period->first);
    if (stocked.empty() || rest > Decimal{}) stocked.emplace(size, period->first);
    if (lot.empty()) increase(rest, period->second.arrived.negated());
  }
  // If all boxes arrived with one pack size, return that size. Otherwise, return the size of the
  // boxes still in stock, if they have only one. Failing that, return no size. That result is also
  // doubtful if no arrival is known and goods were moved away under several sizes.
  if (arrived.size() == 1 && !stock_by_unit[unit].is_negative() &&
      (!is_repacked || arriving.size() == 1))
    return {arrived.begin()->second};
  if (stocked.size() == 1 && !is_repacked) return {stocked.begin()->second, true, is_doubtful};
  return {std::nullopt, false, is_doubtful || (arriving.empty() && issued_later.size() > 1)};
}

}  // namespace mainstay::answers
