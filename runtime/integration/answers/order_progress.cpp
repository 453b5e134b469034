#include "runtime/integration/answers/order_progress.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/answers/question.hpp"

namespace mainstay::answers {

using json::Value;

double approximately(const Decimal& number) {
  return static_cast<double>(number.units()) / std::pow(10.0, number.scale());
}

void Progress::add(Value line, std::string_view status) {
  const auto sums = integration::line_progress(line, status);
  const std::string own = text_of(line, "requested");
  is_known = is_known && sums && line.find("quantity") != nullptr;
  lines.push_back({std::move(line), std::nullopt, own.empty() ? requested : own});
  if (!sums) return;
  Line& added = lines.back();
  added.sums = *sums;
  const auto& [quantity, shipped, cancelled, unshipped, open] = *sums;
  // The ERP's own delivered quantity is in `extension.shipped`. If a closed order states it, the
  // order's rest is cancelled.
  const bool is_stated = json::find(added.value, "/extension/shipped") != nullptr;
  erp_counts = erp_counts || is_stated;
  if (status == "closed" && is_stated)
    added.sums->cancelled = cancelled.plus(unshipped).value_or(cancelled);
  // A closed line has no open quantity, even if some of it was never shipped.
  is_closed_short = is_closed_short || open != unshipped;
  has_shipped = has_shipped || !shipped.is_zero();
  if (const double owed = approximately(shipped) + approximately(unshipped); owed > 0) {
    shares += std::clamp(approximately(shipped) / owed, 0.0, 1.0);
    due_lines += 1;
  }
  has_open = has_open || !open.is_zero();
  if (open.is_zero() || status == "draft") return;
  added.is_overdue = !added.due.empty() && added.due < today;
  if (!item.empty() && text_of(added.value, "item") != item) return;
  lacks_due = lacks_due || added.due.empty();
  if (!added.due.empty() && (first_due.empty() || added.due < first_due)) first_due = added.due;
}

json::Array Progress::line_rows(const std::string& status) const {
  const bool is_unknown = name(status) == "unknown";
  json::Array rows;
  for (const auto& [line, sums, date, is_overdue] : lines) {
    Value& row = rows.emplace_back(Value::object());
    for (const char* field : {"line", "item", "unit", "quantity", "shipped", "cancelled", "open"})
      row.set(field, string_value(text_of(line, field)));
    row.set("due", string_value(date));
    row.set("overdue", Value::boolean(is_overdue));
    if (sums) {
      row.set("quantity", quantity_value(sums->quantity));
      row.set("shipped", quantity_value(sums->shipped));
      row.set("cancelled", quantity_value(sums->cancelled));
      row.set("open", quantity_value(sums->open));
    }
    if (is_unknown || !is_known) row.set("shipped", string_value(""));
    if (is_unknown) row.set("open", string_value(""));
  }
  return rows;
}

std::string Progress::name(const std::string& status) const {
  if (status == "draft" || status == "closed" || status == "cancelled") return status;
  if (!is_known || (status == "partial" && has_open && !has_shipped)) return "unknown";
  if (has_open || lines.empty()) return has_shipped ? "partial" : "unshipped";
  if (is_closed_short) return "closed";
  return has_shipped ? "shipped" : "cancelled";
}

long Progress::percent() const {
  return std::min(std::lround(100 * shares / std::max(due_lines, 1.0)), has_open ? 99L : 100L);
}

}  // namespace mainstay::answers
