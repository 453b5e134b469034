// This file holds the entry points and the helpers that all operations share. The operations
// themselves are in the effects_*.cpp files. The code relies on these helpers from other files:
//
//   rpc_.press()      Performs a workflow transition on records, like a button in Tryton's UI.
//   clause(), list()  Build a Tryton search filter. text() and integer() build its values.
//   split_by_order()  Splits a receipt or shipment for several orders into one operation each.
//   made_by()         Returns the Tryton model (record type) that a type of operation creates.
//   is_over()         Tests whether such a record has reached its final state for the operation.
//   InventoryMove     A stock move as read from Tryton, with its product, unit and quantity.
//
// A line of an operation's document names an item and a quantity. The ERP may have planned several
// moves for that item, in different units ("uom" in Tryton). spread() decides which move gets how
// much. A piece of a line that belongs to one move is called a part.
#include "actors/adapters/tryton/effects.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "actors/adapters/tryton/effect_documents.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters::tryton {

using integration::Effect;
using integration::EffectResult;
using json::Value;

namespace {

Failure unsupported_type(const std::string& type) {
  return fail(Errc::invalid_argument,
              "the Tryton adapter does not support outbound operations of type '" + type + "'");
}

// Returns the move of `product` to fill next, or null if there is none. Here, a move's `quantity`
// is the part that is not filled yet, and the move has room while that is not zero. The order of
// preference is:
//
//   1. A move with room that has the given `origin`.
//   2. With `by_unit`, a move in `unit`, even if it is full.
//   3. The first move with room, preferably in `unit`.
//   4. The last move.
InventoryMove* next_move(std::vector<InventoryMove>& moves, Id product, Id unit, bool by_unit,
                         Id origin) {
  const auto rank = [unit, by_unit, origin](const InventoryMove& move) {
    const bool room = !move.quantity.is_zero();
    return std::tuple{room && origin != 0 && move.origin == origin, by_unit && move.unit == unit,
                      room, room && move.unit == unit};
  };
  InventoryMove* best = nullptr;
  for (InventoryMove& move : moves) {
    if (move.product != product) continue;
    if (best == nullptr || rank(move) > rank(*best) ||
        (rank(move) == rank(*best) && move.quantity.is_zero()))
      best = &move;
  }
  return best;
}

}  // namespace

Effects::Effects(JsonRpc& rpc, EffectsOptions options) : rpc_{rpc}, options_{std::move(options)} {}

EffectResult Effects::apply(const Effect& effect) {
  // All calls of the operation share one deadline. A node that takes over the adapter assumes that
  // the operation has ended by then, however many calls it needs.
  auto receipt = rpc_.together([&]() -> Receipt {
    Value last;
    for (const Effect& part : split_by_order(effect)) {
      TRY_ASSIGN(last, carry_out(part));
    }
    return last;
  });
  if (receipt && receipt->find(held_for_member) != nullptr)
    return integration::held_for(
        {json::text_of(*receipt, held_for_member), text_at(*receipt, "/reason")});
  if (receipt) return EffectResult::done(std::move(*receipt));
  return EffectResult::failed(verdict_of(receipt.error().code), receipt.error().message);
}

Effects::Receipt Effects::carry_out(const Effect& effect) {
  if (effect.type == "shipment") return ship(effect);
  if (effect.type == "stock_move") return transfer(effect);
  if (effect.type == "count") return count(effect);
  if (effect.type == "receipt") return receive(effect);
  if (effect.type == "production_report") return report_production(effect);
  if (effect.type == "order") return enter_order(effect);
  if (effect.type == "note") return write_note(effect);
  return unsupported_type(effect.type);
}

Result<std::optional<Value>> Effects::lookup(const Effect& effect) {
  if (effect.type == "production_report") {
    TRY_ASSIGN(const Production job, production(effect.document));
    if (!job.has_report()) return std::optional<Value>{};
    return std::optional<Value>{confirm_output(job)};
  }
  if (effect.type == "note") return find_note(effect);
  const std::string_view model = made_by(effect.type);
  if (model.empty()) return unsupported_type(effect.type);
  // An operation that covers several orders is performed as one part per order, in sequence. The
  // last part therefore shows whether all are done.
  TRY_ASSIGN(const auto found, find(model, split_by_order(effect).back()));
  if (!found) return std::optional<Value>{};
  TRY_ASSIGN(Value receipt, receipt_of(model, *found));
  if (!is_over(effect.type, text_at(receipt, "/state"))) return std::optional<Value>{};
  return std::optional<Value>{std::move(receipt)};
}

