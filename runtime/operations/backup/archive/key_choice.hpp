// Chooses the public keys that backups are encrypted with. Each node has its own definition file,
// so a service that moves to another node may find different keys there. For example, a leaked key
// may have been replaced on only one node. The keys therefore change only if the file changes on
// the node that runs the service, or if all nodes have the same file. This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/operations/backup/format/keys.hpp"
#include "runtime/record/state.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::backup {

struct KeyChoice {
  std::vector<Recipient> recipients;
  bool is_configured = true;  // True if `recipients` are the keys in this node's file.
  json::Value stored;         // The value to store in the field "keys" of the service's row.
};

// `stored` is KeyChoice::stored from the previous choice, or null if it is unknown. `configured`
// are the keys in the file of this `node`, and `nodes_agree` is true if all nodes have the same
// file.
KeyChoice choose_keys(const json::Value* stored, NodeId node,
                      const std::vector<Recipient>& configured, bool nodes_agree);

// Returns true if all members that define the service, including those that are down, have the same
// definition file.
bool definitions_agree(const record::StateReader& view, const std::string& service,
                       const consensus::Membership& members);

}  // namespace mainstay::backup
