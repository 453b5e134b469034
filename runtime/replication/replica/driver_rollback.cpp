// The part of the Driver (driver.hpp) that handles a conflict between this node's log and the
// leader's log (consensus::Conflict). Such a conflict means that some node was rolled back to an
// older copy of its data. It uses these members:
// - `core_`: the Raft core, which detects the conflict.
// - `quarantined_`: whether this node is out of service, so that it neither votes nor campaigns.
// - `lost_writes_`: if not empty, explains why this node holds writes that the cluster has lost.
// - `logged_conflict_`: the term of the last conflict that was logged.
// - `effects_`: tells the rest of the node about the quarantine.
#include <fmt/format.h>

#include "runtime/base/log.hpp"
#include "runtime/replication/replica/driver.hpp"

namespace mainstay::replica {

namespace {

// Returns the explanation of the conflict for the operator.
std::string evidence_of(const consensus::Conflict& conflict, NodeId self) {
  using Kind = consensus::Conflict::Kind;
  if (conflict.kind == Kind::rolled_back)
    return fmt::format(
        "node {} was rolled back to an older copy of its data, for example a VM snapshot. It no "
        "longer has log entry {}, which it had acknowledged to the leader (node {}). The other "
        "nodes have a quorum without it",
        self.value, conflict.index, conflict.leader.value);
  if (conflict.kind == Kind::other_entries)
    return fmt::format(
        "the leader (node {}) lacks log entry {}, which node {} has committed, because another "
        "node was rolled back to an older copy of its data. The missing entries contain no writes",
        conflict.leader.value, conflict.index, self.value);
  return fmt::format(
      "the cluster has lost acknowledged writes, and node {} still has them. The leader (node {}, "
      "term {}) and a quorum continued with a different log entry at index {}, because another "
      "node was "
      "rolled back to an older copy of its data, for example a VM snapshot",
      self.value, conflict.leader.value, conflict.term, conflict.index);
}

}  // namespace

void Driver::snapshot_lacks_writes(const consensus::SnapshotMeta& snapshot) {
  core_.snapshot_lacks_writes(snapshot);
}

// Takes this node out of service but keeps its data, because the data contains acknowledged writes
// that the rest of the cluster has lost. A quarantined node neither votes nor campaigns.
void Driver::keep_lost_writes(const std::string& evidence) {
  lost_writes_ = evidence;
  quarantined_ = true;
  core_.set_quarantined(true);
}

// Logs a conflict once per term. The conflict is confirmed when the leader has shown that it has a
// quorum without this node, and this node is then quarantined.
void Driver::watch_conflict() {
  const std::optional<consensus::Conflict>& conflict = core_->conflict();
  if (!conflict || quarantined_) return;
  if (std::exchange(logged_conflict_, conflict->term) != conflict->term)
    log_warn("replica",
             "this node's log contradicts the log of the leader (node {}) at entry {}, so the "
             "data of a node was rolled back to an older copy. This node ignores that leader "
             "until a quorum shows which log the cluster continues with. Start all nodes",
             conflict->leader.value, conflict->index);
  if (!conflict->confirmed) return;
  const std::string evidence = evidence_of(*conflict, options_.core.id);
  if (conflict->kind == consensus::Conflict::Kind::missing_writes) keep_lost_writes(evidence);
  quarantined_ = true;
  core_.set_quarantined(true);
  effects_.quarantined(evidence);
}

}  // namespace mainstay::replica
