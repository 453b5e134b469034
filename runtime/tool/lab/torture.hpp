// The commands `mainstay torture` and `mainstay upgrade exercise` check their options, and then
// start the separate program `mainstay-torture` (runtime/lab) with them.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_torture_command(CLI::App& app, Run& run);
void add_exercise_command(CLI::App& upgrade, Run& run);

}  // namespace mainstay::tool
