// The commands that remove old or personal data: `mainstay purge`, `erase` and `flow shrink`.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// The `flow` command must have been added to `app` before.
void add_purge_commands(CLI::App& app, Run& run);

}  // namespace mainstay::tool
