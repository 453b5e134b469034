// The start notification for systemd (Type=notify; see sd_notify(3)). Without NOTIFY_SOCKET in the
// environment, the notifying functions do nothing.
#pragma once

#include <cstdint>

#include "runtime/base/result.hpp"

namespace mainstay::sys {

// Reports that the service has started. May fail with `io_error`.
Result<void> notify_started();

// Reports the start on behalf of a program that this process is about to execute and that cannot
// report it itself. A background process sends the notification when this process listens on the
// TCP port `port`, or on any port if `port` is 0. It sends nothing if this process exits first. May
// fail with `io_error`.
// REQUIRES: the process has one thread.
Result<void> notify_started_when_listening(std::uint16_t port);

// Keeps SIGHUP pending instead of letting it end the process, also across exec.
void defer_reload_signal();

}  // namespace mainstay::sys
