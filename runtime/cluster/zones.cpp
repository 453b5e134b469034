#include "runtime/cluster/zones.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "runtime/cluster/safe_stop.hpp"

namespace mainstay::cluster {

const Zone* ZoneLayout::find(std::string_view name) const {
  const auto at = std::ranges::find(zones, name, &Zone::name);
  return at == zones.end() ? nullptr : &*at;
}

bool ZoneLayout::survives_loss_of(const Zone& zone) const {
  return voters - zone.voters.size() >= quorum_of(voters);
}

ZoneLayout zone_layout_of(const std::vector<MemberView>& members) {
  ZoneLayout layout;
  std::map<std::string, Zone> zones;
  for (const MemberView& member : members) {
    if (member.voter) ++layout.voters;
    if (member.zone.empty()) {
      (member.labels_known ? layout.unlabelled : layout.unknown).push_back(member.id);
      continue;
    }
    Zone& zone = zones[member.zone];
    zone.name = member.zone;
    zone.nodes.push_back(member.id);
    if (member.voter) zone.voters.push_back(member.id);
  }
  for (auto& [name, zone] : zones) layout.zones.push_back(std::move(zone));
  return layout;
}

void learn_labels(std::vector<MemberView>& members, const ClusterView& other) {
  for (MemberView& member : members) {
    const auto known = std::ranges::find(other.members, member.id, &MemberView::id);
    if (member.labels_known || known == other.members.end() || !known->labels_known) continue;
    member.labels_known = true;
    member.zone = known->zone;
    member.priority = known->priority;
  }
}

bool has_labels(const std::vector<MemberView>& members) {
  return std::ranges::any_of(members, [](const MemberView& member) {
    return !member.zone.empty() || member.priority != limits::node_priority_default;
  });
}

}  // namespace mainstay::cluster
