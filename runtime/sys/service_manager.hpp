// The start notification for systemd (Type=notify; see sd_notify(3)). Without NOTIFY_SOCKET in the
// environment, nothing is sent.
#pragma once

#include "runtime/base/result.hpp"

namespace mainstay::sys {

// Reports that the service has started. May fail with `io_error`.
Result<void> notify_started();

// Keeps SIGHUP pending instead of letting it end the process, also across exec.
void defer_reload_signal();

}  // namespace mainstay::sys
