#include "runtime/answers/packs.hpp"

#include <algorithm>
#include <set>
#include <vector>

namespace mainstay::answers {

bool Packs::add(const Move& move, WallTime at, const Locations& locations,
                integration::ItemUnits& units) {
  const auto place_at = [&](const char* end) {
    return locations.place_of(move.dimension(end, "location"));
  };
  const auto is_kept = [&](const char* name) {
    return move.dimension("from", name) == move.dimension("to", name);
  };
  const bool is_back = place_at("from") == Place::customer || move.field("reverses").is_string() ||
                       move.field("data")["reason"].text() == "return";
  // True if existing boxes are only moved or relabelled, and so keep their size.
  const bool keeps_boxes = is_own(place_at("from")) && is_kept("item") && is_kept("unit");
  const std::size_t known = lots_.size();
  for (const bool is_source : {true, false}) {
    const char* end = is_source ? "from" : "to";
    if (!is_own(place_at(end))) continue;
    const std::string item = move.dimension(end, "item");
    Flows& flows = lots_[{item, move.dimension(end, "lot")}][move.dimension(end, "unit")]
                        [units.period_of(item, at)];
    const Decimal change = is_source ? move.quantity().negated() : move.quantity();
    flows.net = flows.net.plus(change).value_or(change);
    flows.has_issues = flows.has_issues || is_source;
    if (is_source || is_back || (keeps_boxes && is_kept("lot"))) continue;
    flows.arrived = flows.arrived.plus(change).value_or(change);
    if (!keeps_boxes) continue;
    flows.relabelled = flows.relabelled.plus(change).value_or(change);
    flows.earlier_lots.insert(move.dimension("from", "lot"));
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
      stock_by_unit[name] = stock_by_unit[name].plus(flows.net).value_or(flows.net);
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
    if (!origins.empty())
      own[at].arrived = own[at].arrived.minus(flows.relabelled).value_or(Decimal{});
    for (const WallTime origin : origins) {
      own[origin].arrived = own[origin].arrived.plus(flows.relabelled).value_or(flows.relabelled);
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
    if (lot.empty() || lot == "-") rest = rest.minus(period->second.arrived).value_or(rest);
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
