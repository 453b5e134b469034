// Cleans up child processes before the daemon exits or switches to another release. The switch uses
// exec(), which would leave the children running.
#pragma once

namespace mainstay::daemon {

// Kills the process group of each child that leads one, such as a worker, and reaps that child.
// Other children keep running, because a start script may have left one that collects the node's
// log.
void end_child_groups();

}  // namespace mainstay::daemon
