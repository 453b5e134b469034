// The checks ("conditions") of `mainstay doctor` for the consequences of rolling a node back to a
// VM snapshot or to an older copy of its data directory.
#include <array>
#include <map>

#include "runtime/doctor/findings.hpp"
#include "runtime/store/lost_writes.hpp"

namespace mainstay::doctor {

namespace {

// A running node reports its lost writes itself. For a stopped node, they are read from a marker in
// its data directory.
void lost_writes(const Evidence& evidence, Found& found) {
  struct Holder {
    std::string evidence, directory;
  };
  std::map<std::uint64_t, Holder> holders;
  for (const NodeSeen& node : evidence.nodes)
    if (node.view && !node.view->lost_writes.empty())
      holders[node.view->self.value] = {node.view->lost_writes, "DATA-DIRECTORY"};
  for (const HostSeen& host : evidence.hosts)
    if (host.directory && !host.directory->lost_writes.empty())
      holders[host.directory->node] = {host.directory->lost_writes, host.directory->path};
  for (const auto& [node, holder] : holders)
    found.add("node " + std::to_string(node), holder.evidence,
              "do not delete this node's data: " + store::lost_writes_advice(holder.directory),
              {{"node", node}, {"detail", holder.evidence}});
}

void log_conflict(const Evidence& evidence, Found& found) {
  for (const NodeSeen& node : evidence.nodes)
    if (node.view && node.view->log_conflict)
      found.add("node " + to_string(node.view->self),
                "the node's log contradicts the log of the last leader, because the data of a "
                "node was rolled back to an older copy",
                "start all nodes, and keep every data directory. When a quorum agrees on one log, "
                "the cluster continues with it",
                {{"node", node.id}});
}

constexpr std::array rollback_table{
    Condition{"lost-writes", Severity::critical,
              "the cluster has lost acknowledged writes because a node was rolled back to an older "
              "copy of its data, and one node still has these writes",
              "the node that still has the lost writes serves no requests, and its data directory "
              "may be the only copy of them",
              lost_writes},
    Condition{"log-conflict", Severity::critical,
              "the logs of two nodes contradict each other, and no quorum has settled the conflict",
              "the node serves no writes and no linearizable reads, and acknowledged writes may be "
              "missing on some nodes",
              log_conflict},
};

}  // namespace

std::span<const Condition> rollback_conditions() {
  return rollback_table;
}

}  // namespace mainstay::doctor
