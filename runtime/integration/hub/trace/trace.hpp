// Builds the trace of a business object from one of its numbers, such as that of an order, a
// production order or a shipment. The trace lists the received messages, the record versions, the
// outbound operations and the dead letters in time order. From the given number, it first follows
// the relations up to the containing objects, and then down to all their parts.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// Returns whether the caller may read a collection.
using MaySee = std::function<bool(std::string_view collection)>;

// Returns the object {"key", "complete", "events"} for GET /v1/trace/{key}. `events` is empty if
// nothing is known about the key.
json::Value trace_of(const record::StateReader& view, const MaySee& may_see,
                     const std::string& key);

// The records and the hub's rows that make up a trace.
struct TraceParts {
  struct Row {
    std::string collection, key;
    json::Value value;
  };
  std::set<std::pair<std::string, std::string>> records;  // Pairs of collection and key.
  std::vector<Row> rows;
  bool complete = true;
  // Two subsets of `records`: those that the key itself names, and the production orders that only
  // made a lot which the document uses.
  std::set<std::pair<std::string, std::string>> named = {}, lot_origins = {};
};
TraceParts trace_parts(const record::StateReader& view, const MaySee& may_see,
                       const std::string& key);

}  // namespace mainstay::integration
