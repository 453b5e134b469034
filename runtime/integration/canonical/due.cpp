// Decides which action the state of a record requires from a receiver. instruction.hpp declares
// these rules, and line_amounts.hpp declares the functions that read their quantities.
#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/canonical/line_amounts.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

// The ERP can close an order before its goods have moved. An order that was closed short is
// therefore sent as a change, because a withdrawal would also cancel the goods that are still due.
Due due_of_closed_order(const Value& order) {
  const json::Array& lines = items_at(order, "lines");
  const auto has_rest = [](const Value& line) { return is_above_zero(line, "open"); };
  const auto is_cut = [](const Value& line) {
    return net_ordered(line) < stated_amount(line, "quantity").value_or(Decimal{});
  };
  const bool has_shipped = flag_at(order, "derived") && std::ranges::none_of(lines, has_rest);
  return has_shipped || std::ranges::any_of(lines, is_cut) ? Due::change : Due::nothing;
}

Due due_of_order(const Value& order, const std::string& status, bool is_sale) {
  const auto is_void = [](const Value& line) { return net_ordered(line).is_zero(); };
  if (order.find("lines") != nullptr && std::ranges::all_of(items_at(order, "lines"), is_void))
    return Due::withdrawal;
  if (status == "confirmed" || status == "released") return Due::start;
  if (status == "partial") return Due::change;
  if (status == "closed") return due_of_closed_order(order);
  return status == "exception" && !is_sale ? Due::change : Due::withdrawal;
}

// Returns the action that is due for a production order.
Due due_of_job(const Value& job, const std::string& status) {
  // After the final production report, only the statuses "aborted" and "firm" have an effect.
  if (status != "aborted" && status != "firm" && flag_at(job, "finished")) return Due::nothing;
  if (flag_at(job, "held")) return Due::withdrawal;
  if (status == "firm" || status == "dispatched") return Due::start;
  return status == "running" ? Due::change : Due::withdrawal;
}

}  // namespace

Result<Decimal> stated_amount(const Value& object, const char* name) {
  const Value* found = object.find(name);
  if (found != nullptr && (found->is(Type::string) || found->is(Type::number)))
    return Decimal::parse(found->text());
  return fail(Errc::not_found, fmt::format("a line has no field '{}'", name));
}

std::optional<Decimal> quantity_at(const Value& object, const char* pointer) {
  const Value* field = json::find(object, pointer);
  if (field == nullptr || !(field->is(Type::string) || field->is(Type::number))) return {};
  const auto quantity = Decimal::parse(field->text());
  return quantity ? std::optional{*quantity} : std::nullopt;
}

bool is_above_zero(const Value& object, const char* name) {
  return stated_amount(object, name).value_or(Decimal{}) > Decimal{};
}

Decimal net_ordered(const Value& line, const char* gross) {
  if (text_of(line, "status") == "cancelled") return {};
  const Decimal ordered = stated_amount(line, gross).value_or(Decimal{});
  // The schema of purchase orders has no field `cancelled`, so their lines keep it in `extension`.
  const Value* extension = line.find("cancelled") == nullptr ? line.find("extension") : nullptr;
  const auto net = ordered.minus(
      stated_amount(extension != nullptr ? *extension : line, "cancelled").value_or(Decimal{}));
  return net && *net > Decimal{} && ordered > Decimal{} ? *net : Decimal{};
}

bool has_left(std::string_view status) {
  return status == "shipped" || (status == "delivered" && !MUTANT(rule_delivered_has_not_left));
}

bool is_called_off(const Value& value) {
  const std::string status = text_of(value, "status");
  return status == "cancelled" || status == "aborted";
}

const char* moved_field(std::string_view collection) {
  if (collection == "shipments") return "shipped";
  return collection == "receipts" ? "received" : nullptr;
}

Due due_of(std::string_view collection, const Value& value) {
  const std::string status = text_of(value, "status");
  if (collection == "orders" || collection == "purchase_orders")
    return due_of_order(value, status, collection == "orders");
  if (collection == "production_orders") return due_of_job(value, status);
  const char* moved = moved_field(collection);
  if (moved == nullptr) return Due::start;
  const json::Array& lines = items_at(value, "lines");
  const auto is_zero = [moved](const Value& line) {
    // A missing quantity does not count as zero.
    return stated_amount(line, moved).value_or(Decimal{1, 0}).is_zero();
  };
  if (!lines.empty() && std::ranges::all_of(lines, is_zero)) return Due::withdrawal;
  const bool has_moved = has_left(status) || status == "received" || status == "put_away";
  return has_moved ? Due::start : Due::withdrawal;
}

}  // namespace mainstay::integration
