#include "runtime/answers/order_progress.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "runtime/answers/question.hpp"
#include "runtime/base/json_members.hpp"

namespace mainstay::answers {

namespace {

using json::Value;

}  // namespace

double approximately(const Decimal& number) {
  return static_cast<double>(number.units()) / std::pow(10.0, number.scale());
}

void Progress::add(const Value& line, std::string_view status) {
  Value row = Value::object();
  for (const char* name : {"line", "item", "unit", "quantity", "shipped", "cancelled", "open"})
    row.set(name, string_value(text_of(line, name)));
  const std::string own = text_of(line, "requested");
  row.set("due", string_value(own.empty() ? requested : own));
  row.set("overdue", Value::boolean(false));
  if (!fill(row, line, status)) is_known = false;
  lines.push_back(std::move(row));
}

Result<void> Progress::fill(Value& row, const Value& line, std::string_view status) {
  TRY_ASSIGN(const auto sums, integration::line_progress(line, status));
  const auto& [quantity, shipped, cancelled, unshipped, open] = sums;
  // The ERP's own delivered quantity is in `extension.shipped`.
  const bool is_stated = json::find(line, "/extension/shipped") != nullptr;
  erp_counts = erp_counts || is_stated;
  // A closed line has no open quantity, even if some of it was never shipped.
  is_closed_short = is_closed_short || open != unshipped;
  row.set("quantity", quantity_value(quantity));
  row.set("shipped", quantity_value(shipped));
  // If a closed order states how much was delivered, its rest is cancelled.
  const bool is_rest_cancelled = status == "closed" && is_stated;
  TRY_ASSIGN(const Decimal withdrawn, cancelled.plus(is_rest_cancelled ? unshipped : Decimal{}));
  row.set("cancelled", quantity_value(withdrawn));
  row.set("open", quantity_value(open));
  is_known = is_known && line.find("quantity") != nullptr;
  has_shipped = has_shipped || !shipped.is_zero();
  has_open = has_open || !open.is_zero();
  if (!open.is_zero() && status != "draft") note_due(row);
  if (const double owed = approximately(shipped) + approximately(unshipped); owed > 0) {
    shares += std::clamp(approximately(shipped) / owed, 0.0, 1.0);
    due_lines += 1;
  }
  return {};
}

void Progress::note_due(Value& row) {
  const std::string date = text_of(row, "due");
  row.set("overdue", Value::boolean(!date.empty() && date < today));
  if (!item.empty() && text_of(row, "item") != item) return;
  lacks_due = lacks_due || date.empty();
  if (!date.empty() && (first_due.empty() || date < first_due)) first_due = date;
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
