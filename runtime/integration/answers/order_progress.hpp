// The delivery progress of one sales order, for the query that lists orders. It says how much of
// the order was shipped, and when the rest is due. A Fact is a record with its key and time.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/decimal.hpp"
#include "runtime/base/json.hpp"
#include "runtime/integration/answers/moves.hpp"
#include "runtime/integration/canonical/order_lines.hpp"

namespace mainstay::answers {

// A quantity counts as smaller than another only if it is below this fraction of the other. The
// tolerance is needed because the ERP rounds converted quantities.
inline constexpr double erp_rounding = 0.999;

// Converts the number to a double.
double approximately(const Decimal& number);

// Accumulates the delivery progress of one order. Set `requested`, `today` and `item`, call add()
// for each order line, and then read name(), due() and percent(). The caller maintains `doubt`,
// `moves`, `shipments` and `differing`.
//
// A line's "unshipped" quantity is still owed to the customer. Its "open" quantity is the same, but
// is 0 once the line is closed. For example, a line of 10 with 6 shipped has 4 open. If it is then
// closed, it has 0 open and is "closed short".
struct Progress {
  struct Line {
    json::Value value;
    std::optional<integration::LineProgress> sums;  // It is unset if a quantity is invalid.
    std::string due;
    bool is_overdue = false;
  };
  std::vector<Line> lines;
  // `is_known` is false if the progress cannot be determined. The other flags are true if any line
  // has a shipped quantity, has an open quantity, or is closed short.
  bool is_known = true, has_shipped = false, has_open = false, is_closed_short = false;
  // Lines have different units, so the order's percentage is the mean of the fraction shipped on
  // each line. `shares` is the sum of these fractions, and `due_lines` is their number.
  double shares = 0, due_lines = 0;
  // The order's requested date, which applies to lines without their own date.
  std::string requested;
  std::string today;
  // If it is not empty, only the lines of this item determine when the order is due.
  std::string item;
  std::string first_due;  // The earliest due date of the open lines.
  // True if an open line has no due date.
  bool lacks_due = false;
  bool erp_counts = false;  // Whether the ERP states delivered quantities.
  std::string doubt;        // The reason why the progress is unknown.
  integration::Facts shipments;
  std::vector<StockMove> moves;        // It is empty unless they have changed a shipped quantity.
  std::vector<std::string> differing;  // The keys of documents that differ from their copies.

  // Adds one order line. If `status` is "closed" or "cancelled", the line has no open quantity.
  void add(json::Value line, std::string_view status);
  // Returns one result row per order line. A quantity that is unknown is "".
  json::Array line_rows(const std::string& status) const;
  // Returns the name of the progress, such as "partial", for an order with this stored status.
  std::string name(const std::string& status) const;
  const std::string& due() const { return first_due.empty() ? requested : first_due; }
  // Returns the percentage of the order that has been shipped. If any quantity is open, the result
  // is below 100, even after rounding.
  long percent() const;
};

}  // namespace mainstay::answers
