// Decides which records `mainstay restore collection --until` writes back. It undoes the changes
// between the restore point and the end of a period, unless a record has changed again since then.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/tool/restore/restore_write_back.hpp"

namespace mainstay::tool {

// The differences between a collection at some earlier point and its current state.
struct Past {
  // The earlier values of the records that have changed since.
  std::map<std::string, json::Value> earlier_values;
  std::vector<std::string> created;   // Records created since then, in key order. They are kept.
  std::uint64_t revision = 0;         // The revision of that point, or 0 if unknown.
  std::vector<std::string> vanished;  // Records created and deleted since then, in key order.
};

// Reduces `records`, and the lists of `begin`, to what changed between the points `begin` and
// `end`. Also removes the records that changed again after `end`, and returns their keys. A later
// update of derived fields is no such change.
std::vector<std::string> limit_to_period(const std::string& collection, Past& begin,
                                         const Past& end, std::vector<RecordToRestore>& records);

// For a restore without a period, prints how many writes after `revision` it undoes in `records`.
void warn_of_later_writes(Run& run, const std::string& collection, std::uint64_t revision,
                          const std::vector<RecordToRestore>& records);

}  // namespace mainstay::tool
