// From cluster version 4 on, the text of a stored refusal is only a note for people. The state hash
// leaves it out, so two releases may word it differently. Each row says which rule applies to it,
// and a change of the version converts nothing. Pure.
#pragma once

#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

inline constexpr ClusterVersion refusal_note_version = 4;

// Compiled programs depend on the layout of Operation. The mark is therefore kept in `replayed`,
// which has no other meaning in a stored outcome. answered_form() removes it.
inline bool detail_is_note(const Operation& row) {
  return row.outcome.replayed;
}
inline void make_detail_a_note(Operation& row) {
  row.outcome.replayed = !row.outcome.detail.empty();
}

}  // namespace mainstay::record
