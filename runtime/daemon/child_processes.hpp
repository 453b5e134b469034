// The daemon changes its release with exec(), which keeps its child processes.
#pragma once

namespace mainstay::daemon {

// Kills and reaps each child process that leads a process group, such as a worker, with its group.
// Other children stay, because a start script may have left one that collects the node's log.
void end_child_groups();

}  // namespace mainstay::daemon
