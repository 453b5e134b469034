// Counts and deducts the delivered part of an order. A stored line has the order line's number,
// item and unit, the quantity that the ERP `stated`, and the total that shipments or receipts
// `moved`.
#include "runtime/integration/hub/outbound/open_rest.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/canonical/line_amounts.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/outbound/finished.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

using DeliveredLineName = std::array<std::string, 3>;

DeliveredLineName delivered_line_name(const Value& line) {
  return {text_of(line, "line"), text_of(line, "item"), text_of(line, "unit")};
}

// Lowers the quantity in the field `name`, if there is one, but not below zero.
void lower_quantity(Value& object, const char* name, const Decimal& amount) {
  const auto quantity = stated_amount(object, name);
  if (!quantity) return;
  const Decimal left = quantity->minus(amount).value_or(Decimal{});
  object.set(name, Value::string(std::max(left, Decimal{}).to_string()));
}

// The fields about progress shrink too, so that the line looks as if only the rest was ordered.
void deduct_from_line(Value& line, const Decimal& stated, const Decimal& moved) {
  const Decimal delivered = std::max(stated, moved);
  lower_quantity(line, "quantity", delivered);
  lower_quantity(line, "shipped", moved);
  lower_quantity(line, "open", delivered.minus(moved).value_or(Decimal{}));
  lower_quantity(line, "received", stated);
  if (Value* extension = line.find("extension")) lower_quantity(*extension, "shipped", stated);
}

}  // namespace

DeliveredPart count_delivered_part(const record::StateReader& view, const RecordVersion& order) {
  Value value = order.value();
  LineQuantities totals = moved_totals(view, order.collection, order.key, value);
  json::Array lines;
  for (const Value& line : json::items_at(value, "lines")) {
    const Decimal stated = stated_delivery(order.collection, value, line).value_or(Decimal{});
    const Decimal moved = totals[text_of(line, "line")];
    if (std::max(stated, moved) <= Decimal{}) continue;
    Value& stored = lines.emplace_back(Value::object());
    for (const char* name : {"line", "item", "unit"})
      stored.set(name, Value::string(text_of(line, name)));
    stored.set("stated", Value::string(stated.to_string()));
    stored.set("moved", Value::string(moved.to_string()));
  }
  DeliveredPart part;
  if (!lines.empty()) part.row = Value::object({{"lines", Value::array(std::move(lines))}});
  part.is_certain = fill_derived(view, order.collection, order.key, value).empty();
  return part;
}

std::string delivered_part_key(const std::string& adapter, const RecordVersion& order) {
  return "%delivered/" + effect_key(adapter, order.collection + "/" + order.key);
}

Value delivered_part_of(const record::StateReader& view, const std::string& adapter,
                        const RecordVersion& version) {
  if (!is_trade_order(version.collection)) return {};
  return find_value(view, hub::states, delivered_part_key(adapter, version)).value_or(Value{});
}

Value delivered_part_of(const ExportPlan& plan) {
  if (!is_trade_order(plan.version.collection)) return {};
  return plan.row(hub::states, delivered_part_key(plan.adapter, plan.version)).value_or(Value{});
}

std::string deduct_delivered_part(const Value& row, std::string_view collection, Value& order) {
  std::map<DeliveredLineName, const Value*> unmatched;
  for (const Value& stored : json::items_at(row, "lines"))
    unmatched.emplace(delivered_line_name(stored), &stored);
  if (unmatched.empty() || json::items_at(order, "lines").empty()) return "";
  std::string defect;
  std::set<std::string> other_items;
  json::Array rest;
  for (Value line : json::items_at(order, "lines")) {
    const auto stored = unmatched.extract(delivered_line_name(line));
    if (stored.empty()) {
      other_items.insert(text_of(line, "item"));
      rest.push_back(std::move(line));
      continue;
    }
    const Decimal stated = stated_amount(*stored.mapped(), "stated").value_or(Decimal{});
    if (stated_delivery(collection, order, line).value_or(stated) < stated)
      defect = fmt::format("line '{}' states less as delivered than when its open rest was sent",
                           text_of(line, "line"));
    deduct_from_line(line, stated, stated_amount(*stored.mapped(), "moved").value_or(Decimal{}));
    if (is_above_zero(line, "quantity")) rest.push_back(std::move(line));
  }
  // A delivered line may simply be gone. If its item is still ordered, it may have moved instead.
  for (const auto& [name, stored] : unmatched)
    if (other_items.contains(text_of(*stored, "item")))
      defect = fmt::format("line '{}' has another number or unit than when its open rest was sent",
                           name.front());
  order.set("lines", Value::array(std::move(rest)));
  return defect;
}

}  // namespace mainstay::integration
