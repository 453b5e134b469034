// Manages a cluster's deployment directory, which the administrator keeps and from which the nodes
// are set up. It contains:
//
//   ca.pem, ca.key           the certificate authority
//   api.pem, api.key         the API's certificate, which is the same on every node
//   node-N.pem, node-N.key   a node's certificate
//   node-N.toml              a node's configuration, which the administrator may edit
//   token                    the first admin token
//   services/, adapters/     optional definitions, with the files that they refer to
//   unit.conf                optional settings for the systemd unit
//   recovery.key, spare.key  the private keys of the backups, which are never sent to a host
//   deployment.json          see deployed_site.hpp
//
// A "parcel" is the directory of files that is sent to one host.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

struct DeployHost {
  NodeId node;
  std::string login;    // The SSH destination, in the form [user@]host.
  std::string address;  // The address at which nodes and clients reach the host.
};
// Parses the logins, and assigns the node IDs 1, 2, … in this order. Fails with `invalid_argument`.
Result<std::vector<DeployHost>> hosts_of(const std::vector<std::string>& logins);
Result<DeployHost> host_of(const std::string& login, NodeId node);

// Creates the missing files of the deployment directory, keeps the existing ones, and returns the
// created files. Fails with `conflict` if a configuration is for other hosts. May also fail with
// `invalid_argument` or a certificate error.
Result<std::vector<std::string>> complete_folder(const Run& run,
                                                 const std::filesystem::path& folder,
                                                 const std::string& cluster,
                                                 const std::vector<DeployHost>& hosts);

// Changes the node configurations in `folder` to use the addresses of `hosts`. The certificates and
// keys for the old addresses get the suffix ".replaced", so that complete_folder() issues new ones.
// Returns the changed configuration files.
Result<std::vector<std::string>> move_folder_to(const std::filesystem::path& folder,
                                                const std::vector<DeployHost>& hosts);

// Ends the bootstrap token of the node configurations, if they have one, and prints a notice. If
// the file `token` holds it, a new bootstrap token takes its place. Otherwise, none does.
Result<void> retire_bootstrap_token(const Run& run, const std::filesystem::path& folder,
                                    const std::vector<DeployHost>& hosts);

Result<config::Config> configuration_in(const std::filesystem::path& folder, NodeId node);
// Returns the configuration of the member with the lowest ID. It skips removed nodes, whose files
// may still exist.
Result<config::Config> first_configuration_in(const std::filesystem::path& folder);
// Assigns the node IDs from `cluster.peers` to the hosts, if `folder` describes a cluster with the
// same number of nodes.
void adopt_node_ids(const std::filesystem::path& folder, std::vector<DeployHost>& hosts);

// Writes the host's files to `parcel`: the setup scripts, the file `peers` with the other nodes'
// addresses, etc/ with the configuration and certificates, and packages/ unless `packages` is
// empty. With `named_only`, each package is an empty file. That tells the host which packages are
// wanted without sending them.
Result<void> pack(const std::filesystem::path& folder, const DeployHost& host,
                  const std::vector<std::filesystem::path>& packages, bool named_only,
                  const std::filesystem::path& parcel);

// Copies a directory of definitions, and omits the same files as pack_definitions(). Fails with
// `invalid_argument` or `io_error`.
Result<void> copy_definitions(const std::filesystem::path& from, const std::filesystem::path& to);

// Copies services/ and adapters/ of `folder` into the directory that is sent to a host (the
// parcel), at the paths that `configuration` names. Hidden files, editors' backup files and
// Python's caches are omitted. Fails with `invalid_argument` or `io_error`.
Result<void> pack_definitions(const std::filesystem::path& folder,
                              const config::Config& configuration,
                              const std::filesystem::path& parcel);

// Returns a message for each directory of definitions in `folder` that is not copied to this node.
std::vector<std::string> definitions_left_out(const std::filesystem::path& folder,
                                              const config::Config& configuration);

}  // namespace mainstay::tool
