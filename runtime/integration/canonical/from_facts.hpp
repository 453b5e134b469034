// What follows from facts in one record: the lines of an order, what was made for a production
// order, the state of a lot (derived.hpp). The functions say whether anything follows; they never
// write what they read, as `cancelled` of a line, its counterpart's word. What of the facts cannot
// be counted is named for people, and holds up nothing but itself.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/integration/canonical/item_units.hpp"

namespace mainstay::integration {

struct Fact {
  std::string key;
  json::Value value;
  WallTime at = WallTime::max();  // See fact_time().
  record::Revision created = UINT64_MAX;
};
using Facts = std::vector<Fact>;
using Uncounted = std::vector<std::string>;

// The number of the order that a line of a shipment or receipt belongs to.
std::string order_of_line(const json::Value& document, const json::Value& line);

// Finds the order lines that the lines of one shipment or receipt fulfill.
class LineMatcher {
 public:
  // `units` must be those of the order.
  LineMatcher(const json::Value& order, const json::Value& document, const ItemUnits& units);

  // Returns the index of the named line if its item agrees, or else that of the only line with the
  // item. If the order and its system know none of the document's item codes, the number alone
  // decides. Errors: not_found, with a message that continues after the document's name.
  Result<std::size_t> match_line(const json::Value& line) const;

 private:
  std::vector<std::string> names_, items_;  // Of the order's lines.
  bool shares_codes_ = false;
};

// `rivals` are the other orders with the same number. Removes the facts that belong to one of them,
// by their customer or reference, or because only a closed order existed when they arrived. Returns
// false if the order of some fact cannot be told.
bool keep_own_facts(const Fact& order, const Facts& rivals, Facts& facts);

// Of each line: shipped, open, status.
bool fill_lines(json::Value& order, const Facts& shipments, ItemUnits& units, Uncounted& uncounted);
void forget_lines(json::Value& order);

// good, scrap, rework, finished
bool fill_made(json::Value& order, const Facts& reports, ItemUnits& units, Uncounted& uncounted);
void forget_made(json::Value& order);

// status, and of the result that decides: result, since, reason
bool fill_lot(json::Value& lot, const Facts& results, ItemUnits& units, Uncounted& uncounted);
void forget_lot(json::Value& lot);

}  // namespace mainstay::integration
