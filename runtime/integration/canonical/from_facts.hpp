// Computes the derived fields of one record from related records, which are called facts
// (derived.hpp). It derives an order's lines from shipments, a production order's output from
// reports, and a lot's state from quality results.
//
// Each fill function returns whether it derived anything, and the matching forget function removes
// the derived fields. They never overwrite the fields that they read, such as a line's `cancelled`,
// which belongs to the external system. A fact that cannot be counted is described in `Uncounted`,
// and does not block the other facts.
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
// Messages for users about facts that could not be counted, or that may be counted wrongly.
using Uncounted = std::vector<std::string>;

// Returns the number of the order to which a line of a shipment or receipt belongs.
std::string order_of_line(const json::Value& document, const json::Value& line);

// Finds the order lines that the lines of one shipment or receipt fulfill.
class LineMatcher {
 public:
  // `units` must be the unit conversions of the order.
  LineMatcher(const json::Value& order, const json::Value& document, const ItemUnits& units);

  // Returns the index of the order line that `line` names, if its item agrees. Otherwise it returns
  // the only order line with that item. If neither the order nor its system knows any of the
  // document's item codes, the line number alone decides. Fails with `not_found`, and the message
  // is meant to follow the document's name.
  Result<std::size_t> match_line(const json::Value& line) const;

 private:
  std::vector<std::string> names_, items_;  // The line numbers and the items of the order's lines.
  bool shares_codes_ = false;
};

// Removes the facts that belong to one of the `rivals`, which are the other orders with the same
// number. A fact is assigned by its customer or its reference, or to a closed order if no other
// order existed when the fact arrived. Returns false if a remaining fact could also belong to a
// rival.
bool keep_own_facts(const Fact& order, const Facts& rivals, Facts& facts);

// Sets `shipped`, `open` and `status` of each order line.
bool fill_lines(json::Value& order, const Facts& shipments, ItemUnits& units, Uncounted& uncounted);
void forget_lines(json::Value& order);

// Sets `good`, `scrap`, `rework` and `finished` of a production order.
bool fill_made(json::Value& order, const Facts& reports, ItemUnits& units, Uncounted& uncounted);
void forget_made(json::Value& order);

// Sets the lot's `status`. It also sets `result`, `since` and `reason` from the quality result that
// determines this status.
bool fill_lot(json::Value& lot, const Facts& results, ItemUnits& units, Uncounted& uncounted);
void forget_lot(json::Value& lot);

}  // namespace mainstay::integration