// --- shared helpers ---

std::string Effects::reference(const Effect& effect) const {
  return options_.reference_prefix + effect.key;
}

Result<std::optional<Id>> Effects::find(std::string_view model, const Effect& effect) {
  // An inventory count has no field "reference", so its number holds the reference.
  const std::string_view field = model == inventory ? "number" : "reference";
  TRY_ASSIGN(const Ids found,
             rpc_.search(model, list({clause(field, "=", text(reference(effect)))}), 2));
  if (found.empty()) return std::optional<Id>{};
  if (found.size() > 1)
    return fail(Errc::forbidden, "the ERP has more than one " + std::string{model} +
                                     " with the reference " + reference(effect));
  return std::optional<Id>{found[0]};
}

Result<std::string> Effects::state_of(std::string_view model, Id id) {
  TRY_ASSIGN(const json::Array rows, rpc_.read(model, {id}, {"state"}));
  if (rows.empty())
    return fail(Errc::conflict, std::string{model} + " record no longer exists in the ERP");
  return text_at(rows[0], "/state");
}

Effects::Receipt Effects::receipt_of(std::string_view model, Id id) {
  std::vector<std::string> fields{"number", "state", "_timestamp"};
  if (model != inventory) fields.emplace_back("reference");
  TRY_ASSIGN(const json::Array rows, rpc_.read(model, {id}, fields));
  if (rows.empty())
    return fail(Errc::conflict, std::string{model} + " record no longer exists in the ERP");
  Value receipt = object({{"model", text(model)}});
  for (const auto& [name, member] : rows[0].members())
    receipt.set(name == "_timestamp" ? "version" : name, member);
  return receipt;
}

// Posts the moves in the record's list field `link`, in batches of `moves_max`. Completing the
// record would otherwise post them all in one slow call. Does nothing if the moves fit in one
// batch.
Result<void> Effects::post(std::string_view model, Id id, std::string_view link) {
  TRY_ASSIGN(const json::Array rows, rpc_.read(model, {id}, {std::string{link}}));
  if (rows.empty()) return {};
  const Ids all = ids_at(rows[0], link);
  if (all.size() <= options_.moves_max) return {};
  for (std::size_t at = 0; at < all.size(); at += options_.moves_max) {
    const auto end = std::min(all.size(), at + options_.moves_max);
    TRY(rpc_.press(move_model, "do",
                   Ids{all.begin() + static_cast<std::ptrdiff_t>(at),
                       all.begin() + static_cast<std::ptrdiff_t>(end)}));
  }
  return {};
}

Result<std::vector<Effects::Line>> Effects::lines_of(const Value& document,
                                                     std::string_view location_pointer) {
  std::vector<Line> lines;
  for (const Value& given : lines_in(document)) {
    TRY_ASSIGN(Line line, line_of(given, location_pointer));
    lines.push_back(std::move(line));
  }
  return lines;
}

// Resolves one line of a document to Tryton IDs. `location_pointer` is the JSON pointer to the
// line's location code, or empty if the line cannot have a location.
Result<Effects::Line> Effects::line_of(const Value& given, std::string_view location_pointer) {
  Line line;
  TRY_ASSIGN(line.item, required(given, "/item"));
  TRY_ASSIGN(const json::Array products,
             rpc_.search_read("product.product", list({clause("code", "=", text(line.item))}),
                              {"default_uom", "default_uom.symbol", "default_uom.digits"}, 2));
  if (products.size() != 1)
    return fail(Errc::invalid_argument, "the ERP has " + std::to_string(products.size()) +
                                            " items with the code " + line.item +
                                            ", but exactly one is required");
  line.product = id_of(products[0]);
  line.origin = leading_number<Id>(text_at(given, "/order_line"));
  line.unit = line.item_unit = id_at(products[0], "default_uom");
  std::string digits = text_at(products[0], "/default_uom/digits");
  const std::string unit = text_at(given, "/unit");
  line.names_unit = !unit.empty();
  if (line.names_unit && unit != text_at(products[0], "/default_uom/symbol")) {
    TRY_ASSIGN(
        const json::Array units,
        rpc_.search_read("product.uom", list({clause("symbol", "=", text(unit))}), {"digits"}, 2));
    if (units.size() != 1)
      return fail(Errc::invalid_argument, "the ERP has no unit with the symbol " + unit);
    line.unit = id_of(units[0]);
    digits = text_at(units[0], "/digits");
  }
  TRY_ASSIGN(line.quantity, amount(given, "/quantity"));
  const auto exact = line.quantity.rescaled(leading_number<unsigned>(digits));
  if (!exact)
    return fail(Errc::invalid_argument,
                "the quantity " + line.quantity.to_string() + " of item " + line.item +
                    " has more decimal places than its unit allows in the ERP");
  line.quantity = *exact;
  if (const std::string code = location_pointer.empty() ? "" : text_at(given, location_pointer);
      !code.empty()) {
    TRY_ASSIGN(line.location, location(code));
  }
  // The lot "-" means that there is no lot.
  if (const std::string number = text_at(given, "/lot"); !number.empty() && number != "-") {
    TRY_ASSIGN(line.lot, lot(number, line.product));
  }
  return line;
}

