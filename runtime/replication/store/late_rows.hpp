// Supports two mutants (bugs injected for tests, see tests/sim/mutants.def), which write certain
// rows one transaction too late. A normal build does not use this code.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "runtime/base/mutant.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::store {

struct RecordTables;

struct LateRows {
  // For the mutant dedup_outside_transaction.
  std::map<std::string, record::Operation, std::less<>> operations;
  std::vector<record::Commit> commits;  // For the mutant timeline_outside_transaction.
};

inline bool writes_late() {
  return MUTANT(dedup_outside_transaction) || MUTANT(timeline_outside_transaction);
}

// Returns the delayed rows of the store that has these tables.
inline LateRows& late_rows(const RecordTables& tables) {
  static std::map<const RecordTables*, LateRows> all;
  return all[&tables];
}

}  // namespace mainstay::store
