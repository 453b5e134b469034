// Performs outbound operations in the Tryton ERP, so that each takes effect only once. An Effect is
// one outbound operation.
//
// Tryton has no idempotency keys. Instead, each record that the adapter creates carries the
// operation's key as its reference, and the adapter searches for that reference before it creates
// the record. The record's state then determines the remaining steps. A single writer can therefore
// restart any operation from the beginning at any time. Production reports carry running totals
// instead of increments, and the adapter compares these totals with the quantity already posted.
//
// A move is Tryton's record of a quantity of one product that goes from one location to another. A
// planned move is a move that the ERP has created for an order. To post a move means to set it to
// "done", which changes the stock and cannot be undone. A move's origin is the record that caused
// it, such as an order line. A bin is a storage location.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/tryton/json_rpc.hpp"
#include "actors/adapters/tryton/picking.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters::tryton {

struct EffectsOptions {
  std::string reference_prefix = "HUB:";
  // The maximum number of stock moves to post in one call. The ERP's run time grows faster than
  // linearly with their number.
  std::size_t moves_max = 20;
  // Whether output that another user has posted is a part of the reported total.
  bool includes_foreign_output = false;
};

class Effects {
 public:
  // `rpc` must outlive this.
  Effects(JsonRpc& rpc, EffectsOptions options);

  integration::EffectResult apply(const integration::Effect& effect);
  // Returns the receipt if the operation has already been completed in the ERP.
  Result<std::optional<json::Value>> lookup(const integration::Effect& effect);

 private:
  // The confirmation of an operation for the hub. It is unrelated to the goods receipts below.
  using Receipt = Result<json::Value>;
  // One line of an operation's document, with its codes resolved to Tryton IDs.
  struct Line {
    std::string item;
    Id product = 0;
    // The unit of `quantity`.
    Id unit = 0;
    // The product's default unit.
    Id item_unit = 0;
    // The document states the line's unit. Otherwise `unit` starts as the default unit.
    bool names_unit = false;
    Id location = 0;
    Id lot = 0;
    Decimal quantity;
    // The ID of the order line, or 0. The planned move with this origin is filled first.
    Id origin = 0;
    // The ID of the ERP's planned stock move that this line fills, as chosen by spread(). It is 0
    // if no planned move has the item.
    Id move = 0;
  };

  // A Tryton production order together with the figures of one production report. The quantities
  // are in the unit of the product's output move.
  struct Production {
    json::Value order;
    json::Array outputs;  // The output moves of the order's own product, sorted by ID.
    // The ordered quantity, the quantity posted so far, and the reported total of good parts.
    Decimal planned, posted, good;
    // The ordered quantity and the reported parts including scrap, both in the order's unit.
    Decimal ordered, made;
    // This is the order's last report, which completes the order.
    bool is_final = false;
    bool is_last_foreign = false;  // Another user has posted the latest output.

    // Returns whether the ERP already reflects this report.
    bool has_report() const;
  };

  // carry_out() dispatches to one of the next seven functions by the operation's type.
  Receipt carry_out(const integration::Effect& effect);
  Receipt ship(const integration::Effect& effect);
  Receipt transfer(const integration::Effect& effect);
  Receipt count(const integration::Effect& effect);
  Receipt receive(const integration::Effect& effect);
  Receipt report_production(const integration::Effect& effect);
  Receipt enter_order(const integration::Effect& effect);
  Receipt write_note(const integration::Effect& effect);

  // --- shipments ---
  // Claims the ERP's shipment for this operation by writing the operation's reference on it.
  Result<Id> claim_shipment(const integration::Effect& effect);
  // Makes the shipment's moves match the picked goods, and advances it to the state "picked".
  Result<void> pick(Id shipment, const integration::Effect& effect);
  // Converts the document's lines to picks. `present` holds the shipment's existing moves.
  Result<std::vector<Pick>> picks_of(Id shipment, const integration::Effect& effect);
  Result<void> rewrite_moves(Id shipment, std::vector<Pick> picks,
                             const std::vector<InventoryMove>& present);
  // Returns the moves in the shipment's list field `link`, without cancelled moves, sorted by ID.
  Result<std::vector<InventoryMove>> moves_of(std::string_view model, Id shipment,
                                              const std::string& link);
  Result<std::vector<InventoryMove>> read_moves(const Ids& which);
  // --- goods receipts ---
  // Creates the supplier shipment from the planned moves of the purchase order.
  Result<Id> make_receipt(const integration::Effect& effect);
  // Sets each move from the supplier to the quantity that has arrived.
  Result<void> set_received(Id receipt, const json::Value& document);
  // Splits the moves from the supplier by bin and lot, in a warehouse without an input zone.
  Result<void> receive_into_bins(Id receipt, std::vector<InventoryMove> moves,
                                 const std::vector<Line>& parts);
  // Directs the received goods from the input zone to their bins.
  Result<void> put_away(Id receipt, const json::Value& document);
  // --- production ---
  // Reads the production order that a report names, and totals its posted output.
  Result<Production> production(const json::Value& document);
  // Returns the receipt for a report that the ERP already reflects.
  json::Value confirm_output(const Production& job) const;
  Result<void> post_output(const Production& job);
  Result<void> finish_production(const Production& job);
  // --- orders ---
  // These two functions return the field values for creating a sales order and each of its lines.
  Result<json::Value> order_values(const integration::Effect& effect);
  Result<json::Value> order_line(const json::Value& head, const Line& line,
                                 const json::Value& given);

  // --- notes ---
  Result<std::optional<json::Value>> find_note(const integration::Effect& effect);
  Result<json::Value> note_target(const json::Value& document);

  // --- shared helpers ---
  // Returns the text that identifies the operation in the ERP, which is the prefix and its key.
  std::string reference(const integration::Effect& effect) const;
  // Returns the ID of the record that carries the operation's reference, or nothing if there is
  // none. It is an error if several records carry it.
  Result<std::optional<Id>> find(std::string_view model, const integration::Effect& effect);
  Result<std::string> state_of(std::string_view model, Id id);
  Receipt receipt_of(std::string_view model, Id id);
  // Posts the moves in the record's list field `link` in batches, if there are more than
  // `moves_max`.
  Result<void> post(std::string_view model, Id id, std::string_view link);
  // `location_pointer` is the JSON pointer to a line's location code, or empty if there is none.
  Result<std::vector<Line>> lines_of(const json::Value& document,
                                     std::string_view location_pointer);
  Result<Line> line_of(const json::Value& line, std::string_view location_pointer);
  // Converts the line's quantity to `unit`, and fails if the result is not exact.
  Result<Decimal> quantity_in(Id unit, const Line& line);
  // Distributes the lines over the planned moves, and splits a line that fills several moves. The
  // moves are normally filled in sequence. With `by_unit`, a line first fills the moves in its own
  // unit.
  Result<std::vector<Line>> spread(const std::vector<Line>& lines,
                                   const std::vector<InventoryMove>& planned, bool by_unit = false);
  Result<void> set_date(json::Value& values, const std::string& field, const json::Value& document);
  // `domain` is a Tryton search filter, and `what` describes the record for the error message.
  Result<Id> find_exactly_one(std::string_view model, json::Value domain, const std::string& what);
  Result<Id> location(const std::string& code);
  Result<Id> lot(const std::string& number, Id product);

  JsonRpc& rpc_;
  const EffectsOptions options_;
};

}  // namespace mainstay::adapters::tryton
