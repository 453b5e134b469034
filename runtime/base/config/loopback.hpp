// Tells whether traffic to a host stays on this machine.
#pragma once

#include <algorithm>
#include <string_view>

namespace mainstay::config {

// No name is resolved, so any name other than localhost counts as another machine. That includes a
// name such as 127.example.org.
inline bool is_loopback_host(std::string_view host) {
  const bool is_ipv4 = host.find_first_not_of("0123456789.") == std::string_view::npos &&
                       std::ranges::count(host, '.') == 3;
  return host == "localhost" || host == "::1" || (is_ipv4 && host.starts_with("127."));
}

}  // namespace mainstay::config
