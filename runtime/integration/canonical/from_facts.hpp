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

#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/integration/canonical/item_units.hpp"
#include "runtime/integration/canonical/line_matching.hpp"
#include "runtime/integration/canonical/order_references.hpp"

namespace mainstay::integration {

// Messages for users about facts that could not be counted, or that may be counted wrongly.
using Uncounted = std::vector<std::string>;

// Sets `shipped`, `open` and `status` of each order line. It sums up the lines of the shipments
// that have left, converted to the unit of the order line. A shipment that was entered in two
// systems counts once, and an addition such as a pallet counts for no line.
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
// The good parts of unplaced reports count only for one machine or segment, unless the order or the
// report has `extension.parallel`. The others are held, and the order keeps its `finished` and at
// least its `good`. `uncounted` names them, and the parts that may have been reported twice, for
// example by a counter and a sheet.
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
// Returns the results that decide about one item of the lot: its own, and those that name no item.
// The latter are left out if a later release of any item has lifted them.
Facts results_for_item(const Facts& results, const std::string& item);

}  // namespace mainstay::integration
