// The `mainstay flow` commands that list, replay or discard groups of dead letters, and the command
// that previews a replay.
#pragma once

#include <string>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

Result<int> list_letter_groups(Run& run, const std::string& adapter);
// Replays or discards all dead letters of a group. `verb` is "replay" or "discard". With --dry-run,
// it only prints the plan.
Result<int> change_letter_group(Run& run, const std::string& adapter, const std::string& group,
                                const std::string& verb);

void add_preview_command(CLI::App& flow, Run& run);

}  // namespace mainstay::tool
