// Decides which order a shipment, receipt, response or production report (a "fact") belongs to. A
// fact names its order by number in `order`, or exactly by record key in `extension.order_key`. A
// line can name another order than its header in the same ways.
#pragma once

#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/time.hpp"
#include "runtime/record/state.hpp"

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

// Returns the number of the order to which a line of a shipment or receipt belongs.
std::string order_of_line(const json::Value& document, const json::Value& line);

// Returns the key of the order to which a line belongs, or "" if the document states none. With a
// null `line`, it returns the key in the header.
std::string order_key_of(const json::Value& document, const json::Value& line = {});
// Returns each order key that the header or a line states, once.
std::vector<std::string> order_keys_of(const json::Value& document);

// Returns the collection of the orders that a shipment, receipt or response refers to.
const char* orders_for(const json::Value& document);

// Adds the number of each order that the document names only by its key. If that order is unknown,
// the key stands in for the number.
void add_order_numbers(const record::StateReader& view, json::Value& document);

// Reduces `facts` to what belongs to `order`. An order key decides alone: whatever states this
// order's key gets its number, and whatever states another key is removed.
//
// A fact that states only a number may belong to one of the `rivals`, which are other orders with
// the same number. The possible owners are narrowed down in two steps:
//
//   1. If the fact's customer or customer reference matches some of the orders, only they remain.
//   2. If one of them existed when the fact arrived and is closed, the orders that were created
//      after the fact are excluded.
//
// A fact is kept if `order` is still a possible owner. Returns false if a kept fact could also
// belong to a rival.
bool keep_own_facts(const Fact& order, const Facts& rivals, Facts& facts);

}  // namespace mainstay::integration
