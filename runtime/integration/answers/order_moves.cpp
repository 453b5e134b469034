#include "runtime/integration/answers/order_moves.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/canonical/order_lines.hpp"
#include "runtime/record/draft.hpp"

namespace mainstay::answers {

namespace {

using json::Value;

// What the moves of an order say about one item.
struct MovedItem {
  integration::DatedAmounts kept;        // The net quantity that the customer has.
  integration::DatedAmounts taken_back;  // The returns and the corrections.
  std::set<std::string> lines;           // The order lines that the latter name.
};

bool counts_for_order(const StockMove& move) {
  if (move.to.role != Role::departure && move.from.role != Role::correction)
    return move.is_owed_again;
  // A correction is usually followed by a new departure, which only the order's name finds.
  return !move.order.empty() || !move.order_key.empty();
}

std::map<std::string, MovedItem> moved_items(const std::vector<StockMove>& moves) {
  std::map<std::string, MovedItem> items;
  for (const StockMove& move : moves) {
    MovedItem& item = items[move.to.item];
    const Decimal change = shipped_by(move);
    item.kept.push_back({change, move.to.unit, move.period.to});
    if (move.to.role == Role::departure && !change.is_negative()) continue;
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

// Returns true if the move takes goods to a customer, or back from one.
bool concerns_delivery(const StockMove& move) {
  const Role source = move.from.role;
  return move.to.role == Role::departure || source == Role::returned || source == Role::provided ||
         source == Role::correction;
}

bool may_have_open_lines(const Value& order) {
  const std::string status = text_of(order, "status");
  return status != "draft" && status != "closed" && status != "cancelled" &&
         std::ranges::any_of(items_at(order, "lines"), [](const Value& line) {
           return integration::amount_in(line, "shipped").value_or(Decimal{}) <
                  integration::amount_in(line, "quantity").value_or(Decimal{});
         });
}

}  // namespace

Decimal shipped_by(const StockMove& move) {
  return move.to.role == Role::departure ? move.quantity : move.quantity.negated();
}

// The ledger's indexes find the returns, corrections and reversals, and later the other moves of an
// order. Without them, the whole ledger is scanned.
void OrderMoves::plan_moves() {
  is_planned_ = true;
  then_read_all_locations();
  const auto note = [this](std::string_view key, const record::Record& stored) {
    const StockMove move = classified(view(), "stock_moves", locations(), key, stored);
    if (!concerns_delivery(move)) return;
    for (const std::string* name : {&move.order, &move.order_key, &move.shipment}) {
      if (name->empty()) continue;
      keep(name->size() + key.size());
      moves_.emplace(*name, key);
    }
  };
  const auto reason = index_of("stock_moves", "data/reason");
  const auto reverses = index_of("stock_moves", "data/extension/reverses");
  has_indexes_ = reason && reverses && index_of("stock_moves", "data/order") &&
                 index_of("stock_moves", "data/extension/order_key");
  if (!has_indexes_) return then_scan_index("stock_moves", std::nullopt, "", note);
  for (const char* name : {"return", "correction"})
    then_scan_index("stock_moves", reason, name, note);
  for (const std::uint16_t index : {*reverses, record::reversal_index})
    then_scan_index("stock_moves", index, "", note);
}

// Returns the order's moves to and from its customer. A number identifies the order only if
// `is_unique`, and a shipment only if all its lines belong to the order. A finished order without
// returns or corrections needs no moves.
std::vector<StockMove> OrderMoves::moves_of(const std::string& key, const Value& order,
                                            const integration::Facts& shipments, bool is_unique) {
  const std::string number = text_of(order, "order");
  std::set<std::string> keys;
  const auto add_noted = [&](const std::string& name) {
    for (auto [at, end] = moves_.equal_range(name); at != end; ++at) keys.insert(at->second);
  };
  add_noted(number);
  add_noted(key);
  for (const integration::Fact& one : shipments) add_noted(text_of(one.value, "shipment"));
  if (keys.empty() && !(has_indexes_ && may_have_open_lines(order))) return {};
  const auto add_indexed = [&](const char* field, const std::string& name) {
    const auto listed = keys_in("stock_moves", index_of("stock_moves", field), string_value(name));
    keys.insert(listed.begin(), listed.end());
  };
  add_indexed("data/order", number);
  add_indexed("data/extension/order_key", key);
  std::map<std::string, bool> is_whole;  // By shipment number.
  for (const integration::Fact& one : shipments)
    is_whole[text_of(one.value, "shipment")] = std::ranges::all_of(
        items_at(one.value, "lines"),
        [&](const Value& line) { return integration::order_of_line(one.value, line) == number; });
  std::vector<StockMove> moves;
  for (const std::string& one : keys) {
    const auto stored = view().find_record("stock_moves", one);
    if (!stored) continue;
    spend(row_cost + stored->value.size());
    StockMove move = classified(view(), "stock_moves", locations(), one, *stored);
    const auto shipment = is_whole.find(move.shipment);
    const bool is_shipped = shipment != is_whole.end();
    const bool is_named = move.order.empty() ? is_shipped && shipment->second
                                             : move.order == number && (is_unique || is_shipped);
    if (concerns_delivery(move) && counts_for_order(move) &&
        (move.order_key.empty() ? is_named : move.order_key == key))
      moves.push_back(std::move(move));
  }
  return moves;
}

std::vector<StockMove> OrderMoves::apply_moves(const std::string& key, Value& order,
                                               const integration::Facts& shipments,
                                               bool is_unique) {
  std::vector<StockMove> moves = moves_of(key, order, shipments, is_unique);
  if (moves.empty() || items_at(order, "lines").empty()) return {};
  const Value before = order;
  for (const auto& [item, moved] : moved_items(moves)) {
    std::vector<Value*> lines;
    for (Value& line : order.find("lines")->items())
      if (text_of(line, "item") == item) lines.push_back(&line);
    // If the moves cannot be converted to the unit of the lines, the shipments stand.
    if (!lines.empty())
      static_cast<void>(apply_item(item, moved, std::move(lines), !shipments.empty(), units(key)));
  }
  if (order == before) moves.clear();
  return moves;
}

bool OrderMoves::apply_at_once(const record::StateReader& state, const std::string& key,
                               Value& order, const integration::Facts& shipments, bool is_unique) {
  then([&] {
    if (!is_planned_) plan_moves();
    then([&] { apply_moves(key, order, shipments, is_unique); });
  });
  return advance(state, SIZE_MAX).has_value();
}

}  // namespace mainstay::answers
