// The simulator's rollback fault. One node is rolled back to an earlier image of its disk while a
// quorum is healthy. Every invariant must hold, and the node must become a full member again by
// itself.
#include <algorithm>

#include "tests/harness/simulation.hpp"

namespace mainstay::harness {

void Simulation::strike_rollback() {
  SimNode* node = random_up();
  if (node == nullptr || !disks_may_be_lost() || !is_member(*node) ||
      node->disk().failure_happened())
    return;
  const auto image = images_.find(node->id());
  if (image == images_.end()) {
    trace_.print(node->id().value, "an image of its disk is taken");
    images_[node->id()] = node->take_image();
  } else if (others_hold_log_of(*node)) {
    roll_back(*node, image->second);
    if (random_->between(0, 2) == 0) images_.erase(image);
  }
}

// Returns whether the node can be rolled back without data loss. That requires that its
// acknowledgements and votes no longer matter. All other nodes must have its log and follow the
// current leader in the same term.
bool Simulation::others_hold_log_of(SimNode& node) {
  const SimNode* leading = leader();
  return leading != nullptr && std::ranges::all_of(nodes_, [&](const auto& entry) {
           const SimNode& other = *entry.second;
           return other.up() && is_member(other) && other.core().leader() == leading->id() &&
                  other.core().term() == leading->core().term() &&
                  invariants_.holds_log_of(other.key(), node.key());
         });
}

// Rolls the node back. If the image is from an earlier incarnation, the cluster must admit the node
// again, as it would with an empty disk.
void Simulation::roll_back(SimNode& node, const SimNode::Image& image) {
  node.roll_back(image);
  if (random_->between(0, 1) == 0) links_close(node);
  restart_later(node, random_->between(1, 400) * sim_ms);
  if (is_member(node)) return;
  newcomer_ = node.id();
  admit(node.id());
}

}  // namespace mainstay::harness
