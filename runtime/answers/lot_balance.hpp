// Compares the stock moves of one lot with the documents that mention it, such as production
// reports and shipments. A ledger always balances with itself, so only this comparison proves that
// a product recall has found every use of the lot. This code does no I/O.
//
// The comparison offsets matching quantities against each other. For example, a move of 10 and a
// shipment line of 7 leave the move with a `rest` of 3, which is unexplained.
//
// A "job" is a production order. An "issue" is a stock move of material into production.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runtime/base/decimal.hpp"

namespace mainstay::answers {

// A quantity of a lot, taken from one stock move or from one line of a document.
struct Flow {
  std::string key, item;
  std::string document;  // The number of the shipment or the production order, or "".
  std::string order, customer, status, time;
  // These fields are set only for a stock move. `from` and `to` are its locations, but `to` is
  // empty if the target is a customer's location. `reverses` is the key of the move that it
  // corrects.
  std::string from, to, reverses;
  // Flows with the same document and counter are readings of one running total.
  std::string counter;
  std::string step;  // The step of the job. Each step may report the same material again.
  // True for a departure to a customer whose target is nevertheless a stock location.
  bool ends_in_stock = false;
  // The quantity and the unit as the record states them.
  std::optional<Decimal> stated;
  std::string stated_unit;
  // All flows of an item have the same unit, unless a conversion factor is missing.
  std::string unit;
  // Quantities in `unit`. `rest` is the part that no other flow has offset yet.
  Decimal amount, rest;
};
using Flows = std::vector<Flow>;

// Rounds a sum of converted quantities to six decimal places. Unit conversions keep twelve places,
// so that a sum is rounded only once, by this function.
Decimal rounded_sum(const Decimal& sum);
inline bool has_rest(const Flow& flow) {
  return !rounded_sum(flow.rest).is_zero();
}

// The moves and documents that show how production used one lot.
struct ProductionBook {
  Flows issues;
  Flows unused, made;  // The moves out of production: material that came back unused, and products.
  // The material that production reports, unfinished orders and finished orders list. A report
  // replaces the planned material of an unfinished order.
  Flows reported, planned, finished;

  // The fields below are results, which uses() sets. `unbooked`, `direct` and `at_line` differ as
  // in these examples for one job:
  //
  //   issued  reported  in its order   unbooked  direct  at_line
  //   10      7         -              0         0       3
  //   4       7         -              3         3       0
  //   4       no report 7              0         3       0
  //
  // `unbooked` is reported material that has no matching issue. `amount` is the job's reported
  // total.
  Flows unbooked;
  // Material used without an issue. This is `unbooked`, plus the quantities that orders without
  // reports list beyond their issues.
  Flows direct;
  Flows at_line;  // Material that was issued to a job, and neither reported as used nor returned.
  // True if the reports show that issued material is still in production.
  bool has_leftovers = false;
  // True if a job received material, but no report states how much of it the job used.
  bool is_unreported = false;

  // Matches the issues that name no job with the uses in the documents. Returns the net quantity
  // that each job used. A quantity that belongs to no job is returned with an empty `document`.
  Flows uses();
};

// The quantity of the lot that was produced or purchased, according to the ledger and to the
// documents.
struct ArrivalBook {
  Flows moves;
  Flows reported;  // The good output (excluding scrap) that jobs reported.
  // The lines of goods receipts. Here, `step` identifies the system that sent the receipt.
  Flows received;
  bool has_scrap = false;

  // Returns the quantities by which the documents exceed the moves. In each result, `amount` is the
  // total that the documents state. `used` lists output that another job consumed directly, which
  // needs no move.
  Flows unbooked(Flows used);
};

// The moves and documents that show how one lot went to customers.
struct DeliveryBook {
  Flows departures, corrections, returns;  // The stock moves to and from customers.
  Flows delivered;                         // The lines of the shipments that have left.
  Flows waiting;                           // The lines of the shipments that have not left yet.
  Flows passed_on;  // Goods that moved on from one customer location to another.
  // Departures whose target is a stock location of the plant. balance() sets this field.
  Flows still_in_stock;
  std::map<std::string, std::set<std::string>> sites;  // The locations that each shipment went to.

  // Offsets the departures against the shipments. Afterwards, `departures` holds only the moves
  // that no shipment lists. Returns the quantities by which the moves of a documented shipment
  // exceed its lines.
  Flows balance();
};

}  // namespace mainstay::answers
