// Determines whether a change of the cluster version requires converting every stored record.
#pragma once

#include <algorithm>

#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

// Returns whether any cluster version between these two changes the form of records.
inline bool forms_differ(RecordForms forms, ClusterVersion one, ClusterVersion other) {
  const auto [low, high] = std::minmax(one, other);
  return std::ranges::any_of(forms.subspan(low - 1, high - low),
                             [](const RecordForm& form) { return form.take != same_form.take; });
}

}  // namespace mainstay::record
