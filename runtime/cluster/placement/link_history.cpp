#include "runtime/cluster/placement/link_history.hpp"

#include <algorithm>
#include <vector>

#include "runtime/cluster/placement/shards.hpp"

namespace mainstay::placement {

namespace {

constexpr Millis shortest_probation{10'000};
// How long a closed link is remembered. This is also the upper limit of the probation time, which
// doubles after repeated failures.
constexpr Millis link_remembered_for{600'000};

bool holds_shard(const PlanInput& input, const Node& node, const std::string& name) {
  const auto row = input.placed.find(name);
  return row != input.placed.end() && row->second.node == node.node &&
         row->second.boot == node.boot;
}

}  // namespace

LinkHistory::LinkHistory(std::uint64_t self, Millis failback_delay)
    : self_{self},
      probation_min_{std::clamp(failback_delay, shortest_probation, link_remembered_for)} {}

void LinkHistory::on_opened(const Process& process, MonotonicTime now) {
  Link& link = links_.try_emplace(process, Link{true, now}).first->second;
  if (!std::exchange(link.is_open, true)) link.since = now;
  std::erase_if(links_, [now](const auto& one) {
    return !one.second.is_open && now - one.second.since > link_remembered_for;
  });
}

void LinkHistory::on_closed(const Process& process, MonotonicTime now) {
  Link& link = links_[process];
  const auto lasted = now - std::exchange(link.since, now);
  link.is_open = false;
  // After a link has closed, it must stay open for `probation` before its node is trusted again.
  // This time is updated in two cases:
  // - The link stayed open for a long time after its probation, so it returns to the shortest
  //   probation.
  // - The link closed although it had outlasted its probation, so the probation is doubled. A link
  //   that closes for the first time has a probation of 0, and gets the shortest probation.
  if (lasted > link.probation + link_remembered_for)
    link.probation = probation_min_;
  else if (lasted >= link.probation)
    link.probation = std::clamp(2 * link.probation, probation_min_, link_remembered_for);
}

bool LinkHistory::is_closed(const Node& node) const {
  const auto link = links_.find({node.node, node.boot});
  return link != links_.end() && !link->second.is_open;
}

bool LinkHistory::is_trusted(const Node& node, MonotonicTime now) const {
  const auto link = links_.find({node.node, node.boot});
  if (link == links_.end()) return node.node == self_;
  return link->second.is_open && now - link->second.since >= link->second.probation;
}

std::set<std::string> LinkHistory::steer(PlanInput& input, MonotonicTime now) const {
  // A candidate (`offer`) is one node's offer to run a shard. The first loop collects the offers of
  // nodes with unreliable links, and the names of the shards that a reliable node can take.
  std::set<std::string> has_reliable_node, leaving;
  std::vector<std::pair<const Node*, Candidate*>> unreliable_offers;
  for (Node& node : input.nodes)
    for (Candidate& offer : node.candidates) {
      if (offer.kind != actor_kind) continue;
      if (is_closed(node) || !(is_trusted(node, now) || holds_shard(input, node, offer.name)))
        unreliable_offers.emplace_back(&node, &offer);
      else if (input.alive.contains(node.node) && !node.draining && offer.declines.empty())
        has_reliable_node.insert(offer.name);
    }
  for (const auto& [node, offer] : unreliable_offers) {
    if (!has_reliable_node.contains(offer->name)) continue;
    offer->declines = "its link to the leader is unreliable";
    if (holds_shard(input, *node, offer->name)) leaving.insert(offer->name);
  }
  return leaving;
}

}  // namespace mainstay::placement
