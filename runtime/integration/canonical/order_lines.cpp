#include "runtime/integration/canonical/order_lines.hpp"

#include <algorithm>
#include <map>

#include "runtime/base/json_members.hpp"

namespace mainstay::integration {

using json::Value;

Result<Decimal> amount_in(const Value& line, std::string_view name) {
  const Value* amount = line.find(name);
  if (amount == nullptr) return Decimal{};
  return Decimal::parse(amount->is(json::Type::string) ? amount->text() : json::to_text(*amount));
}

bool is_blocked_line(const Value& line) {
  const Value* extension = line.find("extension");
  return extension != nullptr && flag_at(*extension, "blocked");
}

void apply_responses(Value& order, const Facts& responses) {
  Value* lines = order.find("lines");
  if (lines == nullptr || !lines->is(json::Type::array)) return;
  std::map<std::string, const Value*> stated;
  for (const auto& response : responses)
    if (number_at(response.value, "revision") == number_at(order, "revision"))
      for (const Value& line : items_at(response.value, "lines"))
        stated[text_of(line, "line")] = &line;
  for (Value& line : lines->items()) {
    const auto at = stated.find(text_of(line, "line"));
    if (at == stated.end() || !line.is(json::Type::object) || is_blocked_line(line)) continue;
    const std::string unit = text_of(*at->second, "unit");
    if (!unit.empty() && unit != text_of(line, "unit")) continue;
    const Value* ordered = at->second->find("ordered");
    // Without revision numbers, a response cannot be tied to a version of the order. If it states
    // another ordered quantity than the order line has, the order may have changed since, so the
    // response is ignored for this line.
    if (ordered != nullptr && order.find("revision") == nullptr &&
        amount_in(*at->second, "ordered").value_or(Decimal{}) !=
            amount_in(line, "quantity").value_or(Decimal{}))
      continue;
    if (ordered != nullptr) line.set("quantity", *ordered);
    if (const Value* cancelled = at->second->find("cancelled")) line.set("cancelled", *cancelled);
  }
}

std::string deciding_status(const Value& order, const Value& line) {
  const std::string own = text_of(line, "status");
  return own == "cancelled" || (own == "closed" && !flag_at(order, "derived"))
             ? own
             : text_of(order, "status");
}

Result<LineProgress> line_progress(const Value& line, std::string_view status) {
  LineProgress sums;
  TRY_ASSIGN(sums.quantity, amount_in(line, "quantity"));
  TRY_ASSIGN(sums.shipped, amount_in(line, "shipped"));
  if (json::find(line, "/extension/shipped") != nullptr)
    sums.shipped =
        std::max(sums.shipped, amount_in(*line.find("extension"), "shipped").value_or(Decimal{}));
  TRY_ASSIGN(Decimal withdrawn, amount_in(line, "cancelled"));
  if (is_blocked_line(line)) withdrawn = {};
  TRY_ASSIGN(const Decimal rest, sums.quantity.minus(std::min(sums.shipped, sums.quantity)));
  sums.cancelled = status == "cancelled" ? rest : std::min(withdrawn, rest);
  TRY_ASSIGN(sums.unshipped, rest.minus(sums.cancelled));
  if (status != "closed") sums.open = sums.unshipped;
  return sums;
}

}  // namespace mainstay::integration
