// The books in which a recall adds up the uses and deliveries of one lot, in one unit. This code
// does no I/O. A "job" is a production order, and an "issue" is a move of material into production.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runtime/integration/answers/moves.hpp"

namespace mainstay::answers {

// How one job used the lot.
struct JobUse {
  Decimal issued;  // The net quantity of the issues.
  Decimal out;     // The quantity that left the job again, as output or waste.
  Decimal listed;  // The quantity in the order of a job that has started.
  // The quantities in the reports, by step and counter.
  std::map<std::string, std::map<std::string, Decimal>> readings;
  bool is_named = false;  // True if a document names the lot, other than with the quantity 0.

  // Returns the element of `readings` to which the report with this key belongs.
  Decimal& reading(const std::string& key, Raw report, bool has_steps);
  // Returns the quantity in the reports. Each step may report the same material again, so the
  // largest step counts.
  Decimal reported() const;
};

// A quantity of the lot on its way to or from a customer, from one move or one shipment line.
struct Flow {
  std::string key, item, shipment, order, order_key, status, time;
  // `addressee` is the customer of a shipment that names no order. The order's customer precedes
  // it.
  std::string customer, addressee;
  std::set<std::string> shipment_keys;
  std::string site;         // The customer's location in a move.
  std::string reverses;     // The key of the move that this one corrects.
  bool is_shipped = false;  // True for a move with the reason "ship".
  // The quantity and the unit as the record states them.
  std::optional<Decimal> stated;
  std::string stated_unit;
  // Quantities in the unit of the book. `rest` is the part that no other flow has offset.
  Decimal amount, rest;
  std::size_t position = 0;  // The order in which the shipment lines were read.
};
using Flows = std::vector<Flow>;

// How the lot went to customers. A shipment with moves only names the customer, and its moves
// decide how much the customer got.
struct DeliveryBook {
  Flows departures, corrections, returns;
  Flows passed_on;      // Goods that moved on from one customer's location to another.
  Flows sent, arrived;  // The moves into transit, and out of it.
  Flows lines;          // The lines of the shipments that have left.
  Flows waiting;        // The lines of the shipments that have not left yet.
  // The shipments whose moves took the lot to a customer, and those whose moves also or only did
  // something else, such as a transfer or a correction.
  std::set<std::string> delivered, diverted;
  std::map<std::string, std::set<std::string>> sites;  // The customers' locations, by shipment.

  // Nets the moves, and offsets the departures against the lines. Afterwards, `departures` has the
  // goods that no line lists, `sent` those that are still in transit, and the `rest` of a line is
  // the part that no move confirms.
  void balance();
};

}  // namespace mainstay::answers
