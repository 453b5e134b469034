// What two mutants write one transaction too late (tests/sim/mutants.def). Nothing of it is in a
// normal build.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "runtime/base/mutant.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::store {

struct RecordTables;

struct LateRows {
  std::map<std::string, record::Operation, std::less<>> operations;  // dedup_outside_transaction
  std::vector<record::Commit> commits;                               // timeline_outside_transaction
};

inline bool writes_late() {
  return MUTANT(dedup_outside_transaction) || MUTANT(timeline_outside_transaction);
}

// Of the store with these tables.
inline LateRows& late_rows(const RecordTables& tables) {
  static std::map<const RecordTables*, LateRows> all;
  return all[&tables];
}

}  // namespace mainstay::store
