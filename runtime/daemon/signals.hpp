// Handles the daemon's signals by waiting for them synchronously, instead of with signal handlers.
#pragma once

#include <optional>

#include "runtime/base/time.hpp"

namespace mainstay::daemon {

// Blocks SIGTERM, SIGINT, SIGHUP, SIGUSR1, SIGUSR2, SIGRTMIN and SIGRTMIN + 1 for this thread and
// all threads created later, and ignores SIGPIPE. Call it in main() before creating any thread.
void take_signals();

// Waits for one of these signals and returns its number. Returns nullopt after `time`.
std::optional<int> wait_for_signal(Millis time);

// SIGUSR1 requests a dump of the recent Raft inputs. The node keeps running.
bool asks_for_dump(int signal);

// SIGHUP requests a reload of the certificates. The node keeps running.
bool asks_to_reload(int signal);

// SIGUSR2 requests a drain. The node keeps running until it is stopped.
bool asks_to_drain(int signal);

// SIGRTMIN ends the drain.
bool asks_to_end_drain(int signal);

// SIGRTMIN + 1 requests a clean shutdown, followed by a restart as the selected release.
bool asks_to_start_again(int signal);

// Returns true for the signals that start a shutdown, which are SIGTERM, SIGINT and SIGRTMIN + 1.
inline bool asks_to_end(int signal) {
  return !asks_for_dump(signal) && !asks_to_reload(signal) && !asks_to_drain(signal) &&
         !asks_to_end_drain(signal);
}

// These functions send the corresponding signal to this process. Any thread may call them.
void ask_to_drain();
void ask_to_end_drain();
void ask_to_start_again();

}  // namespace mainstay::daemon
