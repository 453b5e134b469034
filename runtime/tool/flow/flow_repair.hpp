// The dry run of `flow reconcile --repair`.
#pragma once

#include <string>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Lists the open discrepancies and what a repair would do about each. An empty `name` selects all
// reconciliations of the adapter, and an empty `key` all their discrepancies.
Result<int> tell_repair_plan(Run& run, const std::string& adapter, const std::string& name,
                             const std::string& key);

}  // namespace mainstay::tool