// Converts the line's quantity to `unit`, which is fixed by an inventory count or a planned move. A
// line that names no unit is assumed to be in `unit` already. Fails if the conversion is not exact.
Result<Decimal> Effects::quantity_in(Id unit, const Line& line) {
  if (!line.names_unit || line.unit == unit) return line.quantity;
  TRY_ASSIGN(const json::Array units, rpc_.read("product.uom", {line.unit, unit},
                                                {"symbol", "category", "factor", "digits"}));
  if (units.size() != 2) return fail(Errc::conflict, "the unit no longer exists in the ERP");
  const std::size_t target = id_of(units[0]) == unit ? 0 : 1;
  const Value &from = units[1 - target], &to = units[target];
  // The ERP's factors are floating-point numbers with 12 decimal places.
  const double ratio = leading_number<double>(text_at(from, "/factor")) /
                       leading_number<double>(text_at(to, "/factor"));
  const double exact = leading_number<double>(line.quantity.to_string()) * ratio;
  const int places = leading_number<std::uint8_t>(text_at(to, "/digits"));
  const std::string digits = fmt::format("{:.{}f}", exact, places);
  // The conversion counts as exact if rounding to the target unit changes it by no more than
  // floating-point error. A quantity with six decimal places gets half a unit of its last place as
  // extra tolerance, because the hub rounds to six places. For example, 7 pieces arrive as 0.583333
  // dozen.
  const double rounding = line.quantity.scale() == 6 ? ratio * 5e-7 : 0;
  if (id_at(from, "category") == id_at(to, "category") && std::isnormal(ratio) &&
      std::abs(leading_number<double>(digits) - exact) <= exact * 1e-9 + rounding)
    return Decimal::parse(digits);
  return fail(
      Errc::invalid_argument,
      fmt::format("{} {} of item {} cannot be expressed exactly in {}, which the ERP expects here",
                  line.quantity.to_string(), text_at(from, "/symbol"), line.item,
                  text_at(to, "/symbol")));
}

