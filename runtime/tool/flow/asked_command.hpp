// An adapter runs a command, such as a backfill, asynchronously after the API has accepted it. The
// tool waits for the command to start. It can then report a command that fails at once, or that no
// adapter picks up, instead of claiming that it is running.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Waits a few seconds for an adapter to start a command, and prints the command's state followed by
// `hint`, such as where to follow the progress. `asked` is the API's response, which names the
// adapter and the command. If the command has failed, returns `conflict` with the adapter's reason.
Result<int> print_when_started(Run& run, json::Value asked, const std::string& hint);

}  // namespace mainstay::tool
