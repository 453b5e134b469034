// Parses SSH key files, in order to work around the limits of libssh2 and to explain a failed
// login. The functions do no I/O.
#pragma once

#include <string>
#include <string_view>
#include <utility>

namespace mainstay::remote {

struct HostKeys {
  // The server's keys in known_hosts format, with unhashed host names. libcurl negotiates only the
  // type of the first key. RSA comes last, because libssh2 1.10 verifies RSA only with SHA-1, which
  // OpenSSH 8.8 and later does not offer.
  std::string lines;
  bool only_rsa = false;
};

// Splits an address, which is "host", "host:port" or "[IPv6]:port".
std::pair<std::string, std::string> host_and_port_of(std::string_view address);

// Selects the keys of the server at `address` from the content of a known_hosts file. Supports
// hashed names, wildcards and @revoked.
HostKeys host_keys_of(std::string_view known_hosts, std::string_view address);

// Explains to an operator why a server may reject this private key. Returns "" if the content of
// the key file shows no reason.
std::string private_key_problem(std::string_view key);

}  // namespace mainstay::remote
