// Detects the host's IPv6 support.
#pragma once

namespace mainstay::sys {

// Returns false if the kernel was started without IPv6. A listener on [::] then uses 0.0.0.0
// instead.
bool has_ipv6_sockets();

}  // namespace mainstay::sys
