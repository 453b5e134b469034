#include "runtime/integration/hub/outbound/finished.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/canonical/line_amounts.hpp"
#include "runtime/integration/canonical/lookup.hpp"
#include "runtime/integration/canonical/order_references.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

LineQuantities shipped_totals(const record::StateReader& view, std::string_view key, Value order) {
  // The stored progress can be missing or outdated, because the hub adds it after a client's write.
  static_cast<void>(fill_derived(view, "orders", key, order));
  LineQuantities totals;
  for (const Value& line : items_at(order, "lines"))
    totals[text_of(line, "line")] = quantity_at(line, "/shipped").value_or(Decimal{});
  return totals;
}

// Adds one receipt to the totals of a purchase order. The receipt's instruction has already matched
// its lines with the order's, and converted their units.
void add_receipt(const Instruction& receipt, const std::string& number, LineQuantities& totals) {
  if (receipt.due != Due::start) return;
  const json::Array& lines = items_at(receipt.document, "order_lines");
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const auto is_unsure = [at = "/order_lines/" + std::to_string(i)](const UnknownField& field) {
      return field.object == at && field.name == "quantity";
    };
    if (text_of(lines[i], "receiver_order") != number ||
        std::ranges::any_of(receipt.unknown, is_unsure))
      continue;
    Decimal& total = totals[text_of(lines[i], "line")];
    total = total.plus(quantity_at(lines[i], "/quantity").value_or(Decimal{})).value_or(total);
  }
}

// The order's own system may have a copy of each receipt from a warehouse. Its receipts are
// therefore added up separately, and the larger total of each line counts.
LineQuantities received_totals(const record::StateReader& view, std::string_view key,
                               const Value& order) {
  const std::string number = text_of(order, "order");
  const InstructionReceiver erp{
      std::string{key.substr(0, key.find('/'))}, {}, [](const auto&...) { return true; }};
  LineQuantities own, totals;
  const auto is_for_order = [&](Value receipt) {
    add_order_numbers(view, receipt);
    return std::ranges::any_of(items_at(receipt, "lines"), [&](const Value& line) {
      return order_of_line(receipt, line) == number;
    });
  };
  const std::string quoted = '"' + number + '"';
  // A line can name another order than its header, which no index covers. Searching the text is
  // much faster than parsing it, but works only without escape sequences.
  view.scan_records("receipts", "", "", [&](std::string_view at, const record::Record& stored) {
    const std::string_view text = stored.value.view();
    if (!text.contains(quoted) && !text.contains(key) && !text.contains('\\')) return true;
    const Value value = json::parse(text).value_or(Value{});
    if (!is_for_order(value)) return true;
    const Fact receipt{std::string{at}, value, fact_time(value, stored)};
    add_receipt(instruction_for(view, "receipts", receipt, erp), number,
                system_prefix(at) == system_prefix(key) ? own : totals);
    return true;
  });
  for (const auto& [line, total] : own) totals[line] = std::max(totals[line], total);
  return totals;
}

void set_cancelled(std::string_view collection, Value& line, const Decimal& quantity) {
  const Value cancelled = Value::object({{"cancelled", Value::string(quantity.to_string())}});
  // The schema of purchase orders has no field `cancelled`.
  json::merge(line, collection == "orders" ? cancelled : Value::object({{"extension", cancelled}}));
}

bool is_delivered_in_full(std::string_view collection, const Value& order) {
  const auto is_done = [&](const Value& line) {
    const Decimal stated = stated_delivery(collection, order, line).value_or(Decimal{});
    const Decimal shipped = quantity_at(line, "/shipped").value_or(Decimal{});
    return std::max(stated, shipped) >= net_ordered(line);
  };
  const auto is_wanted = [](const Value& line) { return !net_ordered(line).is_zero(); };
  const json::Array& lines = items_at(order, "lines");
  return std::ranges::any_of(lines, is_wanted) && std::ranges::all_of(lines, is_done);
}

bool is_carried_out(std::string_view collection, const Value& order) {
  const std::string status = text_of(order, "status");
  if (collection == "production_orders")
    return status == "completed" || status == "closed" || flag_at(order, "finished");
  return is_trade_order(collection) &&
         (status == "closed" || is_delivered_in_full(collection, order));
}

struct OrderCount {
  std::size_t closed = 0, others = 0;
};

// Counts the orders that a booking names by their key, or else by their number.
OrderCount count_orders_of(const record::StateReader& view, std::string_view collection,
                           const Value& delivery) {
  const char* orders = collection == "shipments"  ? "orders"
                       : collection == "receipts" ? "purchase_orders"
                                                  : "production_orders";
  OrderCount count;
  const auto add = [&](const Value& order) {
    const bool is_closed = collection == "production_reports"
                               ? is_carried_out(orders, order)
                               : text_of(order, "status") == "closed";
    ++(is_closed ? count.closed : count.others);
    return true;
  };
  const std::string key = order_key_of(delivery);
  if (key.empty()) {
    scan_by(
        view, orders, "order", text_of(delivery, "order"), "",
        [&add](std::string_view, const Value& order, const record::Record&) { return add(order); });
  } else if (key.size() <= limits::record_key_bytes_max) {
    if (const auto order = record::find_value(view, orders, key)) add(*order);
  }
  return count;
}

