// The identity in a certificate, which is a URI in its subject alternative names:
//
//   mainstay://<cluster name>/node/<node id>       a node
//   mainstay://<cluster name>/authority            the cluster's certificate authority
#pragma once

#include <string>
#include <string_view>

#include "runtime/base/ids.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::tls {

struct Identity {
  std::string cluster;
  NodeId node;

  bool operator==(const Identity&) const = default;
};

inline constexpr std::size_t cluster_name_bytes_max = 63;

// Checks that the name has 1 to 63 characters from a-z, A-Z, 0-9, '-', '.' and '_', which need no
// escaping in a URI. Fails with `invalid_argument`.
Result<void> check_cluster_name(std::string_view name);

std::string uri_of(const Identity& identity);
std::string authority_uri_of(std::string_view cluster);

// Parses a URI from uri_of(). Any other text causes `invalid_argument`.
Result<Identity> identity_of_uri(std::string_view uri);

}  // namespace mainstay::tls
