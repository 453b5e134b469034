#include "runtime/answers/order_moves.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "runtime/answers/lot_books.hpp"
#include "runtime/answers/question.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/canonical/order_lines.hpp"

namespace mainstay::answers {

namespace {

using json::Value;

// What the moves of an order say about one item.
struct MovedItem {
  integration::DatedAmounts kept;        // The net quantity that the customer has.
  integration::DatedAmounts taken_back;  // The returns and the corrections.
  std::set<std::string> lines;           // The order lines that the latter name.
};

std::map<std::string, MovedItem> moved_items(const integration::Facts& shipments,
                                             const std::vector<StockMove>& moves) {
  WallTime last_delivery = WallTime::min();
  for (const integration::Fact& one : shipments)
    if (integration::has_left(one.value) && one.value.find("shipped_at") != nullptr)
      last_delivery = std::max(last_delivery, one.at);
  for (const StockMove& move : moves)
    if (move.to.role == Role::departure && !move.quantity.is_negative())
      last_delivery = std::max(last_delivery, move.period.from);
  std::map<std::string, MovedItem> items;
  for (const StockMove& move : moves) {
    const bool leaves = move.to.role == Role::departure;
    const bool is_return = !leaves && move.from.role != Role::correction;
    if (is_return && move.shipment.empty() && move.period.to >= last_delivery) continue;
    // A correction is usually followed by a new departure, which only the order's name finds.
    if (!is_return && move.order.empty() && move.order_key.empty()) continue;
    MovedItem& item = items[move.to.item];
    const Decimal change = leaves ? move.quantity : move.quantity.negated();
    item.kept.push_back({change, move.to.unit, move.period.to});
    if (leaves && !change.is_negative()) continue;
    item.taken_back.push_back({change.negated(), move.to.unit, move.period.to});
    item.lines.insert(move.line);
  }
  return items;
}

// Applies the moves of one item to its lines. The shipments may already lack the goods that came
// back, so the shipped quantity never falls below that of the moves.
Result<void> apply_item(const std::string& item, const MovedItem& moved, std::vector<Value*> lines,
                        bool has_shipments, integration::ItemUnits& units) {
  const std::string unit = text_of(*lines.front(), "unit");
  integration::DatedAmounts listed;
  for (const Value* line : lines) {
    TRY_ASSIGN(const Decimal own, integration::amount_in(*line, "shipped"));
    listed.push_back({own, text_of(*line, "unit")});
  }
  TRY_ASSIGN(const Decimal shipped, units.total(item, listed, unit));
  TRY_ASSIGN(const Decimal kept, units.total(item, moved.kept, unit));
  TRY_ASSIGN(const Decimal taken_back, units.total(item, moved.taken_back, unit));
  const bool grows = kept > shipped;
  if (!grows && !has_shipments) return {};
  Decimal rest = grows ? excess_of(kept, shipped) : std::min(taken_back, excess_of(shipped, kept));
  std::stable_partition(lines.begin(), lines.end(), [&moved](const Value* line) {
    return moved.lines.contains(text_of(*line, "line"));
  });
  for (Value* line : lines) {
    if (!is_positive(rest)) break;
    const std::string own_unit = text_of(*line, "unit");
    TRY_ASSIGN(const Decimal own, integration::amount_in(*line, "shipped"));
    TRY_ASSIGN(const Decimal ordered, integration::amount_in(*line, "quantity"));
    TRY_ASSIGN(Decimal part, units.total(item, {{rest, unit}}, own_unit));
    if (!grows) part = std::min(part, own);
    if (grows && line != lines.back()) part = std::min(part, excess_of(ordered, own));
    line->set("shipped", quantity_value(sum_of(own, grows ? part : part.negated())));
    TRY_ASSIGN(const Decimal applied, units.total(item, {{part, own_unit}}, unit));
    rest = excess_of(rest, applied);
  }
  return {};
}

}  // namespace

bool concerns_delivery(const StockMove& move) {
  const Role source = move.from.role;
  return move.to.role == Role::departure || source == Role::returned || source == Role::provided ||
         source == Role::correction;
}

void apply_moves(Value& order, const integration::Facts& shipments,
                 const std::vector<StockMove>& moves, integration::ItemUnits& units) {
  if (items_at(order, "lines").empty()) return;
  for (const auto& [item, moved] : moved_items(shipments, moves)) {
    std::vector<Value*> lines;
    for (Value& line : order.find("lines")->items())
      if (text_of(line, "item") == item) lines.push_back(&line);
    // If the moves cannot be converted to the unit of the lines, the shipments stand.
    if (!lines.empty())
      static_cast<void>(apply_item(item, moved, std::move(lines), !shipments.empty(), units));
  }
}

}  // namespace mainstay::answers
