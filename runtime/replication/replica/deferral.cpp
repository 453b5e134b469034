#include "runtime/replication/replica/deferral.hpp"

#include <utility>

#include "runtime/base/mutant.hpp"

namespace mainstay::replica {

void Deferral::tick(std::uint32_t periods) {
  now_ += periods;
  if (MUTANT(deferred_past_tick) && is_active_) return;
  is_active_ = std::exchange(committed_, 0) >= options_.entries_min * periods;
  is_due_ = true;
}

// Tracks which followers formed the quorum for the last commit. If the leader's own disk write is
// the slowest, one more follower takes the leader's place in that quorum.
void Deferral::observe(const consensus::Message& message) {
  if (message.type == consensus::MessageType::append_reply && !message.reject)
    nodes_[message.from].acknowledged = message.index;
  if (message.type != consensus::MessageType::append || message.commit <= commit_) return;
  commit_ = message.commit;
  for (auto& [id, node] : nodes_) node.is_in_quorum = node.acknowledged >= commit_;
}

bool Deferral::may_wait(NodeId node) const {
  if (!is_active_ || is_due_) return false;
  const auto known = nodes_.find(node);
  return known == nodes_.end() || now_ >= known->second.clients_until;
}

bool Deferral::defers_sending(NodeId to, std::span<const consensus::Message> messages) const {
  const auto node = nodes_.find(to);
  if (node == nodes_.end() || !may_wait(to)) return false;
  // The follower needs each entry at once if commits depend on it. In every `race_every_ticks`-th
  // tick, all followers get their entries at once, so that a faster follower can be discovered.
  const bool needs_entries = node->second.is_in_quorum || now_ % race_every_ticks == 0;
  std::size_t bytes = 0;
  for (const consensus::Message& message : messages) {
    if (message.type != consensus::MessageType::append) return false;
    if (message.reject) continue;  // An append with `reject` set only announces the commit index.
    // An append without entries, or one that starts before the commit index, serves a follower that
    // is catching up.
    const bool catches_up = message.entries.empty() || message.index < message.commit;
    if (needs_entries || catches_up) return false;
    for (const consensus::Entry& entry : message.entries) bytes += entry.bytes();
  }
  return bytes < deferred_bytes_max;
}

}  // namespace mainstay::replica
