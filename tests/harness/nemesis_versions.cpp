// The simulator's upgrade faults. The cluster mixes nodes of two releases, and its version is
// raised and lowered between the newest versions that they support.
#include <algorithm>

#include "tests/harness/simulation.hpp"

namespace mainstay::harness {

void Simulation::strike_version() {
  if (random_->between(0, 2) == 0) return swap_release();
  SimNode* leading = leader();
  if (leading == nullptr) return;
  // The leader must reach the floor by itself.
  if (plan_.node.gains_floor && leading->is_below_floor()) return;
  const record::ClusterVersion older = record::newest_version(plan_.node.older_forms);
  const record::ClusterVersion newer = record::newest_version(plan_.node.newer_forms);
  const record::ClusterVersion to = leading->store().records().version() == newer ? older : newer;
  std::map<NodeId, record::ClusterVersion> linked;
  for (const auto& [id, node] : nodes_)
    if (node->state() != SimNode::State::down) linked[id] = node->version_max();
  bool all_know = true;
  for (const consensus::Member& member : leading->core().membership().members)
    all_know = all_know && linked.contains(member.id) && linked.at(member.id) >= to;
  const consensus::Index change = leading->ask_version(to, linked);
  trace_.print(leading->id().value, "is asked for version {}: entry {}", to, change);
  require(all_know || change == 0, "the version changes when every member knows it",
          "n{} lets the cluster go to version {}", leading->id().value, to);
  version_changed_ = std::max(version_changed_, change);
}

// Restarts a node with the other release. Like an operator, it goes back to the older release only
// if no data of a later cluster version remains.
void Simulation::swap_release() {
  SimNode* node = random_up();
  // Prefer a node of the older release, because a single one keeps the version from rising.
  for (const auto& [id, each] : nodes_)
    if (each->up() && each->runs_older_release() && random_->between(0, 2) != 0) node = each.get();
  if (node == nullptr || node->disk().failure_happened()) return;
  const bool to_older = !node->runs_older_release();
  const auto allows = [this](const auto& entry) {
    SimNode& each = *entry.second;
    return each.up() && each.applied() >= version_changed_ &&
           each.store().needed_version() <= record::newest_version(plan_.node.older_forms);
  };
  if (to_older && !std::all_of(nodes_.begin(), nodes_.end(), allows)) return;
  trace_.print(node->id().value, "gets the {} release", to_older ? "older" : "newer");
  node->stop();
  node->set_release(to_older ? Release::older : Release::newer);
  restart_later(*node, random_->between(1, 300) * sim_ms);
}

}  // namespace mainstay::harness
