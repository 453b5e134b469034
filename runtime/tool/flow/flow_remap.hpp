// The command `mainstay flow remap`, which applies an adapter's corrected mappings to existing
// data. The adapter does the work. The tool follows its progress and prints its findings.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_remap_command(CLI::App& flow, Run& run);

}  // namespace mainstay::tool
