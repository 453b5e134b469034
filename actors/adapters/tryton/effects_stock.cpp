// Implements the Tryton adapter's "stock_move", "count" and "receipt" operations. An Effect is one
// outbound operation. Each operation creates its record unless an earlier attempt has done so, and
// then advances the record's workflow from its current state. The constants `internal`, `inventory`
// and `incoming` name the Tryton models of these three records.
//
// A goods receipt has two kinds of stock moves:
//   - Incoming moves go from the supplier to the warehouse's input zone. The origin of each is a
//     line of the purchase order.
//   - Inventory moves go from the input zone to storage locations (bins). The ERP creates them
//     when the goods are received. The origin of each is an incoming move.
//
// spread() divides the document's lines into parts, each of which belongs to one move. To assign a
// move means to reserve its stock, and to post it means to book it irreversibly. rpc_.press()
// performs a workflow transition, like a button in Tryton's UI. A list field is changed with
// commands such as ["write", ids, values] and ["create", rows].
//
// The variable `receipt` is the ID of a goods receipt. The type Receipt and receipt_of() are
// unrelated, and confirm any operation to the hub.
#include <algorithm>
#include <set>

#include "actors/adapters/tryton/effect_documents.hpp"
#include "actors/adapters/tryton/effects.hpp"

namespace mainstay::adapters::tryton {

using integration::Effect;
using json::Value;

// --- moves and counts ---

// Moves stock between two locations with an internal shipment.
Effects::Receipt Effects::transfer(const Effect& effect) {
  TRY_ASSIGN(auto shipment, find(internal, effect));
  if (!shipment) {
    // Returns are rejected. The credit note needs a return shipment in the ERP, so a plain stock
    // move would count the goods twice once a clerk completes that shipment.
    if (effect.document.find("return") != nullptr)
      return fail(Errc::forbidden,
                  "the adapter cannot post a return from a customer or to a supplier. Enter the "
                  "return shipment in the ERP, and discard the dead letter");
    TRY_ASSIGN(const Id from, location(text_at(effect.document, "/from")));
    TRY_ASSIGN(const Id to, location(text_at(effect.document, "/to")));
    TRY_ASSIGN(const std::vector<Line> lines, lines_of(effect.document, ""));
    TRY_ASSIGN(const Id company, rpc_.company());
    Value moves = Value::array();
    for (const Line& line : lines) {
      Value values = object({{"product", integer(line.product)},
                             {"uom", integer(line.unit)},
                             {"quantity", quantity(line.quantity)},
                             {"from_location", integer(from)},
                             {"to_location", integer(to)},
                             {"company", integer(company)}});
      set_lot(values, line.lot);
      moves.items().push_back(std::move(values));
    }
    TRY_ASSIGN(shipment,
               rpc_.create(internal,
                           object({{"reference", text(reference(effect))},
                                   {"from_location", integer(from)},
                                   {"to_location", integer(to)},
                                   {"company", integer(company)},
                                   {"moves", list({list({text("create"), std::move(moves)})})}})));
  }
  for (std::size_t step = 0; step < steps_max; ++step) {
    TRY_ASSIGN(const std::string state, state_of(internal, *shipment));
    if (state == "done") return receipt_of(internal, *shipment);
    if (state == "request") {
      TRY(rpc_.press(internal, "draft", {*shipment}));
    } else if (state == "draft") {
      TRY(rpc_.press(internal, "wait", {*shipment}));
    } else if (state == "waiting") {
      // The goods have already moved in the warehouse, so the moves are assigned regardless of the
      // ERP's stock level.
      TRY_ASSIGN(const json::Array rows, rpc_.read(internal, {*shipment}, {"moves"}));
      TRY(rpc_.press(move_model, "assign", rows.empty() ? Ids{} : ids_at(rows[0], "moves")));
      TRY_ASSIGN(const Value assigned, rpc_.press(internal, "assign_try", {*shipment}));
      if (!is_true(assigned))
        return fail(Errc::conflict, "the ERP could not reserve stock for the internal shipment");
    } else if (state == "assigned" || state == "shipped") {
      TRY(post(internal, *shipment, "moves"));
      TRY(rpc_.press(internal, "done", {*shipment}));
    } else {
      return fail(
          Errc::forbidden,
          "cannot complete the internal shipment, because its state in the ERP is '" + state + "'");
    }
  }
  return fail(Errc::conflict,
              "the internal shipment is still not complete in the ERP after several attempts to "
              "complete it");
}

// Records the counted quantities of one location, from which the ERP corrects its stock.
Effects::Receipt Effects::count(const Effect& effect) {
  TRY_ASSIGN(auto counted, find(inventory, effect));
  if (!counted) {
    TRY_ASSIGN(const std::string code, required(effect.document, "/location"));
    TRY_ASSIGN(const Id bin, location(code));
    TRY_ASSIGN(const std::vector<Line> lines, lines_of(effect.document, ""));
    TRY_ASSIGN(const Id company, rpc_.company());
    Value rows = Value::array();
    for (const Line& line : lines) {
      TRY_ASSIGN(const Decimal found, quantity_in(line.item_unit, line));
      Value values = object({{"product", integer(line.product)}, {"quantity", quantity(found)}});
      set_lot(values, line.lot);
      rows.items().push_back(std::move(values));
    }
    // The operation's reference is stored as the count's number. The ERP assigns its own number
    // only if none is given. "keep" leaves the stock of uncounted items unchanged.
    Value values = object({{"number", text(reference(effect))},
                           {"location", integer(bin)},
                           {"empty_quantity", text("keep")},
                           {"company", integer(company)},
                           {"lines", list({list({text("create"), std::move(rows)})})}});
    TRY(set_date(values, "date", effect.document));
    TRY_ASSIGN(counted, rpc_.create(inventory, std::move(values)));
  }
  TRY_ASSIGN(const std::string state, state_of(inventory, *counted));
  if (state == "cancelled")
    return fail(Errc::forbidden, "the inventory count was cancelled in the ERP");
  if (state != "done") {
    // complete_lines refreshes the expected quantities to the current stock, which may have changed
    // since the count was created.
    TRY(rpc_.press(inventory, "complete_lines", {*counted}));
    TRY(rpc_.press(inventory, "confirm", {*counted}));
  }
  return receipt_of(inventory, *counted);
}

// --- receipts ---

Effects::Receipt Effects::receive(const Effect& effect) {
  TRY_ASSIGN(auto receipt, find(incoming, effect));
  if (!receipt) {
    TRY_ASSIGN(receipt, make_receipt(effect));
  }
  for (std::size_t step = 0; step < steps_max; ++step) {
    TRY_ASSIGN(const std::string state, state_of(incoming, *receipt));
    if (state == "done") return receipt_of(incoming, *receipt);
    if (state == "draft") {
      TRY(set_received(*receipt, effect.document));
      TRY(rpc_.press(incoming, "receive", {*receipt}));
    } else if (state == "received") {
      TRY(put_away(*receipt, effect.document));
      TRY(post(incoming, *receipt, "inventory_moves"));
      TRY(rpc_.press(incoming, "done", {*receipt}));
    } else {
      return fail(Errc::forbidden, "the receipt is " + state + " in the ERP");
    }
  }
  return fail(
      Errc::conflict,
      "the goods receipt is still not complete in the ERP after several attempts to complete it");
}

// Creates a supplier shipment from the expected moves of the purchase order lines that have
// arrived.
Result<Id> Effects::make_receipt(const Effect& effect) {
  TRY_ASSIGN(const std::string number, required(effect.document, "/order"));
  TRY_ASSIGN(const Id order,
             find_exactly_one("purchase.purchase", list({clause("number", "=", text(number))}),
                              "purchase order " + number));
  TRY_ASSIGN(const json::Array orders,
             rpc_.read("purchase.purchase", {order}, {"party", "invoice_address", "warehouse"}));
  TRY_ASSIGN(const Ids open, rpc_.search(move_model,
                                         list({clause("purchase", "=", integer(order)),
                                               clause("state", "=", text("draft")),
                                               clause("shipment", "=", Value{})}),
                                         0));
  TRY_ASSIGN(const auto expected, read_moves(open));
  TRY_ASSIGN(const auto lines, lines_of(effect.document, "/location"));
  TRY_ASSIGN(const std::vector<Line> parts, spread(lines, expected));
  Ids arrived;
  for (const Line& part : parts) {
    if (part.move == 0)
      return fail(Errc::invalid_argument, "the ERP expects no delivery of item " + part.item +
                                              " for purchase order " + number);
    if (std::ranges::find(arrived, part.move) == arrived.end()) arrived.push_back(part.move);
  }
  TRY_ASSIGN(const Id company, rpc_.company());
  const Value& purchase = orders.at(0);
  Value values = object({{"reference", text(reference(effect))},
                         {"company", integer(company)},
                         {"supplier", integer(id_at(purchase, "party"))},
                         {"warehouse", integer(id_at(purchase, "warehouse"))},
                         {"incoming_moves", list({list({text("add"), ids(arrived)})})}});
  if (const Id address = id_at(purchase, "invoice_address"); address != 0)
    values.set("contact_address", integer(address));
  return rpc_.create(incoming, std::move(values));
}

// Sets each incoming move to the quantity that has arrived. The ERP keeps expecting the remainder.
Result<void> Effects::set_received(Id receipt, const Value& document) {
  TRY_ASSIGN(const auto moves, moves_of(incoming, receipt, "incoming_moves"));
  TRY_ASSIGN(const auto lines, lines_of(document, "/location"));
  TRY_ASSIGN(const std::vector<Line> parts, spread(lines, moves));
  TRY_ASSIGN(const json::Array rows,
             rpc_.read(incoming, {receipt}, {"warehouse_input", "warehouse_storage"}));
  if (!rows.empty() && id_at(rows[0], "warehouse_input") == id_at(rows[0], "warehouse_storage"))
    return receive_into_bins(receipt, moves, parts);
  for (const InventoryMove& move : moves) {
    Decimal arrived_quantity;
    std::set<Id> lots;
    for (const Line& part : parts) {
      if (part.move != move.id) continue;
      TRY_ASSIGN(arrived_quantity, arrived_quantity.plus(part.quantity));
      lots.insert(part.lot);
    }
    // If several lots arrived for one move, put_away() separates them later.
    const Id only_lot = lots.size() == 1 ? *lots.begin() : 0;
    if (move.quantity == arrived_quantity && (only_lot == 0 || only_lot == move.lot)) continue;
    Value values = object({{"quantity", quantity(arrived_quantity)}});
    set_lot(values, only_lot);
    TRY(rpc_.write(move_model, {move.id}, std::move(values)));
  }
  return {};
}

// Handles a warehouse without a separate input zone, for which the ERP creates no inventory moves.
// The incoming moves are split by bin and lot instead, in one transaction. A copied move keeps the
// order line and the price, but its invoice lines must be set explicitly.
Result<void> Effects::receive_into_bins(Id receipt, std::vector<InventoryMove> moves,
                                        const std::vector<Line>& parts) {
  std::vector<Pick> arrived;
  Value changes = Value::array();
  for (InventoryMove& move : moves) {
    // fits() tests whether the moves already match the goods. It compares `bin`, so that field gets
    // the destination here.
    move.bin = move.to;
    // `parts` are the received quantities, each assigned to one move. A move's first part updates
    // the move itself, and each further part becomes a copy of it.
    std::optional<Value> first;
    for (const Line& part : parts) {
      if (part.move != move.id || part.quantity.is_zero()) continue;
      arrived.push_back(
          {part.product, part.item, part.location, part.lot, part.quantity, part.unit});
      Value values = object({{"quantity", quantity(part.quantity)}});
      if (part.location != 0) values.set("to_location", integer(part.location));
      set_lot(values, part.lot);
      if (!first) {
        first = std::move(values);
        continue;
      }
      TRY_ASSIGN(const json::Array rows, rpc_.read(move_model, {move.id}, {"invoice_lines"}));
      if (!rows.empty()) values.set("invoice_lines", ids(ids_at(rows[0], "invoice_lines")));
      changes.items().push_back(list({text("copy"), ids({move.id}), std::move(values)}));
    }
    changes.items().push_back(list({text("write"), ids({move.id}),
                                    first.value_or(object({{"quantity", quantity(Decimal{})}}))}));
  }
  // The goods arrived as planned, or an earlier attempt has already split the moves.
  if (fits(arrived, moves)) return {};
  return rpc_.write(incoming, {receipt}, object({{"incoming_moves", std::move(changes)}}));
}

// Directs the received goods from the input zone to their bins. One transaction sets up an
// inventory move for each part of a line.
Result<void> Effects::put_away(Id receipt, const Value& document) {
  TRY_ASSIGN(const auto present, moves_of(incoming, receipt, "inventory_moves"));
  // The moves that the ERP created have an origin, but those that this function adds have none. If
  // a product's second or later move has no origin, an earlier attempt has therefore completed this
  // step.
  std::set<Id> products;
  for (const InventoryMove& move : present)
    if (!products.insert(move.product).second && move.origin == 0) return {};
  TRY_ASSIGN(auto lines, lines_of(document, "/location"));
  // An inventory move refers to its incoming move, whereas a document line refers to an order line.
  // Each line's `origin` is therefore replaced with the ID of that order line's incoming move.
  TRY_ASSIGN(const auto arrived, moves_of(incoming, receipt, "incoming_moves"));
  for (Line& line : lines) {
    const auto at = std::ranges::find(arrived, line.origin, &InventoryMove::origin);
    line.origin = line.origin == 0 || at == arrived.end() ? 0 : at->id;
  }
  TRY_ASSIGN(const std::vector<Line> parts, spread(lines, present));
  TRY_ASSIGN(const Id company, rpc_.company());
  Value changes = Value::array();
  for (const InventoryMove& move : present) {
    // `parts` are the received quantities, each assigned to one move. A move's first part updates
    // the move itself, and each further part becomes an additional move.
    bool first = true;
    for (const Line& part : parts) {
      if (part.move != move.id || part.quantity.is_zero() || move.state == "done") continue;
      Value values = object({{"to_location", integer(part.location == 0 ? move.to : part.location)},
                             {"quantity", quantity(part.quantity)}});
      set_lot(values, part.lot == 0 ? move.lot : part.lot);
      if (first) {
        changes.items().push_back(list({text("write"), ids({move.id}), std::move(values)}));
      } else {
        values.set("product", integer(move.product));
        values.set("uom", integer(move.unit));
        values.set("from_location", integer(move.bin));
        values.set("company", integer(company));
        changes.items().push_back(list({text("create"), list({std::move(values)})}));
      }
      first = false;
    }
  }
  if (changes.items().empty()) return {};
  return rpc_.write(incoming, {receipt}, object({{"inventory_moves", std::move(changes)}}));
}

}  // namespace mainstay::adapters::tryton
