#include "runtime/integration/hub/purge/finished_status.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/canonical/order_lines.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

// Returns whether the line still has an open quantity. The shipped quantity from the order's own
// system overrides the hub's, because that system knows which returns it expects to replace.
bool awaits_delivery(Value line, std::string_view status) {
  if (const Value* stated = json::find(line, "/extension/shipped");
      stated != nullptr && stated->is(json::Type::string))
    line.erase("shipped");
  const auto progress = line_progress(line, status);
  return !progress || !progress->open.is_zero();
}

}  // namespace

bool has_status(const Value& value, std::initializer_list<std::string_view> statuses) {
  return std::ranges::find(statuses, std::string_view{text_of(value, "status")}) != statuses.end();
}

bool awaits_deliveries(const Value& stored, const Value& counted) {
  const json::Array& lines = json::items_at(stored, "lines");
  for (std::size_t i = 0; i < lines.size(); ++i)
    if (awaits_delivery(json::items_at(counted, "lines")[i], deciding_status(stored, lines[i])))
      return true;
  return has_status(stored, {"partial"});
}

bool is_finished_document(const std::string& collection, const Value& value) {
  if (collection == "shipments") return has_status(value, {"shipped", "delivered", "cancelled"});
  if (collection == "receipts") return has_status(value, {"received", "put_away", "cancelled"});
  if (collection == "lot_status") return has_status(value, {"released"});
  if (collection == "production_orders")
    return has_status(value, {"completed", "closed", "aborted"}) ||
           json::flag_at(value, "finished");
  if (collection != "orders" && collection != "purchase_orders") return true;
  const auto is_closed = [](const Value& part) {
    return has_status(part, {"closed", "cancelled"});
  };
  const json::Array& lines = json::items_at(value, "lines");
  // With `derived` set, the hub has calculated the line statuses. If goods are still due, those
  // statuses are ignored, and only the order's own status counts.
  if (collection == "orders" && json::flag_at(value, "derived") && awaits_deliveries(value, value))
    return is_closed(value);
  return is_closed(value) || (!lines.empty() && std::ranges::all_of(lines, is_closed));
}

}  // namespace mainstay::integration
