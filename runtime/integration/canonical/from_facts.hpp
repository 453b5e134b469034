// Computes the derived fields of one record from related records, which are called facts
// (derived.hpp). It derives an order's lines from shipments, a production order's output from
// reports, and a lot's state from quality results. A record's key begins with the system that it
// came from, as in "erp/SO-1". A shipment "has left" if it is shipped or delivered.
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
  // The time at which the unit conversion factors are looked up. The default selects the current
  // factors.
  WallTime at = WallTime::max();
  // The revision at which the record was created, which gives the order of arrival.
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

  // Returns the index of the order line that `line` fulfills. The rules are, in this order:
  //
  //   1. The order line whose number `line` states, if it has the same item. The number is in
  //      `order_line`, or else in `line`.
  //   2. The only order line with that item.
  //
  // If neither the order nor its system knows any of the document's item codes, the number alone
  // decides. Fails with `not_found`. The message continues a sentence that begins with the
  // document's name.
  Result<std::size_t> match_line(const json::Value& line) const;

 private:
  std::vector<std::string> names_, items_;  // The line numbers and the items of the order's lines.
  // Whether the document uses the same item codes as the order, so that items can be compared.
  bool shares_codes_ = false;
};

// Removes the facts, such as shipments, that belong to one of the `rivals`, which are other orders
// with the same number. For each fact, the possible owners are narrowed down in two steps:
//
//   1. If the fact's customer or customer reference matches some of the orders, only they remain.
//   2. If one of them existed when the fact arrived and is closed, the orders that were created
//      after the fact are excluded.
//
// A fact is kept if `order` is still a possible owner. Returns false if a kept fact could also
// belong to a rival.
bool keep_own_facts(const Fact& order, const Facts& rivals, Facts& facts);

// Sets `shipped`, `open` and `status` of each order line. It sums up the lines of the shipments
// that have left, converted to the unit of the order line. A shipment that was entered in two
// systems counts once.
//
// If a shipment does not state `order_line`, its match is a guess. It is counted, but `uncounted`
// gets a warning if the quantities suggest another line of the same item. These tests allow an
// overdelivery of 10%, which is the factor Decimal{11, 1} = 1.1.
bool fill_lines(json::Value& order, const Facts& shipments, ItemUnits& units, Uncounted& uncounted);
void forget_lines(json::Value& order);

// Sets `good`, `scrap`, `rework` and `finished` of a production order. These terms apply:
//
//   step      One of the order's `segments`. Only the good parts of the last step are output,
//             but scrap and rework count in all steps. A report names its step by `segment` or
//             by `machine`. A report that matches no step is "unplaced", and counts as the last.
//   counter   A cumulative report from a machine. It counts up during one `session`, so only
//             the highest value of each session counts.
//   sheet     Any other report. Each one adds its quantities.
//
// `uncounted` gets a warning if the same parts may have been reported twice, for example by a
// counter and a sheet.
bool fill_made(json::Value& order, const Facts& reports, ItemUnits& units, Uncounted& uncounted);
void forget_made(json::Value& order);

// Sets the lot's `status` to the worst status among its quality results. It also sets `result`,
// `since` and `reason` from the result that determines this status. These terms apply:
//
//   test         A characteristic that is measured on one sample.
//   run          The number of a repetition of that test.
//   verdict      The outcome of a run, such as "passed" or "hold".
//   disposition  A decision about a result, which overrides the verdict. "released" also lifts
//                earlier runs of the same test. "rework" decides nothing, but blocks a lot
//                that has passed. Any other value rejects the lot.
bool fill_lot(json::Value& lot, const Facts& results, ItemUnits& units, Uncounted& uncounted);
void forget_lot(json::Value& lot);

}  // namespace mainstay::integration
