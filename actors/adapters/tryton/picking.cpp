#include "actors/adapters/tryton/picking.hpp"

#include <algorithm>
#include <tuple>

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
  const auto at = std::ranges::find(present, product, &InventoryMove::product);
  return at == present.end() ? (present.empty() ? nullptr : &present.front()) : &*at;
}

}  // namespace

bool fits(const std::vector<Pick>& picks, const std::vector<InventoryMove>& present) {
  std::vector<Pick> sorted = picks;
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
      pick.quantity = difference(pick.quantity, part);
      move.quantity = difference(move.quantity, part);
    }
    if (!pick.quantity.is_zero()) return false;
  }
  return std::ranges::all_of(left, &Decimal::is_zero, &InventoryMove::quantity);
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
