#include "actors/adapters/tryton/picking.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace mainstay::adapters::tryton {

namespace {

// Returns a - b. The difference of two quantities in one unit stays within Decimal's 38 digits, so
// it cannot overflow.
Decimal difference(const Decimal& a, const Decimal& b) {
  return a.minus(b).value_or(a);
}

// Returns a move to copy locations from, preferably a move of the same product. Returns null if
// there are no moves.
const InventoryMove* template_move(const std::vector<InventoryMove>& present, Id product) {
  const auto at =
      std::find_if(present.begin(), present.end(),
                   [product](const InventoryMove& move) { return move.product == product; });
  return at == present.end() ? (present.empty() ? nullptr : &present.front()) : &*at;
}

// Solves a subset sum. Returns the indexes of some amounts that add up to `total`, preferably of a
// single amount. Returns an empty list if a bounded search finds no solution.
std::vector<std::size_t> summands_of(const Decimal& total, const std::vector<Decimal>& amounts) {
  constexpr std::size_t remainders_max = 4096;
  if (const auto same = std::ranges::find(amounts, total);
      same != amounts.end() && !total.is_zero())
    return {static_cast<std::size_t>(same - amounts.begin())};
  // Maps each remainder of `total` that has been reached to the indexes of the amounts that were
  // subtracted. The remainder 0 is a solution.
  std::map<Decimal, std::vector<std::size_t>> by_remainder{{total, {}}};
  for (std::size_t i = 0; i < amounts.size() && by_remainder.size() < remainders_max; ++i) {
    // Each inserted remainder is smaller than the current key, so this loop does not visit it and
    // uses no amount twice.
    for (auto at = by_remainder.lower_bound(amounts[i]); at != by_remainder.end(); ++at) {
      if (amounts[i] <= Decimal{}) break;
      const auto [rest, is_new] =
          by_remainder.try_emplace(difference(at->first, amounts[i]), at->second);
      if (is_new) rest->second.push_back(i);
      if (rest->first.is_zero()) return rest->second;
    }
  }
  return {};
}

}  // namespace

Id unit_planned_for(const std::vector<InventoryMove>& moves, Id product, const Decimal& amount) {
  for (const InventoryMove& move : moves)
    if (move.product == product && move.quantity == amount) return move.unit;
  return 0;
}

std::map<std::size_t, Id> units_by_total(const std::vector<Pick>& picks,
                                         const std::vector<InventoryMove>& planned) {
  std::map<std::pair<Id, Id>, Decimal> totals;  // The key is the product and the unit.
  for (const InventoryMove& move : planned) {
    Decimal& total = totals[{move.product, move.unit}];
    total = total.plus(move.quantity).value_or(total);
  }
  std::map<std::size_t, Id> units;
  for (const auto& [key, total] : totals) {
    const auto [product, unit] = key;
    std::vector<Decimal> amounts;
    for (const Pick& pick : picks) {
      const bool may_count = pick.product == product && (pick.unit == 0 || pick.unit == unit);
      amounts.push_back(may_count ? pick.quantity : Decimal{});
    }
    for (const std::size_t at : summands_of(total, amounts))
      if (!units.emplace(at, unit).second) return {};
  }
  return units;
}

std::optional<std::vector<Pick>> fits(const std::vector<Pick>& picks,
                                      const std::vector<InventoryMove>& present) {
  std::vector<Pick> sorted = picks, parts;
  // Release 0.6.0 compared only an item's total quantity if one of its picks had no bin
  // (`anywhere`). A shipment begun by that release may have posted ("done") moves, which cannot be
  // changed. If any move is posted, the bins and lots of such an item's picks are therefore ignored
  // here too.
  if (std::ranges::any_of(present, [](const InventoryMove& move) { return move.state == "done"; }))
    for (const Pick& anywhere : picks)
      for (Pick& pick : sorted)
        if (anywhere.bin == 0 && anywhere.product == pick.product) pick.bin = pick.lot = 0;
  // The most constrained picks are matched first.
  std::ranges::sort(sorted, {}, [](const Pick& pick) {
    return std::tuple{pick.lot == 0, pick.bin == 0, pick.unit == 0};
  });
  // Each pick is subtracted from the moves that match it. The moves fit if nothing remains on
  // either side.
  std::vector<InventoryMove> left = present;
  for (Pick& pick : sorted) {
    for (InventoryMove& move : left) {
      if (move.product != pick.product || (pick.unit != 0 && move.unit != pick.unit)) continue;
      if (pick.bin != 0 && move.bin != pick.bin) continue;
      if (pick.lot != 0 && move.lot != pick.lot) continue;
      const Decimal part = std::min(pick.quantity, move.quantity);
      if (!part.is_zero())
        parts.push_back({pick.product, pick.item, pick.bin, pick.lot, part, move.unit});
      pick.quantity = difference(pick.quantity, part);
      move.quantity = difference(move.quantity, part);
    }
    if (!pick.quantity.is_zero()) return {};
  }
  if (!std::ranges::all_of(left, &Decimal::is_zero, &InventoryMove::quantity)) return {};
  return parts;
}

std::optional<std::vector<Pick>> fits_mixed(const std::vector<Pick>& picks,
                                            std::vector<InventoryMove> present) {
  std::erase_if(present,
                [&picks](const auto& move) { return move.product != picks.at(0).product; });
  const auto same = [](const auto& all, auto field) {
    return std::ranges::adjacent_find(all, std::ranges::not_equal_to{}, field) == all.end();
  };
  if (same(present, &InventoryMove::unit)) return {};
  if (same(picks, &Pick::bin) && same(picks, &Pick::lot))
    for (InventoryMove& move : present)
      std::tie(move.bin, move.lot) = std::tie(picks[0].bin, picks[0].lot);
  return fits(picks, present);
}

Result<std::vector<InventoryMove>> allocate(const std::vector<Pick>& picks,
                                            const std::vector<Wanted>& wanted,
                                            const std::vector<InventoryMove>& present) {
  std::vector<Wanted> open = wanted;
  std::vector<InventoryMove> moves;
  for (const Pick& pick : picks) {
    Decimal left = pick.quantity;
    for (Wanted& want : open) {
      if (want.product != pick.product || want.unit != pick.unit) continue;
      if (pick.move != 0 && want.move != pick.move) continue;
      if (want.quantity <= Decimal{} || left <= Decimal{}) continue;
      const Decimal part = std::min(left, want.quantity);
      const InventoryMove* similar_move = template_move(present, pick.product);
      moves.push_back(
          {.product = pick.product,
           .unit = want.unit,
           .bin = pick.bin != 0 || similar_move == nullptr ? pick.bin : similar_move->bin,
           .lot = pick.lot,
           .quantity = part,
           .origin = want.move,
           .to = similar_move == nullptr ? 0 : similar_move->to,
           .state = {}});
      want.quantity = difference(want.quantity, part);
      left = difference(left, part);
    }
    if (left > Decimal{})
      return fail(Errc::invalid_argument, "the picked quantity of " + pick.item +
                                              " exceeds the quantity in the shipment by " +
                                              left.to_string());
  }
  // Reuse an existing move if it has the same product, unit and origin.
  std::vector<InventoryMove> unused = present;
  for (InventoryMove& move : moves) {
    auto at = std::find_if(unused.begin(), unused.end(), [&move](const InventoryMove& old) {
      return old.product == move.product && old.unit == move.unit && old.origin == move.origin;
    });
    if (at == unused.end()) continue;
    move.id = at->id;
    unused.erase(at);
  }
  return moves;
}

}  // namespace mainstay::adapters::tryton
