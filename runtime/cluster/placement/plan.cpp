#include "runtime/cluster/placement/plan.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "runtime/base/mutant.hpp"
#include "runtime/cluster/placement/shards.hpp"

namespace mainstay::placement {

namespace {

const Node* find_node(const PlanInput& input, std::uint64_t id) {
  for (const Node& node : input.nodes)
    if (node.node == id) return &node;
  return nullptr;
}

// Returns the node's offer to run `name`, or null if the node is unavailable or lacks the
// definition.
const Candidate* offer_of(const PlanInput& input, const Node& node, const std::string& name) {
  if (!input.alive.contains(node.node) || node.draining) return nullptr;
  const auto one = std::ranges::find(node.candidates, name, &Candidate::name);
  return one == node.candidates.end() ? nullptr : &*one;
}

// Returns whether the node offers to run `name`. A node that declines it qualifies only if no other
// node is willing.
bool can_run(const PlanInput& input, const Node& node, const std::string& name) {
  const auto is_willing = [&input, &name](const Node& one) {
    const Candidate* offer = offer_of(input, one, name);
    return offer != nullptr && offer->declines.empty();
  };
  return offer_of(input, node, name) != nullptr &&
         (is_willing(node) || std::ranges::none_of(input.nodes, is_willing));
}

// Counts the placements assigned to each node so far, in total and per definition.
class Load {
 public:
  void add(const Placement& row, int count = 1) {
    all_[row.node] += count;
    shards_[{row.node, definition_name(row.name)}] += count;
  }
  // Returns how many shards of the same definition as `name` the node has.
  int shards(std::uint64_t node, const std::string& name) {
    return shards_[{node, definition_name(name)}];
  }
  // Returns whether `one` is less loaded than `other`. The shards of the same definition count
  // first, then all placements, and the node ID breaks a tie.
  bool is_less(const Node& one, const Node& other, const std::string& name) {
    return std::tuple{shards(one.node, name), all_[one.node], one.node} <
           std::tuple{shards(other.node, name), all_[other.node], other.node};
  }

