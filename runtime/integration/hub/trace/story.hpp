// The whole story of one thing, by any of the numbers that people follow it by (of the order, a
// job, a shipment): what came in, which records that made, what was done outside, what is parked,
// in the order of time. From a number the story goes up to what it is a part of, then down to all
// parts.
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

// Whether the reader of the story may see a collection.
using MaySee = std::function<bool(std::string_view collection)>;

// {"key", "complete", "events"}, as GET /v1/trace/{key} shows it; no events: nothing is known under
// the key.
json::Value story_of(const record::StateReader& view, const MaySee& may_see,
                     const std::string& key);

// The records and the hub's rows that the story is made of.
struct StoryParts {
  struct Row {
    std::string collection, key;
    json::Value value;
  };
  std::set<std::pair<std::string, std::string>> records;  // collection and key
  std::vector<Row> rows;
  bool complete = true;
};
StoryParts story_parts(const record::StateReader& view, const MaySee& may_see,
                       const std::string& key);

}  // namespace mainstay::integration
