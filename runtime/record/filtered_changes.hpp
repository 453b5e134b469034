// Scans the change feed for a reader that follows only some collections.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

#include "runtime/record/state_machine.hpp"

namespace mainstay::record {

// Calls `visit` for each change after the revision `after`, like scan_changes() in
// state_machine.hpp. However, it does not load ChangeView::record for collections that `wants`
// rejects. Loading old versions is most of the work, and a bulk load into another collection must
// not slow down the reader.
Result<void> scan_changes_of(const std::function<bool(const std::string&)>& wants,
                             const StateReader& state, Revision after, std::size_t skip,
                             const std::function<bool(const ChangeView&)>& visit);

}  // namespace mainstay::record
