// Scans the changes for a reader that follows only some collections.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

#include "runtime/record/state_machine.hpp"

namespace mainstay::record {

// As scan_changes(), but ChangeView::record is empty for a collection that is not wanted. Loading
// old versions is most of the work, and a bulk load elsewhere must not slow down the reader.
Result<void> scan_changes_of(const std::function<bool(const std::string&)>& wants,
                             const StateReader& state, Revision after, std::size_t skip,
                             const std::function<bool(const ChangeView&)>& visit);

}  // namespace mainstay::record
