// The part of the actor Bootstrap (bootstrap.hpp) that forms the cluster after a restore of all
// nodes (runtime/replication/consensus/restored_formation.hpp).
//
// Each restored node waits, and announces a fingerprint of its restored data to the others. When
// all fingerprints match, the node with the lowest ID appends the first membership (the `founders`)
// to its log. It then tells the other nodes to start.
//
// The announcements reuse the FormationOffer frame. Nodes that already share a cluster have no
// other use for that frame, and older releases ignore it in this case. Its fields have these
// meanings here:
//
//   cluster   {0, the fingerprint of the sender's restore}. The fingerprint is 0 if the
//             sender's log no longer starts at the restore.
//   initial   Lists only the sender while it waits for the other nodes. It is empty once
//             the cluster has formed.
//
// The functions use these members:
//
//   restored_         Tracks the announcements. It is set only while this node waits.
//   fingerprint_      The fingerprint of this node's restored data.
//   restored_entry_   The log index of the last restored entry.
//   mismatched_       The nodes whose fingerprint differs from this node's.
//   ports_            Callbacks that send frames and start the Raft replica (`formed`).
#include "actors/kit/deadline.hpp"
#include "actors/kit/errors.hpp"
#include "actors/node/bootstrap.hpp"
#include "runtime/base/log.hpp"

namespace mainstay::node {

namespace {

constexpr Millis missing_logged_every{10'000};

wire::FormationOffer restored_frame(std::uint64_t fingerprint, consensus::Membership waiting = {}) {
  return {ClusterId{{0, fingerprint}}, std::move(waiting)};
}

}  // namespace

// Returns true if this node was just restored and must wait for the other restored nodes.
bool Bootstrap::begin_restored() {
  const store::LogStore& log = store_.log();
  consensus::Membership start = log.start_membership();
  fingerprint_ = consensus::restored_fingerprint(start);
  if (fingerprint_ == 0) return false;
  restored_entry_ = log.first_index() - 1;
  // An entry after the restored data shows that the cluster has already formed.
  if (log.last_index() > restored_entry_) return false;
  consensus::Member self = options_.self;
  self.incarnation = store_.identity().incarnation;
  restored_.emplace(self, std::move(start));
  report_missing_restored();
  return true;
}

// Sends this node's fingerprint to a peer of the same cluster while this node is waiting.
void Bootstrap::announce_restored(const peer_link::PeerUp& peer) {
  if (!restored_ || peer.cluster != store_.identity().cluster) return;
  consensus::Member self = options_.self;
  self.incarnation = store_.identity().incarnation;
  ports_->send(peer.node, restored_frame(fingerprint_, {{std::move(self)}}));
}

// Publishes which restored nodes this node still waits for, and logs them periodically.
void Bootstrap::report_missing_restored() {
  if (!restored_) return;
  std::string nodes;
  for (const NodeId node : restored_->missing())
    nodes += (nodes.empty() ? "node " : ", node ") + to_string(node) +
             (mismatched_.contains(node) ? " (its restored data differs)" : "");
  const std::string wait =
      "waiting for " + (nodes.empty() ? std::string{"the node with the lowest ID"} : nodes) +
      " to form the restored cluster. Every node must be restored with the same --plan-file and "
      "then started";
  if (ports_->show_restore_wait) ports_->show_restore_wait(wait);
  if (nodes.empty() || kit::now_of(*this) < next_restored_log_) return;
  next_restored_log_ = kit::now_of(*this) + missing_logged_every;
  log_info("steward", "{}", wait);
}

// Handles another node's announcement that it is waiting, or that the cluster has formed.
void Bootstrap::on_restored_frame(NodeId from, const wire::FormationOffer& frame) {
  const std::vector<consensus::Member>& waiting = frame.initial.members;
  const bool sender_waits = waiting.size() == 1 && waiting.front().id == from;
  // Ignore a frame that is not an announcement. In an announcement, the first word of `cluster` is
  // 0, and the membership is empty or lists only the sender.
  if (frame.cluster.words[0] != 0 || (!sender_waits && !waiting.empty())) return;
  if (!restored_) {
    // This node is not waiting. It tells a waiting sender that the cluster has formed, but only if
    // its own log proves this with an entry after the restored data.
    if (sender_waits && view_->get()->status.last > restored_entry_)
      ports_->send(from, restored_frame(fingerprint_));
    return;
  }
  const std::uint64_t fingerprint = frame.cluster.words[1];
  if (!sender_waits && (fingerprint == fingerprint_ || fingerprint == 0))
    return start_restored("another node has formed the restored cluster");
  // on_waiting() returns false if the sender's fingerprint differs. founders() returns a membership
  // only on the node with the lowest ID, once no node is missing.
  if (sender_waits && restored_->on_waiting(waiting.front(), fingerprint)) {
    if (const auto founders = restored_->founders()) form_restored(*founders);
  } else if (mismatched_.insert(from).second) {
    log_error(
        "steward",
        "this node does not form a cluster with node {}, because their restored data differs. "
        "Restore all nodes again with the same release, repository and --plan-file",
        from.value);
  }
}

// Appends the first membership to the log, and tells the other nodes to start. The replica has not
// started yet, so nothing else writes to the log.
void Bootstrap::form_restored(const consensus::Membership& founders) {
  store::LogStore& log = store_.log();
  consensus::Persist persist;
  persist.entries.push_back({restored_entry_ + 1, log.term(restored_entry_).value_or(0),
                             consensus::EntryKind::membership, Bytes{},
                             std::make_shared<const consensus::Membership>(founders)});
  Result<void> written = log.write({&persist});
  if (written) written = log.settle();
  if (!written) {
    return quit(kit::failure("cannot form the restored cluster: " + to_string(written.error())));
  }
  for (const consensus::Member& member : founders.members)
    if (member.id != options_.self.id) ports_->send(member.id, restored_frame(fingerprint_));
  start_restored("all nodes have restored the same data");
}

// Ends the wait for the other restored nodes and lets the Raft replica start. `how` explains why
// the wait has ended, and is logged.
void Bootstrap::start_restored(const char* how) {
  restored_.reset();
  if (ports_->show_restore_wait) ports_->show_restore_wait("");
  log_info("steward", "this node now belongs to cluster {} ({})",
           to_string(store_.identity().cluster), how);
  ports_->formed(store_.identity().cluster);
}

}  // namespace mainstay::node
