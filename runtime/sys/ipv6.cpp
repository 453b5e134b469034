#include "runtime/sys/ipv6.hpp"

#include <cerrno>

#include <sys/socket.h>
#include <unistd.h>

namespace mainstay::sys {

bool has_ipv6_sockets() {
  const int probe = ::socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (probe < 0) return errno != EAFNOSUPPORT;
  ::close(probe);
  return true;
}

}  // namespace mainstay::sys
