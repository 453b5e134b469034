// The part of the recall query that reads the shipments, books their lines for the affected lots,
// and finds the customers. recall.hpp defines the terms.
#include <algorithm>
#include <optional>

#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/integration/answers/recall.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/canonical/lots.hpp"

namespace mainstay::answers {

namespace {

using json::Value;

// Returns a Flow with the fields of the shipment's header.
Flow head_of(std::string_view key, Raw shipment) {
  Flow head;
  head.key = key;
  head.shipment_keys.emplace(key);
  shipment.fields([&head](std::string_view name, Raw value) {
    if (name == "shipment") head.shipment = value.text();
    if (name == "status") head.status = value.text();
    if (name == "shipped_at") head.time = value.text();
    if (name == "order") head.order = value.text();
    if (name == "customer") head.customer = value.text();
    if (name == "extension") head.order_key = value["order_key"].text();
  });
  return head;
}

// Returns `flow`, which holds the shipment's header, for the given order. One truck can carry the
// orders of several customers, so the header's customer applies only to the header's order.
Flow for_order(Flow flow, const std::string& order, const std::string& order_key) {
  const bool has_order = !flow.order.empty() || !flow.order_key.empty();
  const bool is_other_number = !order.empty() && order != flow.order;
  const bool is_other_key = !order_key.empty() && order_key != flow.order_key;
  if (!is_other_number && !is_other_key) return flow;
  if (!has_order) flow.addressee = flow.customer;
  flow.customer.clear();
  flow.order = order;
  flow.order_key = order_key;
  return flow;
}

// Returns the shipment's header, completed with the order, item and quantity of one line.
Flow line_of(const Flow& head, Raw line) {
  Flow flow = for_order(head, line["order"].text(), line["extension"]["order_key"].text());
  flow.item = line["item"].text();
  flow.stated_unit = line["unit"].text();
  flow.stated = quantity_of_line(line);
  return flow;
}

// Returns the header for the order to which a move of the shipment belongs. If the move names no
// order, the lines of its item decide. Returns nullopt if they have several orders.
std::optional<Flow> head_for_move(const Flow& head, Raw shipment, const Flow& move) {
  if (!move.order.empty() || !move.order_key.empty())
    return for_order(head, move.order, move.order_key);
  std::map<std::pair<std::string, std::string>, Flow> orders;
  shipment["lines"].items([&](Raw line) {
    Flow own = line_of(head, line);
    if (own.item == move.item) orders.emplace(std::pair{own.order, own.order_key}, own);
  });
  if (orders.size() > 1) return std::nullopt;
  return orders.empty() ? head : orders.begin()->second;
}

}  // namespace

void Recall::index_moves(Affected& affected) {
  for (auto& [unit, account] : affected.accounts) {
    DeliveryBook& book = account.deliveries;
    for (Flows* flows : {&book.departures, &book.corrections, &book.returns, &book.sent})
      for (Flow& flow : *flows)
        if (!flow.shipment.empty()) moves_[flow.shipment].push_back(&flow);
  }
}

// Finds the departures without a lot that may have had goods of an affected lot.
void Recall::find_bare_moves() {
  for (const auto& [name, departure] : graph().bare_departures())
    if (trace().items.contains(name.second) && is_positive(departure.quantity) &&
        life_of(name.second).meets(departure.period))
      bare_moves_.insert(name);
}

// The lines of a shipment that has left decide which lots its moves had.
void Recall::explain_bare_moves(Raw shipment) {
  if (bare_moves_.empty() || !integration::has_left(shipment["status"].text())) return;
  const std::string number = shipment["shipment"].text();
  shipment["lines"].items([&](Raw line) { bare_moves_.erase({number, line["item"].text()}); });
}

// Gives the moves that name this shipment its order and customer.
void Recall::name_moves(std::string_view key, Raw shipment) {
  if (moves_.empty()) return;
  const auto moves = moves_.find(shipment["shipment"].text());
  if (moves == moves_.end()) return;
  const Flow head = head_of(key, shipment);
  for (Flow* move : moves->second) {
    const Flow named = head_for_move(head, shipment, *move).value_or(Flow{});
    if (move->shipment_keys.empty()) {
      if (move->order.empty()) move->order = named.order;
      if (move->order_key.empty()) move->order_key = named.order_key;
      move->customer = named.customer;
      move->addressee = named.addressee;
    } else if (move->customer != named.customer) {
      // Shipments of two systems have this number, so only the order can tell.
      move->customer = move->addressee = "";
    }
    move->shipment_keys.emplace(key);
  }
}

// Returns the affected lot that a shipment line names, or null. If the line's item has no lot with
// this number, the line uses another system's code for the item.
Recall::Affected* Recall::lot_of_line(const std::string& item, const std::string& number) {
  const auto named = trace().by_number.find(number);
  if (named == trace().by_number.end()) return nullptr;
  for (Affected* one : named->second)
    if (one->lot->item == item) return one;
  const Lot* own = graph().find(item, number);
  if (!item.empty() && own != nullptr && !own->is_alias()) return nullptr;
  // A product is more likely to be shipped than its material, and was reached later.
  Affected* last = named->second.back();
  if (item.empty() || last->lot->item.empty() || last->lot->has_moves) return last;
  // Without moves, nothing suggests that another code means the requested item.
  return names_item_ && last == &trace().lots.front() ? nullptr : last;
}

// If only shipments and receipts name the lot, each of their items has a lot of its own.
Recall::Affected& Recall::own_lot(Affected& affected, const std::string& item) {
  if (!is_only_listed_ || names_item_) return affected;
  return request(graph().lot(item, affected.lot->number));
}

void Recall::note_similar(const std::string& item, const std::string& number) {
  constexpr std::size_t similar_max = 20;
  if (!trace().is_known && similar_.size() < similar_max && !number.empty() &&
      integration::plain_spelling(number) == spelling_)
    similar_.emplace(item, number);
}

// A receipt shows that the lot exists. Only a move would prove its quantity.
void Recall::take_receipt(std::string_view key, Raw receipt) {
  if (receipt["status"].text() == "cancelled") return;
  receipt["lines"].items([&](Raw line) {
    const std::string number = named_lot(line["lot"].text()), item = line["item"].text();
    Affected* affected = lot_of_line(item, number);
    if (affected == nullptr) return note_similar(item, number);
    trace().is_known = true;
    own_lot(*affected, item);
    keep(row_cost);
    Value& row = receipts_.emplace_back(Value::object({{"key", string_value(key)}}));
    for (const char* name : {"receipt", "status", "supplier", "received_at"})
      row.set(name, string_value(receipt[name].text()));
    for (const char* name : {"item", "lot", "received", "unit"})
      row.set(name, string_value(line[name].text()));
  });
}

// Books the shipment's lines for the affected lots.
void Recall::take_shipment(std::string_view key, const record::Record& stored) {
  const Raw shipment{stored.value.view()};
  std::optional<Flow> head;
  bool has_untraced_lines = false;
  shipment["lines"].items([&](Raw line) {
    const std::string number = named_lot(line["lot"].text()), item = line["item"].text();
    Affected* affected = lot_of_line(item, number);
    if (affected == nullptr) {
      note_similar(item, number);
      has_untraced_lines = has_untraced_lines || number.empty() ||
                           (trace().items.contains(item) && graph().find(item, number) == nullptr);
      return;
    }
    trace().is_known = true;
    affected = &own_lot(*affected, item);
    if (!head) head = head_of(key, shipment);
    if (head->status == "cancelled") return;
    Flow flow = line_of(*head, line);
    // A collection without a schema accepts lines that name only the lot.
    if (item.empty()) flow.item = affected->lot->item;
    if (!item.empty()) trace().items.insert(item);
    const auto [unit, amount] =
        convert(*affected->lot, flow.stated.value_or(Decimal{}), flow.stated_unit,
                integration::fact_time(flow.time, stored), flow.shipment);
    flow.rest = flow.amount = amount;
    flow.position = ++lines_read_;
    keep(sizeof flow);
    spend(parse_cost_factor * row_cost);
    DeliveryBook& book = affected->accounts[unit].deliveries;
    (integration::has_left(head->status) ? book.lines : book.waiting).push_back(std::move(flow));
  });
  if (!has_untraced_lines) return;
  if (!head) head = head_of(key, shipment);
  if (integration::has_left(head->status)) note_untraced_lines(*head, stored);
}

// Handles the lines that have no lot, or a lot that no other record knows. Unless the shipment's
// moves name the lots, such goods may be from any lot of their item. The gap for lines without a
// lot is added after the scan, because a later shipment can still show that the item is affected.
void Recall::note_untraced_lines(const Flow& head, const record::Record& stored) {
  // A gap lists at most 20 names. One more shipment number is kept, so that the gap's text ends
  // with "and others".
  constexpr std::size_t numbers_max = 21;
  std::map<std::string, integration::DatedAmounts> listed;
  std::map<std::string, std::set<std::string>> untraced;  // The lot numbers, by item.
  const WallTime at = integration::fact_time(head.time, stored);
  Raw{stored.value.view()}["lines"].items([&](Raw line) {
    const Flow flow = line_of({}, line);
    if (flow.stated && flow.stated->is_zero()) return;
    listed[flow.item].push_back({flow.stated.value_or(Decimal{}), flow.stated_unit, at});
    const std::string number = named_lot(line["lot"].text());
    if (number.empty() || graph().find(flow.item, number) == nullptr)
      untraced[flow.item].insert(number);
  });
  const Period period = period_of(head.time, stored);
  for (const auto& [item, lots] : untraced) {
    std::set<std::string>& shipments = without_lot_[item];
    if (shipments.size() == numbers_max || !life_of(item).meets(period)) continue;
    const integration::DatedAmounts moved = graph().shipped_with_lot(head.shipment, item);
    integration::DatedAmounts& amounts = listed[item];
    for (const auto& one : moved) amounts.push_back({one.amount.negated(), one.unit, at});
    const auto rest = units().total(item, amounts, amounts.back().unit);
    if (!moved.empty() && rest && *rest <= Decimal{}) continue;
    for (const std::string& number : lots) {
      // An undated shipment may be older than the ledger, and than any record of its lot.
      if (!number.empty() && period.is_stated()) check_stray_number(item, number, period);
      if (number.empty() && shipments.insert(head.shipment).second) keep(head.shipment.size());
    }
  }
}

// Books a shipment that may be the ERP's copy of another. A copy counts only if neither its
// original nor the ledger shows which lots have left.
void Recall::take_possible_copy(const std::string& key) {
  const auto stored = view().find_record("shipments", key);
  if (!stored || stored->tombstone) return;
  spend(stored->value.size());
  bool has_item = false, has_lot = false;
  Raw{stored->value.view()}["lines"].items([&](Raw line) {
    has_item = has_item || trace().items.contains(line["item"].text());
    has_lot = has_lot || lot_of_line(line["item"].text(), line["lot"].text()) != nullptr;
  });
  if (!has_item && !has_lot) return;
  const integration::Fact copy = fact_of("shipments", key);
  const auto original = integration::original_of(view(), "shipments", key, copy.value);
  if (!original) return take_shipment(key, *stored);
  const std::string number = text_of(original->value, "shipment");
  originals_[key.substr(0, key.find('/') + 1) + text_of(copy.value, "shipment")] = number;
  keep(key.size() + number.size());
  bool is_counted = false;
  for (const Value& line : items_at(original->value, "lines")) {
    const std::string item = text_of(line, "item");
    const bool is_affected = lot_of_line(item, text_of(line, "lot")) != nullptr;
    has_lot = has_lot || is_affected;
    is_counted = is_counted || (is_affected && integration::has_left(original->value)) ||
                 (trace().items.contains(item) && !graph().shipped_with_lot(number, item).empty());
  }
  if (has_lot && !integration::copy_agrees("shipments", *original, copy, units()))
    add_gap(differing_copies_gap, original->key, key);
  if (has_lot && !is_counted) take_shipment(key, *stored);
}

// Takes the customer from the order, if no shipment names it.
void Recall::find_customer(Flow& flow) {
  if (!flow.customer.empty()) return;
  if (flow.order_key.empty()) {
    flow.customer = customer_of_order(flow);
  } else if (flow.order_key.size() <= limits::record_key_bytes_max && may_read("orders")) {
    const Value order = read("orders", flow.order_key);
    flow.customer = text_of(order, "customer");
    if (flow.order.empty()) flow.order = text_of(order, "order");
    asked_orders_.insert(flow.order_key.substr(flow.order_key.find('/') + 1));
  }
  if (flow.customer.empty()) flow.customer = flow.addressee;
  if (!flow.order.empty()) asked_orders_.insert(flow.order);
}

// Returns the customer of the flow's order, or "" if it is ambiguous. If several systems use the
// number, the shipments are matched to an order by the same rule as in the query for orders.
std::string Recall::customer_of_order(const Flow& flow) {
  const integration::Facts orders = linked("orders", flow.order, "");
  std::set<std::string> customers;
  for (const integration::Fact& order : orders) customers.insert(text_of(order.value, "customer"));
  if (customers.size() > 1) {
    customers.clear();
    for (const integration::Fact& order : orders) {
      integration::Facts own;
      for (const std::string& key : flow.shipment_keys) own.push_back(fact_of("shipments", key));
      keep_own_facts(order, linked("orders", flow.order, order.key), own);
      if (!own.empty()) customers.insert(text_of(order.value, "customer"));
    }
  }
  return customers.size() == 1 ? *customers.begin() : "";
}

}  // namespace mainstay::answers
