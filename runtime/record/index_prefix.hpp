// Limits StateReader::scan_index() to the index values that start with a prefix.
//
// An ordinary visitor can end a scan only when it sees a row. To find that row, the store may have
// to step over thousands of recently erased rows. A PrefixVisitor tells the store in advance where
// the scan ends. A reader that does not ask for the prefix gives the same result.
#pragma once

#include <string_view>

#include "runtime/record/state.hpp"

namespace mainstay::record {

// Passes rows to `visit` until a value lacks the prefix. Both members must outlive the scan.
// REQUIRES: the value at which the scan begins starts with `prefix`.
struct PrefixVisitor {
  std::string_view prefix;
  const StateReader::IndexVisitor& visit;

  bool operator()(std::string_view value, std::string_view key) const {
    return value.starts_with(prefix) && visit(value, key);
  }
};

// Returns the prefix of a PrefixVisitor, or "" for any other visitor.
inline std::string_view value_prefix_of(const StateReader::IndexVisitor& visit) {
  const auto* limited = visit.target<PrefixVisitor>();
  return limited == nullptr ? std::string_view{} : limited->prefix;
}

}  // namespace mainstay::record
