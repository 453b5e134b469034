// The checks ("conditions") of `mainstay doctor` for the consequences of rolling a node back to a
// VM snapshot or to an older copy of its data directory.
//
// Each check is a function that reads the Evidence, which is the data that the doctor has
// collected. For each problem, the function calls found.add(subject, observation, advice,
// parameters). The table at the end lists each check with its name, severity, meaning and risk.
#include <array>
#include <map>

#include "runtime/operations/doctor/findings.hpp"
#include "runtime/replication/store/lost_writes.hpp"

namespace mainstay::doctor {

namespace {

// Reports each node that still holds acknowledged writes that the rest of the cluster has lost. A
// running node reports this itself. For a stopped node, the doctor reads a marker file in its data
// directory.
void lost_writes(const Evidence& evidence, Found& found) {
  // A node that holds such writes. `evidence` is its explanation, and `directory` is its data
  // directory, or a placeholder if the path is unknown.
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
