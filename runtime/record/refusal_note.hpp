// The deduplication table stores each command's outcome (an Operation row), including the detail
// text of a rejection. Replicas compare a hash of their rows, the state hash, so originally all
// releases had to use the same wording.
//
// From cluster version 4 on, the text is only an informational note. The state hash excludes it, so
// releases may word it differently. Each row has a flag that says whether its text is a note, so
// changing the cluster version requires no conversion.
#pragma once

#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

inline constexpr ClusterVersion refusal_note_version = 4;

// The flag is stored in `replayed`, which is otherwise unused in a stored outcome. A separate field
// would change the layout of Operation, on which compiled programs depend. answered_form() in
// stored_outcome.hpp clears the flag before a client sees the outcome.
inline bool detail_is_note(const Operation& row) {
  return row.outcome.replayed;
}
inline void make_detail_a_note(Operation& row) {
  row.outcome.replayed = !row.outcome.detail.empty();
}

}  // namespace mainstay::record
