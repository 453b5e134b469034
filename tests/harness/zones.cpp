// The simulator's zone mode. The nodes have zones and priorities, so leadership moves automatically
// during the usual faults. Afterwards, the network is partitioned in several ways. Each time,
// leadership must settle on a node that can reach no better candidate for leader.
#include <algorithm>
#include <utility>

#include "tests/harness/simulation.hpp"

namespace mainstay::harness {

namespace {

constexpr std::uint64_t zone_count = 3;
constexpr std::uint64_t third_zone = 2;
// After this time, every node has detected which peers it can still reach.
constexpr SimTime reach_known_after = 3 * sim_second;
constexpr SimTime settling_time_max = 15 * sim_second;
// This is longer than the failback delay of these nodes.
constexpr SimTime settled_for = 2 * sim_second;

// Three nodes form the layout 1+1+1, and five nodes 2+2+1.
std::uint64_t zone_of(NodeId id) {
  return (id.value - 1) % zone_count;
}

void cut_both_ways(SimNetwork& network, NodeId one, NodeId other) {
  network.cut(one, other);
  network.cut(other, one);
}

}  // namespace

// The membership stays fixed, so that the layout is known when leadership has to settle.
void Simulation::plan_zones() {
  for (const Fault fault : {Fault::member, Fault::hasty_member, Fault::lost_disk, Fault::disk_error,
                            Fault::damage, Fault::differ, Fault::version, Fault::rollback})
    plan_.every.at(static_cast<std::size_t>(fault)) = 0;
  plan_.liveness = plan_.ends_in_fork = false;
  send_clock_reports();
}

void Simulation::give_labels(NodeId id, NodeSettings& settings) {
  consensus::CoreOptions& core = settings.driver.core;
  core.has_zone = true;
  core.reach_delay_ticks = 50;
  core.failback_ticks = 100;
  const std::uint64_t by_zone = zone_of(id) == third_zone ? 0 : 100 - 10 * zone_of(id);
  core.priority =
      static_cast<std::uint8_t>(options_.seed % 3 == 0 ? 50 * random_->between(0, 2) : by_zone);
}

void Simulation::send_clock_reports() {
  for (const auto& [from, sender] : nodes_)
    for (const auto& [to, receiver] : nodes_)
      if (from != to && sender->up()) network_.send(from, to, wire::Body{wire::ClockReport{0, 1}});
  scheduler_.after(sim_second, [this] { send_clock_reports(); });
}

void Simulation::demand_settled_leadership() {
  for (int round = 0; round < 2; ++round) {
    heal_faults();
    network_.mend_all();
    excluded_.clear();
    reachable_.clear();
    for (auto& [id, node] : nodes_) bring_up(*node);
    run_for(2 * sim_second);  // Pauses and stalls that began earlier end in this time.
    cut_zones();
    run_for(reach_known_after);
    watch_leadership();
  }
}

void Simulation::cut_zones() {
  const std::uint64_t way = random_->between(0, 3);
  const std::uint64_t zone =
      leader() != nullptr ? zone_of(leader()->id()) : random_->between(0, zone_count - 1);
  const std::uint64_t other_zone = zone == 0 ? 1 : 0;
  for (const NodeId one : node_ids())
    for (const NodeId other : node_ids()) {
      const bool joins_the_zones = zone_of(one) == zone && zone_of(other) == other_zone;
      const bool is_cut =
          way == 0 ? one < other && random_->between(0, 2) == 0 : way <= 2 && joins_the_zones;
      if (!is_cut) continue;
      trace_.print(0, "the link between n{} and n{} is cut for good", one.value, other.value);
      cut_both_ways(network_, one, other);
    }
  // In this case, the leader's zone is lost while the preferred one of the remaining zones lags.
  if (way == 2) run_for(random_->between(50, 400) * sim_ms);
  if (way >= 2) lose_zone(way == 2 ? zone : random_->between(0, zone_count - 1));
}

void Simulation::lose_zone(std::uint64_t zone) {
  const bool loses_power = random_->between(0, 1) == 0;
  trace_.print(0, "zone {} {}", zone, loses_power ? "loses power" : "is cut off");
  for (auto& [id, node] : nodes_) {
    if (zone_of(id) != zone) continue;
    excluded_.insert(id);
    if (loses_power) node->crash(true);
    for (const NodeId other : node_ids())
      if (zone_of(other) != zone) cut_both_ways(network_, id, other);
  }
}

// Returns the running nodes that node `id` can reach, including itself. The result is empty if that
// node is down.
std::vector<NodeId> Simulation::neighbours_of(NodeId id) {
  std::vector<NodeId> found;
  for (const NodeId other : node_ids())
    if (node(id).up() && node(other).up() && !network_.is_cut(id, other)) found.push_back(other);
  return found;
}

// Raft elects only a node whose log is at least as new as those of a quorum that it reaches.
bool Simulation::can_be_elected(NodeId id) {
  const auto end_of_log = [this](NodeId which) {
    const store::LogStore& log = node(which).store().log();
    return std::pair{log.term(log.last_index()).value_or(0), log.last_index()};
  };
  const auto votes = std::ranges::count_if(
      neighbours_of(id), [&](NodeId other) { return end_of_log(other) <= end_of_log(id); });
  return 2 * static_cast<std::size_t>(votes) > nodes_.size();
}

bool Simulation::has_settled_leader() {
  const SimNode* leading = leader();
  if (leading == nullptr) return false;
  const auto merit = [this](NodeId id) {
    return std::pair{neighbours_of(id).size(), node(id).settings().driver.core.priority};
  };
  const std::vector<NodeId> near = neighbours_of(leading->id());
  return 2 * near.size() > nodes_.size() &&
         std::ranges::all_of(near, [&](NodeId id) { return merit(id) <= merit(leading->id()); });
}

void Simulation::watch_leadership() {
  if (!run_until(settling_time_max, [this] { return has_settled_leader(); })) {
    const bool is_possible =
        std::ranges::any_of(node_ids(), [this](NodeId id) { return can_be_elected(id); });
    return require(leader() == nullptr && !is_possible, "leadership settles on a preferred node",
                   "{}", state_of_cluster());
  }
  const NodeId settled = leader()->id();
  const consensus::Term term = leader()->core().term();
  trace_.print(settled.value, "is the settled leader");
  for (const NodeId id : neighbours_of(settled)) reachable_.insert(id);
  const auto probe = workload_->probe();
  run_for(settled_for);
  require(run_until(settling_time_max, [&probe] { return probe->wrote && probe->read; }),
          "the settled leader serves", "{}", state_of_cluster());
  require(node(settled).leads() && node(settled).core().term() == term, "leadership stays settled",
          "n{} led in term {}; {}", settled.value, term, state_of_cluster());
}

}  // namespace mainstay::harness
