// Creates and reads the certificates of a cluster, which has one certificate authority (CA) and one
// certificate for each node. The command-line tool and the tests use these functions.
//
// The files in `directory` are ca.pem and ca.key, node-<id>.pem and node-<id>.key, and <name>.pem
// and <name>.key for an API. They are PEM files with EC P-256 keys. Only their owner can read the
// key files. Existing files are overwritten only with Existing::replace. Do not copy ca.key to the
// nodes, which need only ca.pem and their own two files.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "runtime/base/ids.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/net/tls/identity.hpp"

namespace mainstay::tls {

inline constexpr int authority_days = 3650;
inline constexpr int node_days = 365;

// Creates the CA of `cluster`, and `directory` if it is missing. Fails with `invalid_argument`,
// `already_exists` or `io_error`.
Result<void> make_authority(const std::filesystem::path& directory, const std::string& cluster,
                            WallTime now);

// Selects how existing files are handled. `replace` renames the new files over the old ones,
// starting with the key. A reader that loads both files between the renames finds that they do not
// match, and reads them again later.
enum class Existing : std::uint8_t { refuse, replace };

// Creates a node's certificate, signed by the CA in `directory`. `hosts` lists DNS names and IP
// addresses for programs that check them. The nodes themselves check only the identity, which is
// the cluster name and the node ID. In addition to the errors of make_authority(), fails with
// `not_found` if there is no CA, and with `wrong_cluster` if the CA is another cluster's.
Result<void> make_node_certificate(const std::filesystem::path& directory, const Identity& identity,
                                   const std::vector<std::string>& hosts, WallTime now,
                                   int valid_days = node_days,
                                   Existing existing = Existing::refuse);

// Creates <name>.pem and <name>.key for the HTTP API at these host names and addresses. The
// certificate has no node identity, so nodes do not accept it from a peer. `name` may contain only
// a-z, A-Z, 0-9, '-', '.' and '_', and must not clash with the files of a node or of the CA. An
// invalid name causes `invalid_argument`. The other errors are those of make_node_certificate().
Result<void> make_api_certificate(const std::filesystem::path& directory, const std::string& name,
                                  const std::vector<std::string>& hosts, WallTime now,
                                  int valid_days = node_days, Existing existing = Existing::refuse);

std::filesystem::path authority_file(const std::filesystem::path& directory);
std::filesystem::path node_certificate_file(const std::filesystem::path& directory, NodeId node);
std::filesystem::path node_key_file(const std::filesystem::path& directory, NodeId node);

// The contents of a certificate file. Reading it does not check whether the certificate is trusted.
// The two functions below fail with `not_found`, `io_error` or `invalid_argument`.
struct CertificateInfo {
  Identity identity;
  WallTime not_before;
  WallTime not_after;
  std::vector<std::string> hosts;  // DNS names and addresses
};
Result<CertificateInfo> read_certificate(const std::filesystem::path& path);

// Works like read_certificate(), but also accepts a certificate without a node identity. `identity`
// is then empty.
Result<CertificateInfo> read_any_certificate(const std::filesystem::path& path);

// Returns true if a CA in the file `authorities` has issued the certificate, even if the
// certificate has expired.
bool is_issued_by(const std::filesystem::path& certificate,
                  const std::filesystem::path& authorities);

}  // namespace mainstay::tls
