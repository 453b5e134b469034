#include "runtime/operations/region/receiver.hpp"

#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/json_members.hpp"
#include "runtime/cluster/placement/access.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/cluster/placement/rows.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/cluster/placement/shared_pause.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::region {

namespace {

// Adds the adapters or services (depending on `tables`) that `node` can run. It omits those that
// are assigned to another node, and those that run in each region separately. The assignments also
// exist in the standby region, although that region does not start its duties.
void add_duties(const record::StateReader& view, const placement::Tables& tables,
                const placement::Node& node, Duties& duties) {
  for (const placement::Candidate& one : node.candidates) {
    const json::Value placed =
        record::find_value(view, tables.placed, one.name).value_or(json::Value::object());
    const std::uint64_t assigned = one.everywhere ? 0 : json::number_at(placed, "node");
    if (!placement::runs_in_both_regions(one.kind) && (assigned == 0 || assigned == node.node))
      duties.emplace(fmt::format("{} {}", tables.one, one.name),
                     Duty{one.content, json::flag_at(placed, "paused")});
  }
}

void add_failed_tests(const placement::Tables& tables, const placement::Node& node,
                      Duties& duties) {
  for (const placement::Candidate& one : node.candidates) {
    const auto duty = duties.find(fmt::format("{} {}", tables.one, one.name));
    if (duty != duties.end() && one.content.access.has_failed())
      duty->second.failing_nodes.emplace(node.node, one.content.access.problem);
  }
}

// Returns the nodes of `region` that fail the duty's access test. REQUIRES: there is such a node.
FailedAccess failed_access(const std::string& region, const std::string& name, const Duty& duty) {
  FailedAccess failed{region, name, {}, duty.failing_nodes.begin()->second};
  for (const auto& [node, problem] : duty.failing_nodes) failed.nodes.push_back(node);
  return failed;
}

// Returns whether the name belongs to a shard (a part of the durable actors of one kind) other than
// the first. Such a name has a suffix such as ".1".
bool is_further_shard(const std::string& duty) {
  return placement::definition_name(duty) != duty;
}

// Returns whether an operator has paused this adapter or service (`duty`) for both regions. Such a
// pause is a replicated row, which is read directly here. The peer's list of duties shows the pause
// only later, or never if the peer is lost.
bool is_paused_in_both(const record::StateReader& view, const std::string& duty) {
  for (const placement::Tables& tables : {placement::adapters, placement::services})
    if (const std::string prefix = fmt::format("{} ", tables.one); duty.starts_with(prefix))
      return placement::has_shared_pause(view, placement::region_role(view), tables,
                                         duty.substr(prefix.size()));
  return false;
}

}  // namespace

Duties duties_of(const record::StateReader& view,
                 const std::function<bool(std::uint64_t node)>& is_alive) {
  // Rows from before the last restore came from the backup, and describe the nodes of another
  // cluster.
  const record::Revision restored = record::last_restore(view.counters().revision);
  Duties duties;
  for (const placement::Tables& tables : {placement::adapters, placement::services}) {
    std::vector<placement::Node> nodes;
    view.scan_records(tables.nodes, "", "", [&](std::string_view, const record::Record& row) {
      if (row.tombstone || row.revision < restored) return true;
      const auto node =
          placement::node_of(tables, json::parse(row.value.view()).value_or(json::Value{}));
      if (node && (!is_alive || is_alive(node->node))) nodes.push_back(*node);
      return true;
    });
    for (const placement::Node& node : nodes) add_duties(view, tables, node, duties);
    for (const placement::Node& node : nodes) add_failed_tests(tables, node, duties);
  }
  return duties;
}

