// Determines whether a change of the cluster version requires converting every stored record.
#pragma once

#include <algorithm>

#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

// Returns whether a change between these two cluster versions alters the stored form of records.
// `forms[0]` is the conversion from version 1 to 2, `forms[1]` from 2 to 3, and so on. `same_form`
// is the conversion that changes nothing.
inline bool forms_differ(RecordForms forms, ClusterVersion one, ClusterVersion other) {
  const auto [low, high] = std::minmax(one, other);
  return std::ranges::any_of(forms.subspan(low - 1, high - low),
                             [](const RecordForm& form) { return form.take != same_form.take; });
}

}  // namespace mainstay::record
