// Finds the cluster that a node without data has belonged to, from the backups of that cluster.
//
// Nodes that start without their data volumes look like the nodes of a new cluster. A backup
// service therefore lists a fingerprint of each member in its claim (catalogue.hpp). No private key
// is needed.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/operations/backup/format/catalogue.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::backup {

// Returns the fingerprint of a member of a cluster with `members` nodes. It does not depend on the
// node's data. The address of a single node need not be unique, so its fingerprint also covers the
// name of this host and `data_directory`.
std::string member_fingerprint(NodeId node, const std::string& peer_address, std::size_t members,
                               const sys::Path& data_directory);

// Returns a cluster that has a backup, is neither retired nor replaced, and last ran with this
// member and these public keys. Errors: those of Storage.
Result<std::optional<ClusterId>> find_predecessor(Storage& storage, const std::string& member,
                                                  const std::vector<std::string>& recipients);

}  // namespace mainstay::backup