bool states_rest(std::string_view collection, const Value& order) {
  return is_trade_order(collection) && text_of(order, "status") == "closed" &&
         std::ranges::any_of(items_at(order, "lines"), [&](const Value& line) {
           const auto stated = stated_delivery(collection, order, line);
           return stated && *stated < net_ordered(line);
         });
}

bool has_moved_for_order(std::string_view collection, const Value& value) {
  return moved_field(collection) != nullptr && due_of(collection, value) == Due::start &&
         !(text_of(value, "order").empty() && order_key_of(value).empty());
}

}  // namespace

std::optional<Decimal> stated_delivery(std::string_view collection, const Value& order,
                                       const Value& line) {
  if (collection == "purchase_orders") return quantity_at(line, "/received");
  const auto stated = quantity_at(line, "/extension/shipped");
  return stated || flag_at(order, "derived") ? stated : quantity_at(line, "/shipped");
}

LineQuantities moved_totals(const record::StateReader& view, std::string_view collection,
                            std::string_view key, const Value& order) {
  return collection == "orders" ? shipped_totals(view, key, order)
                                : received_totals(view, key, order);
}

std::vector<Decimal> closing_quantities(std::string_view collection, const Value& order) {
  if (!is_trade_order(collection) || text_of(order, "status") != "closed") return {};
  std::vector<Decimal> quantities;
  bool is_short = false;
  for (const Value& line : items_at(order, "lines")) {
    const Decimal net = net_ordered(line);
    quantities.push_back(std::min(net, stated_delivery(collection, order, line).value_or(net)));
    is_short = is_short || quantities.back() < quantity_at(line, "/quantity").value_or(Decimal{});
  }
  if (!is_short) quantities.clear();
  return quantities;
}

Value with_rest_cancelled(const record::StateReader& view, std::string_view collection,
                          std::string_view key, Value order) {
  if (!states_rest(collection, order)) return order;
  LineQuantities moved = moved_totals(view, collection, key, order);
  for (Value& line : order.find("lines")->items()) {
    const auto stated = stated_delivery(collection, order, line);
    if (!stated) continue;
    const Decimal delivered = std::max(*stated, moved[text_of(line, "line")]);
    const auto rest = quantity_at(line, "/quantity").value_or(Decimal{}).minus(delivered);
    if (rest && delivered < net_ordered(line)) set_cancelled(collection, line, *rest);
  }
  return order;
}

bool holds_work_documents(std::string_view collection) {
  return is_trade_order(collection) || moved_field(collection) != nullptr ||
         collection == "production_orders" || collection == "production_reports";
}

bool is_booking(const RecordVersion& version) {
  if (version.record.tombstone) return false;
  if (version.collection == "production_reports") return !flag_at(version.value(), "cumulative");
  return moved_field(version.collection) != nullptr &&
         due_of(version.collection, version.value()) == Due::start;
}

bool is_ledger(const record::StateReader& view, const std::string& collection) {
  const auto declared =
      record::find_value(view, record::system_collection::collections, collection);
  return declared && text_of(*declared, "kind") == "ledger";
}

bool holds_bookings(const record::StateReader& view, const std::string& collection) {
  return moved_field(collection) != nullptr || collection == "production_reports" ||
         is_ledger(view, collection);
}

bool is_finished_document(const record::StateReader& view, const RecordVersion& version) {
  const std::string& collection = version.collection;
  const Value value = version.value();
  const bool is_delivery = moved_field(collection) != nullptr;
  if (!is_delivery && !is_trade_order(collection) && collection != "production_orders")
    return false;
  const std::string status = text_of(value, "status");
  if (is_called_off(value) || is_carried_out(collection, value) || status == "delivered" ||
      status == "put_away")
    return true;
  if (!has_moved_for_order(collection, value)) return false;
  const OrderCount orders = count_orders_of(view, collection, value);
  return orders.closed != 0 && orders.others == 0;
}

bool is_cleanup(const record::StateReader& view, const RecordVersion& version) {
  const auto before = version.record.tombstone ? version_before(view, version) : std::nullopt;
  if (!before) return false;
  const Value value = before->value();
  if (version.collection == "production_reports" || has_moved_for_order(version.collection, value))
    return count_orders_of(view, version.collection, value).others == 0;
  return is_carried_out(version.collection, value);
}

}  // namespace mainstay::integration
