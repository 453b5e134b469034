// flow notices: lists and dismisses the doubtful documents of an adapter.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_flow_notices_command(CLI::App& flow, Run& run);

}  // namespace mainstay::tool
