// Finds the processes and directories of a cluster's nodes on this host. It reads /proc, which
// shows the files of a process only to its own user and to root.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "runtime/sys/file.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

struct LocalNode {
  std::uint64_t id = 0;
  std::uint32_t user = 0;  // The effective user of its process.
  sys::Path data, actors;  // Its data directory, and the directory of its actors' definitions.
  std::string path;        // Its variable PATH, or the tool's own if their users differ.
};

struct LocalCluster {
  std::vector<LocalNode> nodes;     // The running nodes. There is at least one.
  std::vector<std::uint64_t> down;  // The other members.

  std::vector<std::uint64_t> ids() const;  // Returns the IDs of the running nodes.
  // Returns the nodes' directories of actors. Several nodes may share one.
  std::set<sys::Path> directories() const;
};

// Returns the nodes of the cluster to which `run` connects, and creates their directories of
// actors. Fails with `forbidden` and appends `advice` if a running node is not found on this host.
// Also fails if a node has no services.directory, or if this user may not write to it.
Result<LocalCluster> find_local_cluster(Run& run, const std::string& advice);

}  // namespace mainstay::tool
