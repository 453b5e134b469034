// Chooses the public keys that backups are encrypted with. Each node has a definition file of its
// own, so a service that moves may find other keys, such as a leaked key that was replaced on only
// one node. The keys therefore change only if the file changes on the node that runs the service,
// or if all nodes have the same file. Pure.
#pragma once

#include <string>
#include <vector>

#include "runtime/backup/format/keys.hpp"
#include "runtime/base/json.hpp"
#include "runtime/consensus/types.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::backup {

struct KeyChoice {
  std::vector<Recipient> recipients;
  bool is_configured = true;  // they are those in this node's file
  json::Value stored;         // the field "keys" of the service's row
};

// `stored`: that of the last choice; null if it is unknown.
KeyChoice choose_keys(const json::Value* stored, NodeId node,
                      const std::vector<Recipient>& configured, bool nodes_agree);

// Whether all members that define the service, including those that are down, have the same file.
bool definitions_agree(const record::StateReader& view, const std::string& service,
                       const consensus::Membership& members);

}  // namespace mainstay::backup
