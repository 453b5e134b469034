// The part of ServiceHost (service_host.hpp) that runs on the leader and assigns the services of
// all nodes. It reads the node rows, which list what each node can run, and the placement rows,
// which assign each service to a node. placement::plan() returns the placement rows that must
// change.
//
// The functions use these members:
//
//   parts_         The host's options. `parts_.tables` names the collections of both kinds of rows.
//   leads_since_   When this node became the leader, or zero if it is not the leader.
//   steadiness_    How long each node has been alive without restarting or draining.
//   links_         The recent history of this node's links to the other nodes.
#include <utility>

#include "actors/service_host/service_host.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/placement/access.hpp"
#include "runtime/cluster/placement/shared_pause.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::service_host {

namespace {

// For this long after an election, the leader may not have heard from every live node.
constexpr Millis leader_grace{700};
constexpr std::size_t moves_per_command_max = 100;

// Collects the live nodes, all node rows and all placement rows.
placement::PlanInput plan_input_of(const record::StateReader& view, const placement::Tables& tables,
                                   const cluster::Standing& standing) {
  placement::PlanInput input;
  for (const NodeId node : standing.active) input.alive.insert(node.value);
  scan_rows(view, tables.nodes, "", [&tables, &input](std::string_view, const json::Value& value) {
    if (auto row = placement::node_of(tables, value)) input.nodes.push_back(*std::move(row));
    return true;
  });
  scan_rows(view, tables.placed, "",
            [&tables, &input](std::string_view key, const json::Value& value) {
              if (auto row = placement::placement_of(tables, value))
                input.placed.emplace(std::string{key}, *std::move(row));
              return true;
            });
  return input;
}

}  // namespace

bool ServiceHost::is_new_leader() const {
  return leads_since_ != MonotonicTime{} && parts_.clock->monotonic() - leads_since_ < leader_grace;
}

// Appends the writes that assign or move services to `writes`. It writes nothing unless this node
// is the leader. If two nodes both believe that they lead, the version checks on the rows prevent
// conflicting writes.
void ServiceHost::place(const record::StateReader& view, const cluster::Standing& standing,
                        std::vector<record::Command>& writes) {
  if (leads_since_ == MonotonicTime{}) {
    steadiness_ = {};
    return;
  }
  const placement::Tables& tables = parts_.tables;
  placement::PlanInput input = plan_input_of(view, tables, standing);
  // A removed node cannot delete its own row, so the leader does. If the node joins again, it
  // writes the row again.
  for (const placement::Node& node : input.nodes)
    if (node.node != parts_.node.value && parts_.is_removed(NodeId{node.node}))
      writes.push_back(record::guarded_remove(view, tables.nodes, std::to_string(node.node)));
  placement::avoid_failing_nodes(input, parts_.clock->wall());
  const MonotonicTime now = parts_.clock->monotonic();
  // `cut_off` names the actor shards whose node has lost its link to this node. They move at once,
  // even under a new leader, and their moves are committed first and together.
  const std::set<std::string> cut_off = links_.steer(input, now);
  const bool is_new = is_new_leader();
  // `steady` lists the nodes that have been alive for long enough that a service may move to them
  // from a node that the service prefers less.
  if (!is_new) input.steady = steadiness_.update(input, now, parts_.failback_delay);
  record::Command urgent;
  for (placement::Placement& row : placement::plan(input)) {
    if (is_new && !cut_off.contains(row.name)) continue;
    if (auto instead = parts_.hold_back ? parts_.hold_back(view, row.name) : std::nullopt) {
      writes.push_back(*std::move(instead));
      continue;
    }
    row.since = time_text(parts_.clock->wall());
    if (row.node != 0)
      log_info(parts_.name, "{} '{}' is assigned to node {} (epoch {})", tables.one, row.name,
               row.node, row.epoch);
    auto command = record::guarded_put(view, tables.placed, row.name, to_value(tables, row));
    if (cut_off.contains(row.name) && urgent.actions.size() < moves_per_command_max)
      record::append(urgent, std::move(command));
    else
      writes.push_back(std::move(command));
  }
  if (!urgent.actions.empty()) writes.insert(writes.begin(), std::move(urgent));
}

void ServiceHost::share_pauses(const record::StateReader& view,
                               std::vector<record::Command>& writes) const {
  if (!role_.is_paired() || !view.find_collection(parts_.tables.placed)) return;
  if (may_act_ && !view.find_collection(placement::shared_pauses))
    writes.push_back(placement::declare_shared_pauses());
  for (record::Command& command : follow_shared_pauses(view, role_, parts_.tables))
    writes.push_back(std::move(command));
}

}  // namespace mainstay::service_host
