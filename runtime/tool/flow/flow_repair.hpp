// The dry run of `mainstay flow reconcile --repair`, which shows the repairs without making them.
#pragma once

#include <string>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Lists the open discrepancies and the planned repair of each. An empty `name` selects all
// reconciliations of the adapter. An empty `key` selects all their discrepancies.
Result<int> print_repair_plan(Run& run, const std::string& adapter, const std::string& name,
                              const std::string& key);

}  // namespace mainstay::tool
