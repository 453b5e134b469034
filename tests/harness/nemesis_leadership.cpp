// The simulator's leadership faults, such as drains, leadership transfers and competing candidates.
#include "tests/harness/simulation.hpp"

namespace mainstay::harness {

void Simulation::strike_leadership(Fault fault) {
  Random& random = *random_;
  SimNode* node = leader();
  if (fault == Fault::drain) {
    node = random_up();
    if (node == nullptr) return;
    const bool for_space = random.between(0, 1) == 0;
    const auto wish =
        for_space ? &consensus::RecordedCore::set_disk_low : &consensus::RecordedCore::set_draining;
    trace_.print(node->id().value, "{}", for_space ? "has little disk space" : "drains");
    node->operate([wish](consensus::RecordedCore& core) { (core.*wish)(true); });
    scheduler_.after(random.between(50, 1'500) * sim_ms, [node, wish] {
      node->operate([wish](consensus::RecordedCore& core) { (core.*wish)(false); });
    });
    return;
  }
  if (node == nullptr) return;
  if (fault == Fault::check) {
    node->operate([](consensus::RecordedCore& core) {
      const auto proposed = core.propose_check();
      // This fails if the node is no longer the leader, which is harmless.
      static_cast<void>(proposed);
    });
    return;
  }
  if (fault == Fault::transfer || random.between(0, 1) == 0) {
    ask_to_hand_over();
    return;
  }
  race_of_candidates(*node);
}

void Simulation::ask_to_hand_over() {
  SimNode* leading = leader();
  if (leading == nullptr) return;
  const std::vector<NodeId> voters = leading->core().membership().voters();
  NodeId to;
  if (!voters.empty() && random_->between(0, 3) != 0)
    to = voters[random_->between(0, voters.size() - 1)];
  trace_.print(leading->id().value, "is asked to hand over to n{}", to.value);
  leading->operate([to](consensus::RecordedCore& core) {
    const auto asked = core.transfer(to);
    static_cast<void>(asked);  // The leader may reject the transfer, which is harmless.
  });
}

// Provokes competing vote requests for one term. The target of a leadership transfer campaigns
// while its connections are stalled. The leader is paused, so the other nodes start their own
// election.
void Simulation::race_of_candidates(SimNode& leading) {
  const std::vector<NodeId> voters = leading.core().membership().voters();
  if (voters.size() < 3) return;
  const NodeId target = voters[random_->between(0, voters.size() - 1)];
  trace_.print(leading.id().value, "is asked to hand over to n{}, whose connections stall",
               target.value);
  for (NodeId voter : voters)
    if (voter != target && random_->between(0, 3) != 0)
      network_.stall(target, voter, random_->between(20, 250) * sim_ms);
  leading.operate([target](consensus::RecordedCore& core) {
    const auto asked = core.transfer(target);
    static_cast<void>(asked);  // The leader may reject the transfer, which is harmless.
  });
  SimNode* old = &leading;
  scheduler_.after(random_->between(1, 20) * sim_ms, [this, old] {
    if (!old->up()) return;
    links_close(*old);
    old->pause();
    scheduler_.after(random_->between(50, 400) * sim_ms, [this, old] {
      if (!excluded_.contains(old->id())) old->resume();
    });
  });
}

}  // namespace mainstay::harness
