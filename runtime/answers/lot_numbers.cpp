// The LotGraph functions that find other lot numbers under which the goods of one lot may be
// booked. A recall reports these numbers as possibly affected, but cannot trace them further.
//
// For example, a worker may correct a wrong lot number by writing the goods off (a move to a `loss`
// location) and booking them in again under another number (a "find", which is a move from such a
// location). A lot has an "origin" if a purchase or a production order explains it.
#include <algorithm>
#include <chrono>

#include "runtime/answers/lot_graph.hpp"
#include "runtime/base/ascii.hpp"

namespace mainstay::answers {

// Returns the move as a find or a write-off. Reversals, opening stock and scrap are neither.
std::optional<LotGraph::Adjustment> LotGraph::adjustment_of(const LotMove& move,
                                                            const Move& entry) {
  const bool is_find = move.from.side == Side::loss;
  if (!move.reverses.empty() || move.reason == "opening" ||
      (!is_find && (move.to.side != Side::loss || move.reason == "scrap")))
    return std::nullopt;
  return Adjustment{is_find ? move.to.lot : move.from.lot,
                    entry.dimension(is_find ? "to" : "from", "item"), entry.quantity(), is_find,
                    move.reason == "count"};
}

// Returns the lots of the finds that match a write-off or, with `looks_back`, the used lots of the
// write-offs that match a find. The find must lie between a day before and a month after the
// write-off.
//
// Any stock count writes off some lots and finds others, so the two are paired only if at least
// four of these five signs hold:
//
// - They have the same item.
// - They have the same quantity.
// - The find is not from a stock count.
// - They are at most a day apart.
// - The found lot has no origin.
std::set<std::string> LotGraph::counterparts_of(const LotMove& move, const Move& entry, WallTime at,
                                                bool looks_back) const {
  constexpr std::chrono::days day{1}, month{31};
  const auto own = adjustment_of(move, entry);
  std::set<std::string> names;
  if (!own || (own->is_find && !looks_back)) return names;
  const auto& others = own->is_find ? write_offs_ : finds_;
  const auto end = others.upper_bound(at + (own->is_find ? day : month));
  for (auto one = others.lower_bound(at - (own->is_find ? month : day)); one != end; ++one) {
    const Adjustment& other = one->second;
    const Adjustment& find = own->is_find ? *own : other;
    // `signs` holds the first four signs. The fifth, that the found lot has no origin, is needed
    // only if exactly one of these four is missing.
    const bool signs[] = {other.item == own->item, other.quantity == own->quantity,
                          !find.is_counted, std::chrono::abs(one->first - at) <= day};
    const auto missing = std::ranges::count(signs, false);
    if (missing > 1 || (missing == 1 && has_origin(find.lot)) || other.lot.empty()) continue;
    if (other.is_find || lots_.at(other.lot).is_used) names.insert(other.lot);
  }
  return names;
}

// Returns the lots that were relabeled as this lot, directly or in several steps. For a purchased
// lot, it also returns lots of the same item whose only receipt was reversed during `life`, because
// the goods may have been received again under this number. Only lots that went to production or to
// a customer are returned.
std::set<std::string> LotGraph::former_lots(const std::string& name, const std::string& item,
                                            const Period& life) {
  std::set<std::string> names;
  for (std::vector<std::string> open{name}; !open.empty();) {
    const Lot& later = lot(open.back());
    open.pop_back();
    for (const std::string& former : later.former_numbers)
      if (names.insert(former).second) open.push_back(former);
  }
  const bool is_bought = lot(name).bought.contains(item);
  for (const auto& [other, withdrawn] : reversed_lots_)
    if (is_bought && !withdrawn.is_empty() && withdrawn.meets(life) && lots_.contains(other) &&
        lot(other).items.contains(item) && !has_origin(other))
      names.insert(other);
  std::erase_if(names, [this](const std::string& one) { return !lot(one).is_used; });
  return names;
}

// Returns true if two similarly spelled lot numbers may mean the same lot. They must have an item
// in common, and must not be two serial numbers such as "a1" and "A1". The first condition below
// rules out that case: either `name` is no serial number, because it was moved in a quantity other
// than 1 (`has_several`), or the numbers differ in more than letter case.
bool LotGraph::may_be_one_lot(const std::string& name, const std::string& other) {
  const Lot &one = lot(name), &two = lot(other);
  return (one.has_several || lower(name) != lower(other)) &&
         std::ranges::any_of(one.items,
                             [&two](const std::string& item) { return two.items.contains(item); });
}

}  // namespace mainstay::answers
