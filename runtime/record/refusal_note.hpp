// From cluster version 4 on, the detail text of a stored rejection is only an informational note.
// The state hash excludes it, so releases may word it differently. Each deduplication row records
// whether its text is a note, so changing the cluster version requires no conversion.
#pragma once

#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

inline constexpr ClusterVersion refusal_note_version = 4;

// The flag is stored in `replayed`, which is otherwise unused in a stored outcome. A separate field
// would change the layout of Operation, on which compiled programs depend. answered_form() clears
// the flag.
inline bool detail_is_note(const Operation& row) {
  return row.outcome.replayed;
}
inline void make_detail_a_note(Operation& row) {
  row.outcome.replayed = !row.outcome.detail.empty();
}

}  // namespace mainstay::record
