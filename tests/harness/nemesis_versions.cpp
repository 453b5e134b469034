// The simulator's upgrade faults. The cluster mixes nodes of two releases, "first" and "next", and
// its version is raised and lowered.
#include <algorithm>

#include "tests/harness/simulation.hpp"

namespace mainstay::harness {

void Simulation::strike_version() {
  if (random_->between(0, 2) == 0) return swap_release();
  SimNode* leading = leader();
  if (leading == nullptr) return;
  const record::ClusterVersion to = leading->store().records().version() == 1 ? 2 : 1;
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

// Restarts a node with the other release. Like an operator, it goes back to the first release only
// if no data of a later cluster version remains.
void Simulation::swap_release() {
  SimNode* node = random_up();
  // Prefer a node of the first release, because a single one keeps the cluster at version 1.
  for (const auto& [id, each] : nodes_)
    if (each->up() && each->version_max() == 1 && random_->between(0, 2) != 0) node = each.get();
  if (node == nullptr || node->disk().failure_happened()) return;
  const bool to_first = node->version_max() > 1;
  const auto allows = [this](const auto& entry) {
    SimNode& each = *entry.second;
    return each.up() && each.applied() >= version_changed_ && each.store().needed_version() == 1;
  };
  if (to_first && !std::all_of(nodes_.begin(), nodes_.end(), allows)) return;
  trace_.print(node->id().value, "gets the {} release", to_first ? "first" : "next");
  node->stop();
  node->set_release(to_first ? Release::first : Release::next);
  restart_later(*node, random_->between(1, 300) * sim_ms);
}

}  // namespace mainstay::harness
