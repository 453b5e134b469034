// Implements the Tryton adapter's "shipment" operation, which picks, packs and completes a shipment
// to a customer. An Effect is one outbound operation.
//
// A Tryton shipment has two kinds of stock moves:
//   - Outgoing moves go from the warehouse's output zone to the customer. They state the ordered
//     quantities.
//   - Inventory moves go from storage locations (bins) to the output zone. They state where the
//     goods are taken from. The origin of each is an outgoing move.
//
// A pick is a quantity that the warehouse has really taken, according to the operation's document.
// The adapter rewrites the inventory moves to match the picks. To assign a move means to reserve
// its stock, and to post it means to book it irreversibly.
//
// These helpers are defined in other files:
//
//   rpc_.press()   Performs a workflow transition, like a button in Tryton's UI.
//   InventoryMove  Holds a move of either kind. `bin` is its source, and `to` its destination.
//   spread()       Divides the document's lines into parts, each for one outgoing move.
//   fits()         Tests whether the existing inventory moves take exactly the picks.
//   allocate()     Computes the inventory moves that the picks need.
//
// The constant `outgoing` is the name of Tryton's model for a customer shipment.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "actors/adapters/tryton/effect_documents.hpp"
#include "actors/adapters/tryton/effects.hpp"

namespace mainstay::adapters::tryton {

using integration::Effect;
using json::Value;

// Picks, packs and completes the shipment. It advances the shipment's workflow from its current
// state, so a retry continues where an earlier attempt stopped.
Effects::Receipt Effects::ship(const Effect& effect) {
  TRY_ASSIGN(const Id shipment, claim_shipment(effect));
  for (std::size_t step = 0; step < steps_max; ++step) {
    TRY_ASSIGN(const std::string state, state_of(outgoing, shipment));
    if (state == "done") return receipt_of(outgoing, shipment);
    if (state == "draft") {
      TRY(rpc_.press(outgoing, "wait", {shipment}));
    } else if (state == "waiting" || state == "assigned") {
      TRY(pick(shipment, effect));
    } else if (state == "picked") {
      TRY(rpc_.press(outgoing, "pack", {shipment}));
    } else if (state == "packed") {
      TRY(post(outgoing, shipment, "outgoing_moves"));
      TRY(rpc_.press(outgoing, "done", {shipment}));
    } else {
      return fail(Errc::forbidden, "the shipment is " + state + " in the ERP");
    }
  }
  return fail(
      Errc::conflict,
      "the shipment is still not complete in the ERP after several attempts to complete it");
}

// Finds the shipment that the operation refers to, and writes the operation's reference on it. This
// is the first change, so that a retry finds the same shipment.
Result<Id> Effects::claim_shipment(const Effect& effect) {
  TRY_ASSIGN(const auto own, find(outgoing, effect));
  if (own) return *own;
  const std::string number = text_at(effect.document, "/shipment");
  const std::string order = text_at(effect.document, "/order");
  Value domain = Value::array();
  if (!number.empty()) {
    domain = list({clause("number", "=", text(number))});
  } else if (!order.empty()) {
    TRY_ASSIGN(const Id id, find_exactly_one(sale, list({clause("number", "=", text(order))}),
                                             "order " + order));
    TRY_ASSIGN(const json::Array rows, rpc_.read(sale, {id}, {"shipments"}));
    // Selects the order's open shipments that no other operation has claimed.
    domain = list({clause("id", "in", ids(rows.empty() ? Ids{} : ids_at(rows[0], "shipments"))),
                   clause("state", "in", list({text("draft"), text("waiting"), text("assigned")})),
                   list({text("OR"), clause("reference", "=", Value{}),
                         clause("reference", "not like", text(options_.reference_prefix + "%"))})});
  } else {
    return fail(Errc::invalid_argument, "the outbound operation must name a shipment or an order");
  }
  TRY_ASSIGN(const json::Array found, rpc_.search_read(outgoing, std::move(domain),
                                                       {"reference", "state", "_timestamp"}, 2));
  if (found.empty())
    return fail(Errc::invalid_argument,
                "the ERP has no open shipment " + (number.empty() ? "for order " + order : number));
  const Id id = id_of(found[0]);
  const std::string other = text_at(found[0], "/reference");
  if (other.starts_with(options_.reference_prefix) || text_at(found[0], "/state") == "done")
    return fail(Errc::forbidden,
                "shipment " + number + " was already shipped with the reference '" + other + "'");
  // Optimistic locking makes the write fail if the shipment has changed since it was read.
  const Value version = object(
      {{std::string{outgoing} + "," + std::to_string(id), text(text_at(found[0], "/_timestamp"))}});
  TRY(rpc_.write(outgoing, {id}, object({{"reference", text(reference(effect))}}),
                 {{"_timestamp", version}}));
  return id;
}

Result<std::vector<InventoryMove>> Effects::moves_of(std::string_view model, Id shipment,
                                                     const std::string& link) {
  TRY_ASSIGN(const json::Array rows, rpc_.read(model, {shipment}, {link}));
  if (rows.empty()) return fail(Errc::conflict, "the shipment no longer exists in the ERP");
  return read_moves(ids_at(rows[0], link));
}

Result<std::vector<InventoryMove>> Effects::read_moves(const Ids& which) {
  TRY_ASSIGN(json::Array found, rpc_.read(move_model, which, move_fields()));
  std::vector<InventoryMove> moves;
  for (Value& row : found) {
    if (text_at(row, "/state") == "cancelled") continue;
    TRY(round_quantities(row));
    TRY_ASSIGN(const Decimal quantity, quantity_of(row));
    moves.push_back({.id = id_of(row),
                     .product = id_at(row, "product"),
                     .unit = id_at(row, "uom"),
                     .bin = id_at(row, "from_location"),
                     .lot = id_at(row, "lot"),
                     .quantity = quantity,
                     .origin = referred(text_at(row, "/origin")),
                     .to = id_at(row, "to_location"),
                     .state = text_at(row, "/state")});
  }
  std::ranges::sort(moves, {}, &InventoryMove::id);
  return moves;
}

// Converts the document's lines to picks, each in the unit of a planned move.
Result<std::vector<Pick>> Effects::picks_of(Id shipment, const Effect& effect) {
  TRY_ASSIGN(const std::vector<Line> lines, lines_of(effect.document, "/location"));
  TRY_ASSIGN(const auto ordered, moves_of(outgoing, shipment, "outgoing_moves"));
  TRY_ASSIGN(const std::vector<Line> parts, spread(lines, ordered));
  std::vector<Pick> picks;
  picks.reserve(parts.size());
  // A pick is tied to its outgoing move only if the document's line names an order line.
  for (const Line& part : parts)
    picks.push_back({part.product, part.item, part.location, part.lot, part.quantity, part.unit,
                     part.origin == 0 ? 0 : part.move});
  return picks;
}

// Advances the shipment from the state "waiting" or "assigned" to "picked". Its moves are first
// adjusted to match the picked quantities exactly.
Result<void> Effects::pick(Id shipment, const Effect& effect) {
  // A document without lines ships everything as the ERP has planned it.
  const bool as_planned = effect.document.find("lines") == nullptr;
  TRY_ASSIGN(std::vector<InventoryMove> present, moves_of(outgoing, shipment, "inventory_moves"));
  std::vector<Pick> picks;
  if (!as_planned) {
    TRY_ASSIGN(picks, picks_of(shipment, effect));
  }
  if (!as_planned && !fits(picks, present)) {
    TRY(rewrite_moves(shipment, picks, present));
    TRY_ASSIGN(present, moves_of(outgoing, shipment, "inventory_moves"));
  }
  // A pick that names a bin has physically happened, so its move is assigned regardless of the
  // ERP's stock level. For the other moves, assign_try below lets the ERP choose a bin.
  Ids moves_to_assign;
  for (const InventoryMove& move : present) {
    const bool named = std::any_of(picks.begin(), picks.end(), [&move](const Pick& one_pick) {
      return one_pick.product == move.product && one_pick.bin == move.bin;
    });
    if (move.state == "draft" && named) moves_to_assign.push_back(move.id);
  }
  TRY(rpc_.press(move_model, "assign", moves_to_assign));
  TRY_ASSIGN(const std::string state, state_of(outgoing, shipment));
  if (state != "assigned") {
    TRY_ASSIGN(const Value assigned, rpc_.press(outgoing, "assign_try", {shipment}));
    if (!is_true(assigned))
      return fail(Errc::conflict, "the ERP does not have enough stock to reserve for the shipment");
  }
  TRY(post(outgoing, shipment, "inventory_moves"));
  TRY(rpc_.press(outgoing, "pick", {shipment}));
  return {};
}

// Rewrites the shipment's inventory moves (`present`) so that they match `picks`. The steps are:
//   1. Decide where the picks without a bin are taken from.
//   2. Read the quantities that the open outgoing moves need (`wanted`).
//   3. Compute the inventory moves (`needed`). A move with an ID reuses an existing move.
//   4. Release the reservations, and then update, create and delete the moves in one call.
Result<void> Effects::rewrite_moves(Id shipment, std::vector<Pick> picks,
                                    const std::vector<InventoryMove>& present) {
  TRY_ASSIGN(const json::Array rows,
             rpc_.read(outgoing, {shipment}, {"outgoing_moves", "warehouse_storage"}));
  if (rows.empty()) return fail(Errc::conflict, "the shipment no longer exists in the ERP");
  // A pick without a bin normally uses the bin of the item's first move. If the item is reserved in
  // several bins (`scattered`) and the picks exceed the first bin's quantity, the pick gets the
  // whole storage zone as its source instead. The ERP then chooses the bins when it assigns the
  // move.
  std::map<Id, Id> first_bin;
  std::set<Id> scattered;
  // The quantity left in the first bin, by product and unit.
  std::map<std::pair<Id, Id>, Decimal> spare;
  for (const InventoryMove& move : present) {
    Decimal& here = spare[{move.product, move.unit}];
    if (first_bin.emplace(move.product, move.bin).first->second == move.bin) {
      TRY_ASSIGN(here, here.plus(move.quantity));
    } else {
      scattered.insert(move.product);
    }
  }
  for (const Pick& picked : picks) {
    if (picked.bin != 0 && picked.bin != first_bin[picked.product]) continue;
    Decimal& here = spare[{picked.product, picked.unit}];
    TRY_ASSIGN(here, here.minus(picked.quantity));
  }
  for (Pick& picked : picks)
    if (picked.bin == 0 && scattered.contains(picked.product) &&
        spare[{picked.product, picked.unit}].is_negative())
      picked.bin = id_at(rows[0], "warehouse_storage");
  TRY_ASSIGN(json::Array rows_out,
             rpc_.read(move_model, ids_at(rows[0], "outgoing_moves"), move_fields()));
  std::vector<Wanted> wanted;
  for (Value& row : rows_out) {
    if (!is_open(row)) continue;
    TRY(round_quantities(row));
    TRY_ASSIGN(const Decimal quantity, quantity_of(row));
    wanted.push_back({id_of(row), id_at(row, "product"), id_at(row, "uom"), quantity});
  }
  TRY_ASSIGN(const std::vector<InventoryMove> needed, allocate(picks, wanted, present));
  // Assigned moves are reset to "draft" before they are changed. Moves that are not reused are
  // deleted.
  Ids assigned_moves, unused_moves;
  for (const InventoryMove& move : present) {
    if (move.state == "done")
      return fail(Errc::forbidden,
                  "cannot update the shipment, because the ERP has already posted stock moves for "
                  "it that differ from the picked items");
    if (move.state != "draft") assigned_moves.push_back(move.id);
    if (!std::ranges::contains(needed, move.id, &InventoryMove::id))
      unused_moves.push_back(move.id);
  }
  TRY(rpc_.press(move_model, "draft", assigned_moves));
  TRY_ASSIGN(const Id company, rpc_.company());
  Value changes = Value::array();
  for (const InventoryMove& need : needed) {
    Value values =
        object({{"from_location", integer(need.bin)}, {"quantity", quantity(need.quantity)}});
    set_lot(values, need.lot);
    if (need.id != 0) {
      changes.items().push_back(list({text("write"), ids({need.id}), std::move(values)}));
      continue;
    }
    values.set("product", integer(need.product));
    values.set("uom", integer(need.unit));
    values.set("to_location", integer(need.to));
    values.set("origin", reference_to(move_model, need.origin));
    values.set("company", integer(company));
    changes.items().push_back(list({text("create"), list({std::move(values)})}));
  }
  if (!unused_moves.empty()) changes.items().push_back(list({text("delete"), ids(unused_moves)}));
  return rpc_.write(outgoing, {shipment}, object({{"inventory_moves", std::move(changes)}}));
}

}  // namespace mainstay::adapters::tryton