 private:
  std::map<std::uint64_t, int> all_;
  std::map<std::pair<std::uint64_t, std::string>, int> shards_;
};

// Returns whether the assigned node can still run `row` and has not restarted, which would have
// changed its boot ID.
bool may_stay(const PlanInput& input, const Placement& row) {
  const Node* node = find_node(input, row.node);
  return node != nullptr && node->boot == row.boot && can_run(input, *node, row.name);
}

// Returns the names of all adapters, services and shards that need a placement. A service that runs
// on every node needs none.
std::set<std::string> names_to_place(const PlanInput& input) {
  std::set<std::string> names;
  for (const auto& [name, row] : input.placed) names.insert(name);
  for (const Node& node : input.nodes)
    for (const Candidate& one : node.candidates) names.insert(one.name);
  for (const Node& node : input.nodes)
    for (const Candidate& one : node.candidates)
      if (one.everywhere) names.erase(one.name);
  return names;
}

// Ranks a node, where greater is better. Being in the definition's preferred zone counts first, and
// the node's priority second.
std::pair<bool, std::uint64_t> preference_of(const Node& node, const std::string& name) {
  const auto one = std::ranges::find(node.candidates, name, &Candidate::name);
  return {one != node.candidates.end() && !one->zone.empty() && one->zone == node.zone,
          node.priority};
}

// Returns whether `row` should move to `node` because of a better zone or priority. REQUIRES:
// may_stay(input, row).
bool attracts(const PlanInput& input, const Node& node, const Placement& row) {
  return input.steady.contains(node.node) && can_run(input, node, row.name) &&
         preference_of(node, row.name) > preference_of(*find_node(input, row.node), row.name);
}

// Returns whether `row` should leave its node for the operator's choice or for a preferred node.
// REQUIRES: may_stay(input, row).
bool wants_away(const PlanInput& input, const Placement& row) {
  const Node* wanted = find_node(input, row.prefer);
  if (wanted != nullptr && can_run(input, *wanted, row.name)) return row.prefer != row.node;
  return std::ranges::any_of(input.nodes,
                             [&](const Node& node) { return attracts(input, node, row); });
}

// Returns the node that the operator chose if it can run `row`. Otherwise, returns the least loaded
// of the most preferred nodes, or null if no node can run it.
const Node* choose(const PlanInput& input, const Placement& row, Load& load) {
  // If the current node can still run `row`, the move is optional (a failback to a preferred node).
  // Only a node with a better zone or priority then qualifies, and only if it has been available
  // for long enough (`input.steady`). Otherwise every node that can run `row` qualifies.
  const bool is_failback = may_stay(input, row);
  const auto is_better = [&row, &load](const Node& one, const Node& other) {
    const auto ones = preference_of(one, row.name), others = preference_of(other, row.name);
    if (ones != others) return ones > others;
    return load.is_less(one, other, row.name);
  };
  const Node* best = find_node(input, row.prefer);
  if (best != nullptr && can_run(input, *best, row.name)) return best;
  best = nullptr;
  for (const Node& node : input.nodes) {
    if (is_failback ? !attracts(input, node, row) : !can_run(input, node, row.name)) continue;
    if (best == nullptr || is_better(node, *best)) best = &node;
  }
  return best;
}

// Returns a node that should take over this shard because it runs at least two fewer shards of the
// same definition. Returns null if there is no such node. REQUIRES: may_stay(input, row).
const Node* spread_to(const PlanInput& input, const Placement& row, Load& load) {
  if (row.prefer == row.node) return nullptr;
  const Node* best = nullptr;
  for (const Node& node : input.nodes) {
    // A node qualifies only if it runs at least two fewer shards than the current node, has been
    // available for long enough (`steady`), can run the shard, and has the same zone preference and
    // priority.
    if (load.shards(node.node, row.name) + 2 > load.shards(row.node, row.name) ||
        !input.steady.contains(node.node) || !can_run(input, node, row.name) ||
        preference_of(node, row.name) != preference_of(*find_node(input, row.node), row.name))
      continue;
    if (best == nullptr || load.is_less(node, *best, row.name)) best = &node;
  }
  return best;
}

// Returns the initial row for `name`. For a shard such as "order.1", definition_name() returns the
// name of its definition, "order". A shard that is added while that definition is paused starts
// paused too.
Placement first_placement(const PlanInput& input, const std::string& name) {
  Placement row;
  if (const auto first = input.placed.find(definition_name(name)); first != input.placed.end()) {
    row.paused = first->second.paused;
    row.paused_by = first->second.paused_by;
  }
  return row;
}

}  // namespace

std::set<std::uint64_t> Steadiness::update(const PlanInput& input, MonotonicTime now,
                                           Millis delay) {
  std::set<std::uint64_t> steady;
  auto before = std::exchange(since_, {});
  for (const Node& node : input.nodes) {
    if (!input.alive.contains(node.node) || node.draining) continue;
    const std::pair process{node.node, node.boot};
    // Keeps the node's earlier start time, or starts at `now` if it was not available before.
    const MonotonicTime since = since_[process] = before.try_emplace(process, now).first->second;
    if (now - since >= delay) steady.insert(node.node);
  }
  return steady;
}

// Works in three passes. The first sorts the placements into staying and moving. The second chooses
// a node for each moving placement. The third moves staying shards from nodes that have too many.
std::vector<Placement> plan(const PlanInput& input) {
  Load load;
  std::vector<Placement> staying, moving;
  for (const std::string& name : names_to_place(input)) {
    const auto placed = input.placed.find(name);
    Placement row = placed != input.placed.end() ? placed->second : first_placement(input, name);
    row.name = name;
    if (placed != input.placed.end() && may_stay(input, row) && !wants_away(input, row))
      load.add(staying.emplace_back(std::move(row)));
    else
      moving.push_back(std::move(row));
  }
  std::vector<Placement> result;
  const auto assign = [&load, &result](Placement& row, const Node& node) {
    row.node = node.node;
    row.boot = node.boot;
    // MUTANT(name) is false except in tests that inject this bug on purpose.
    row.epoch += MUTANT(epoch_not_raised) ? 0 : 1;
    load.add(result.emplace_back(row));
  };
  // Second pass. If no node can run a job, its placement stays on the dead node with the same
  // epoch, which is harmless. The exception is a shard that was removed from its definition: no
  // node offers the shard, although some node still offers the definition. Such a shard is assigned
  // to node 0 (no node), because the routing of actor messages counts the shards that have a node.
  for (Placement& row : moving) {
    const auto has_definition = [&input, &row](const Node& node) {
      return offer_of(input, node, definition_name(row.name)) != nullptr;
    };
    if (const Node* best = choose(input, row, load))
      assign(row, *best);
    else if (row.node != 0 && definition_name(row.name) != row.name &&
             std::ranges::any_of(input.nodes, has_definition))
      assign(row, Node{});
  }
  for (Placement& row : staying)
    if (const Node* best = spread_to(input, row, load)) {
      load.add(row, -1);
      assign(row, *best);
    }
  return result;
}

}  // namespace mainstay::placement