std::optional<Fault> check_receiver(const record::StateReader& view, const record::Pairing& pairing,
                                    const Move& move) {
  if (!move.is_receiver_current) return Fault{Cause::outdated};
  std::optional<Duties> offered = read_report(view, pairing).peer_duties;
  if (!move.has_default_home || !offered) return std::nullopt;
  Duties needed = duties_of(view);
  // `needed` holds the duties of the giving region, and `offered` those of the receiving region.
  // They are swapped if this region is the receiver.
  if (move.to == pairing.self) needed.swap(*offered);
  std::vector<std::string> missing;
  for (const auto& [name, content] : needed) {
    // Only the first shard of a service is compared, because the regions may have different numbers
    // of shards. That number is part of the definition's hash, and a different hash does not block
    // a move.
    if (is_further_shard(name) || content.is_paused || is_paused_in_both(view, name)) continue;
    const auto offer = offered->find(name);
    if (offer == offered->end() || offer->second.is_paused)
      missing.push_back(name);
    else if (move.is_planned && offer->second.cannot_start && !content.cannot_start)
      missing.push_back(fmt::format("{} ({})", name, offer->second.problem));
  }
  if (missing.empty()) return std::nullopt;
  return Fault{
      Cause::definitions_missing,
      fmt::format("region {} cannot run {}", pairing.name_of(move.to), fmt::join(missing, ", "))};
}

std::vector<std::string> differences_from_peer(const record::StateReader& view,
                                               const record::Pairing& pairing) {
  const Duties reported_by_peer = read_report(view, pairing).peer_duties.value_or(Duties{});
  std::vector<std::string> differences;
  for (const auto& [name, own] : duties_of(view)) {
    if (is_further_shard(name) || !reported_by_peer.contains(name)) continue;
    const placement::Content& other = reported_by_peer.at(name);
    if (other.cannot_start && !own.cannot_start)
      differences.push_back(
          fmt::format("{} cannot start in region {} ({})", name, pairing.peer_name, other.problem));
    else if (placement::hashes_differ(own.hash, other.hash))
      differences.push_back(fmt::format("{} has the hash {} here and {} in region {}", name,
                                        own.hash, other.hash, pairing.peer_name));
  }
  return differences;
}

std::string FailedAccess::text() const {
  return fmt::format("{} {} of region {} cannot run {}: {}", nodes.size() == 1 ? "node" : "nodes",
                     fmt::join(nodes, ", "), region, duty, problem);
}

json::Object FailedAccess::params() const {
  json::Array ids, labels;
  for (const std::uint64_t node : nodes) {
    ids.push_back(json::Value::number(node));
    labels.push_back(json::Value::string(fmt::format("{}/{}", region, node)));
  }
  const std::size_t space = duty.find(' ');
  return {{"type", json::Value::string(duty.substr(0, space))},
          {"name", json::Value::string(duty.substr(space + 1))},
          {"nodes", json::Value::array(std::move(ids))},
          {"node_names", json::Value::array(std::move(labels))},
          {"detail", json::Value::string(problem)}};
}

std::vector<FailedAccess> failed_tests_in(const record::StateReader& view,
                                          const record::Pairing& pairing,
                                          record::RegionNumber region) {
  const Duties duties = region == pairing.self
                            ? duties_of(view)
                            : read_report(view, pairing).peer_duties.value_or(Duties{});
  std::vector<FailedAccess> all;
  for (const auto& [name, duty] : duties)
    if (!duty.failing_nodes.empty())
      all.push_back(failed_access(pairing.name_of(region), name, duty));
  return all;
}

std::vector<FailedAccess> regions_at_fault(const record::StateReader& view,
                                           const record::Pairing& pairing, WallTime now) {
  // Only the assigned nodes are compared. The longer wait gives a region the time to assign the
  // duty to another of its nodes, if one passes.
  const Millis wait = placement::access_agrees_within + placement::access_test_every;
  const Duties reported_by_peer = read_report(view, pairing).peer_duties.value_or(Duties{});
  std::vector<FailedAccess> all;
  for (const auto& [name, own] : duties_of(view)) {
    if (!reported_by_peer.contains(name)) continue;
    const Duty& other = reported_by_peer.at(name);
    if (!own.failing_nodes.empty() && fails_beside(own.access, other.access, now, wait))
      all.push_back(failed_access(pairing.self_name, name, own));
    if (!other.failing_nodes.empty() && fails_beside(other.access, own.access, now, wait))
      all.push_back(failed_access(pairing.peer_name, name, other));
  }
  return all;
}

}  // namespace mainstay::region
