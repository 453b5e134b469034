// Whether a change of the cluster's version needs a look at every record.
#pragma once

#include <algorithm>

#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

// Whether records have another form in one of these versions than in the other.
inline bool forms_differ(RecordForms forms, ClusterVersion one, ClusterVersion other) {
  const auto [low, high] = std::minmax(one, other);
  return std::ranges::any_of(forms.subspan(low - 1, high - low),
                             [](const RecordForm& form) { return form.take != same_form.take; });
}

}  // namespace mainstay::record
