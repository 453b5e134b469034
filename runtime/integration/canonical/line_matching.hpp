// Finds the order line that a line of a shipment or receipt (the "document") fulfills, and tells
// ordered goods from additions such as pallets. Derived fields, answers and exports share these
// rules, so that they agree.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/integration/canonical/item_units.hpp"

namespace mainstay::integration {

class LineMatcher {
 public:
  // `units` must be the unit conversions of the order.
  LineMatcher(const json::Value& order, const json::Value& document, const ItemUnits& units);

  // Returns the index of the order line that `line` fulfills. The rules are, in this order:
  //
  //   1. The order line whose number `line` states, if it has the same item. The number is in
  //      `order_line`, or else in `line`.
  //   2. The only order line with that item.
  //
  // If nothing shows that the document uses the order's item codes, the number alone decides. A
  // line with an order key is matched strictly: only `order_line` states a number, rule 2 applies
  // only without it, and the item must always agree.
  //
  // Fails with `not_found`. The message continues a sentence that begins with the document's name.
  Result<std::size_t> match_line(const json::Value& line) const;

 private:
  std::vector<std::string> names_, items_;  // The line numbers and the items of the order's lines.
  json::Value header_;                      // The fields of the document that name its order.
  // Whether the document uses the same item codes as the order, so that items can be compared.
  bool shares_codes_ = false;
};

// Returns whether the line states `extension.extra = true`.
bool is_marked_extra(const json::Value& line);

// Returns whether a line is an addition to the ordered goods, such as a pallet, which counts for no
// order line. Either it is marked, or it belongs to a shipment that also has ordered goods, names
// no order line, and has a known item that the order lacks.
bool is_extra_line(const json::Value& order, const json::Value& document, const json::Value& line,
                   const ItemUnits& units);

// Finds `meant` in `names`, or returns null. Leading zeros are ignored, because one system writes
// 10 where another writes 000010.
const std::string* find_line_number(const std::vector<std::string>& names,
                                    const std::string& meant);
// Returns the field `member` of each item of the list `name`.
std::vector<std::string> texts_in_list(const json::Value& object, const char* name,
                                       const char* member);

}  // namespace mainstay::integration