// Divides the document's lines into parts that fill the planned moves in the order of their
// origins. Each part is in the unit of its move. The last move of an item also takes any excess.
// For example, a line of 15 with planned moves of 10 and 3 gives the parts 10 and 5.
//
// In the copy `moves`, a quantity is the room that is left. For each line, the steps are:
//   1. Choose a move with next_move(), and convert the rest of the line to the move's unit.
//   2. Subtract as much as fits (`taken`) from the move, and choose the next move.
//   3. If the line is used up or has no other move, its rest becomes its last part.
//   4. Otherwise, add a part of the size `taken`, and repeat with the next move.
//
// If a conversion is not exact, the function starts again, once, with `by_unit` set. A line then
// prefers moves in its own unit. All lines are redone, not only the failed line. A receipt calls
// spread() again in a later step (put_away()), and both calls must derive the same parts.
Result<std::vector<Effects::Line>> Effects::spread(const std::vector<Line>& lines,
                                                   const std::vector<InventoryMove>& planned,
                                                   bool by_unit) {
  std::vector<InventoryMove> moves = planned;
  std::ranges::sort(moves, {}, [](const InventoryMove& move) {
    return std::pair{move.origin, move.id};
  });
  std::vector<Line> parts, ordered_lines = lines;
  // Lines that name their order line go first, so that other lines do not fill their moves.
  std::stable_partition(ordered_lines.begin(), ordered_lines.end(),
                        [](const Line& line) { return line.origin != 0; });
  for (Line remainder_of_line : ordered_lines) {
    InventoryMove* move = next_move(moves, remainder_of_line.product,
                                    remainder_of_line.names_unit ? remainder_of_line.unit : 0,
                                    by_unit, remainder_of_line.origin);
    const auto has_other_unit = [&](const InventoryMove& one) {
      return one.product == remainder_of_line.product && one.unit != move->unit;
    };
    if (move != nullptr && !remainder_of_line.names_unit &&
        std::ranges::any_of(moves, has_other_unit))
      return fail(Errc::invalid_argument, "the ERP plans item " + remainder_of_line.item +
                                              " in several units, so its lines must name a unit");
    while (move != nullptr) {
      auto converted = quantity_in(move->unit, remainder_of_line);
      if (!by_unit && !converted && converted.error().code == Errc::invalid_argument)
        return spread(lines, planned, true);
      TRY_ASSIGN(remainder_of_line.quantity, std::move(converted));
      remainder_of_line.unit = move->unit;
      remainder_of_line.move = move->id;
      const Decimal taken = std::min(remainder_of_line.quantity, move->quantity);
      TRY_ASSIGN(move->quantity, move->quantity.minus(taken));
      // From here on, `move` is the next move, and `remainder_of_line.move` is the ID of the move
      // that was just filled.
      move = next_move(moves, remainder_of_line.product, remainder_of_line.unit,
                       by_unit && remainder_of_line.names_unit, remainder_of_line.origin);
      // The line is used up, or no other move can take the excess. The remainder becomes the line's
      // last part below.
      if (taken == remainder_of_line.quantity || move->id == remainder_of_line.move) break;
      parts.emplace_back(remainder_of_line).quantity = taken;
      TRY_ASSIGN(remainder_of_line.quantity, remainder_of_line.quantity.minus(taken));
    }
    parts.push_back(remainder_of_line);
  }
  return parts;
}

// Copies the document's date to `field`. If the document has no date, the field stays unset, and
// the ERP uses its current day. An ambiguous date, such as 01/02/2026, is accepted only if one of
// its readings is today. The field then stays unset too.
Result<void> Effects::set_date(Value& values, const std::string& field, const Value& document) {
  const Value* given = json::find(document, "/date");
  if (given == nullptr || given->is(json::Type::null)) return {};
  const std::string quoted = json::to_text(*given);
  if (quoted.find_first_not_of("\"0-/.:+ TZ") == std::string::npos)
    return {};  // The date is empty or all zeros.
  const auto days = readings_of(text_at(document, "/date"));
  if (days.size() == 1) {
    values.set(field, date(*days.begin()));
    return {};
  }
  if (!days.empty()) {
    TRY_ASSIGN(const Value today, rpc_.call("ir.date", "today", {}));
    if (today.is(json::Type::string) && days.contains(today.text())) return {};
  }
  return fail(Errc::invalid_argument,
              fmt::format("the date {} is {}. Convert it to YYYY-MM-DD with $date in the mapping",
                          quoted, days.empty() ? "not valid" : "ambiguous"));
}

Result<Id> Effects::find_exactly_one(std::string_view model, Value domain,
                                     const std::string& what) {
  TRY_ASSIGN(const Ids found, rpc_.search(model, std::move(domain), 2));
  if (found.size() == 1) return found[0];
  return fail(Errc::invalid_argument,
              "the ERP has " + std::string{found.empty() ? "no " : "more than one "} + what);
}

Result<Id> Effects::location(const std::string& code) {
  if (code.empty())
    return fail(Errc::invalid_argument, "the outbound operation does not name a location");
  return find_exactly_one("stock.location", list({clause("code", "=", text(code))}),
                          "location with the code " + code);
}

// Returns the ID of the lot with this number, and creates the lot if the ERP does not have it.
Result<Id> Effects::lot(const std::string& number, Id product) {
  const Value domain =
      list({clause("number", "=", text(number)), clause("product", "=", integer(product))});
  TRY_ASSIGN(const Ids found, rpc_.search("stock.lot", domain, 1));
  if (!found.empty()) return found[0];
  return rpc_.create("stock.lot",
                     object({{"number", text(number)}, {"product", integer(product)}}));
}

}  // namespace mainstay::adapters::tryton
