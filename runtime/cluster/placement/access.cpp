#include "runtime/cluster/placement/access.hpp"

#include <algorithm>

namespace mainstay::placement {

namespace {

// Returns the results of the nodes that can take work, by the name of the adapter or service.
std::map<std::string, AccessByNode> results_of_available_nodes(const PlanInput& input) {
  std::map<std::string, AccessByNode> results;
  for (const Node& node : input.nodes) {
    if (!input.alive.contains(node.node) || node.draining) continue;
    for (const Candidate& offer : node.candidates)
      results[offer.name][node.node] = offer.content.access;
  }
  return results;
}

bool has_passing_node(const AccessByNode& results) {
  return std::ranges::any_of(results, [](const auto& one) { return one.second.has_passed(); });
}

}  // namespace

bool fails_beside(const Access& one, const Access& other, WallTime now, Millis duration) {
  // The absolute value keeps a clock that was set back from hiding the failure.
  return one.has_failed() && other.has_passed() &&
         std::chrono::abs(now - std::max(one.since, other.since)) >= duration;
}

bool is_at_fault(const AccessByNode& results, std::uint64_t node, WallTime now) {
  const auto own = results.find(node);
  return own != results.end() && std::ranges::any_of(results, [&](const auto& other) {
           return fails_beside(own->second, other.second, now, access_agrees_within);
         });
}

void avoid_failing_nodes(PlanInput& input, WallTime now) {
  const auto all = results_of_available_nodes(input);
  const auto is_avoided = [&](std::uint64_t node, const Candidate& offer) {
    const auto results = all.find(offer.name);
    if (results == all.end() || !has_passing_node(results->second)) return false;
    const auto placed = input.placed.find(offer.name);
    const std::uint64_t holder = placed == input.placed.end() ? 0 : placed->second.node;
    if (is_at_fault(results->second, holder, now)) return !offer.content.access.has_passed();
    return node != holder && offer.content.access.has_failed();
  };
  for (Node& node : input.nodes)
    std::erase_if(node.candidates,
                  [&](const Candidate& offer) { return is_avoided(node.node, offer); });
}

}  // namespace mainstay::placement
