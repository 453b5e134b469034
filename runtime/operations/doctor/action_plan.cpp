// The plan is derived from the Evidence, which is the data that the doctor has collected. Its
// `nodes` hold one NodeSeen for each node, with the node's readiness and its ClusterView (the
// cluster's status as that node reports it). A node that did not respond has no view. The action is
// a wire::AdminRequest, whose `member` is the node that it applies to.
#include "runtime/operations/doctor/action_plan.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/assert.hpp"
#include "runtime/cluster/safe_stop.hpp"
#include "runtime/operations/doctor/wording.hpp"
#include "runtime/operations/doctor/zones.hpp"
#include "runtime/replication/replica/membership_change.hpp"
#include "runtime/replication/replica/successor.hpp"

namespace mainstay::doctor {

namespace {

using ActionKind = wire::AdminRequest::Kind;

// The name of an action in JSON, its description for people, and the arguments of the `mainstay`
// command that performs it.
struct ActionWords {
  std::string_view name;
  std::string description, command;
};

ActionWords words_for(const wire::AdminRequest& request) {
  const consensus::Member& member = request.member;
  const std::string id = to_string(member.id), node = node_name(member.id);
  switch (request.kind) {
    case ActionKind::add_member:
      return {
          "add_member", "add " + node + " as a learner",
          fmt::format("member add {} {} {}{}", id, member.peer_address, member.api_address,
                      member.incarnation ? " --incarnation " + to_string(member.incarnation) : "")};
    case ActionKind::remove_member:
      return {"remove_member", "remove " + node + " from the cluster", "member remove " + id};
    case ActionKind::promote_member:
      return {"promote_member", "make " + node + " a voter", "member promote " + id};
    case ActionKind::transfer:
      return {"transfer",
              "transfer leadership to " + (member.id ? node : "the most up-to-date voter"),
              member.id ? "transfer --to " + id : "transfer"};
    case ActionKind::drain:
      return {"drain", "drain " + node + " until drain --end", "drain " + id};
    case ActionKind::end_drain:
      return {"end_drain", "let " + node + " serve clients and become leader again",
              "drain " + id + " --end"};
    case ActionKind::set_version:
      break;
  }
  UNREACHABLE();
}

// Fills in the plan for one request. Each plan_*() function checks the preconditions of its action
// against the state that the nodes have reported. It then lists the consequences with note() and
// warn().
class Planner {
 public:
  Planner(const Evidence& evidence, const ClusterView& view, ActionPlan& plan)
      : evidence_{evidence}, view_{view}, plan_{plan}, node_{plan.request.member.id} {}

  // Fails with the error with which the action itself would fail.
  Result<void> run() {
    if (plan_.request.kind == ActionKind::drain) return plan_drain();
    if (plan_.request.kind == ActionKind::end_drain) return plan_end_drain();
    if (plan_.request.kind == ActionKind::transfer) return plan_transfer();
    return plan_membership();
  }

 private:
  // Returns the node's own view of the cluster, or null if it has reported none.
  const ClusterView* view_of(NodeId id) const {
    const NodeSeen* node = find_node(evidence_, id);
    return node != nullptr && node->view ? &*node->view : nullptr;
  }

  // Adds a consequence that concerns one node. `text` continues a sentence that starts with the
  // node's name.
  void note(const char* code, NodeId node, const char* text, bool is_warning = false) {
    plan_.effects.push_back({code, is_warning, {{"node", node}}, node_name(node) + text});
  }
  void warn(const char* code, Params params, std::string text) {
    plan_.effects.push_back({code, true, std::move(params), std::move(text)});
  }
  void note_no_change() { note("no-change", node_, " is already in the requested state"); }
  void note_leadership_moves() {
    note("leadership-moves", view_.leader, " gives up leadership, which delays requests briefly");
  }
  void warn_state_unknown() {
    note("state-unknown", node_, " has not reported its state, so the action may time out", true);
  }

  Result<void> check_is_member() const {
    if (member_of(view_, node_) != nullptr) return {};
    return fail(Errc::not_found, node_name(node_) + " is not a member of the cluster");
  }

  Result<void> plan_drain() {
    TRY(check_is_member());
    const ClusterView* own = view_of(node_);
    if (own != nullptr && own->draining) {
      note_no_change();
      return {};
    }
    if (own == nullptr) warn_state_unknown();
    const bool another_is_ready = std::ranges::any_of(
        evidence_.nodes, [this](const NodeSeen& node) { return node.id != node_ && node.ready; });
    if (another_is_ready && node_ == view_.leader) note_leadership_moves();
    if (another_is_ready)
      note("work-moves", node_,
           " hands its adapters and services to other nodes that can run them");
    else
      warn("no-other-ready-node", {{"node", node_}},
           "no other node is known to be ready, so load balancers may have no node to send "
           "requests to");
    // Prefer the leader's view, which can decide for any node whether it is safe to stop. The view
    // of another node can decide that only for the node itself.
    const ClusterView* judge = view_of(view_.leader) != nullptr ? view_of(view_.leader) : own;
    const cluster::StopSafety safety =
        cluster::can_stop_safely(judge != nullptr ? *judge : view_, node_);
    if (!safety.ok())
      warn("unsafe-to-stop", {{"node", node_}, {"reason", to_string(safety.reason)}},
           safety.detail);
    return {};
  }

  Result<void> plan_end_drain() {
    TRY(check_is_member());
    if (view_of(node_) == nullptr)
      warn_state_unknown();
    else if (!view_of(node_)->draining)
      note_no_change();
    return {};
  }

  Result<void> plan_transfer() {
    if (!view_.leader)
      return fail(Errc::not_ready,
                  "cannot transfer leadership because the cluster has no leader. "
                  "Run `mainstay doctor`");
    if (node_ == view_.leader) {
      note_no_change();
      return {};
    }
    const MemberView* target = member_of(view_, node_);
    // A named target must be a voter. Without a target, there must be a second voter to choose.
    if (node_ ? target == nullptr || !target->voter : voters_of(view_) < 2)
      return fail(
          Errc::invalid_argument,
          "cannot transfer leadership: the target must be a voter other than the current leader");
    TRY(replica::check_successor(node_, successors()));
    note_leadership_moves();
    warn_if_leadership_returns();
    if (!node_) return {};
    if (view_of(node_) == nullptr)
      warn_state_unknown();
    else if (!find_node(evidence_, node_)->ready)
      note("target-not-ready", node_, " is not ready, so it may fail to take or keep leadership",
           true);
    return {};
  }

  std::vector<replica::Successor> successors() const {
    std::vector<replica::Successor> all;
    for (const MemberView& member : view_.members)
      if (const ClusterView* own = view_of(member.id);
          own && member.voter && member.id != view_.leader)
        all.push_back({member.id, own->draining});
    return all;
  }

  // Warns if the transfer would not last, because leadership returns to the ready voter with the
  // highest priority (`preferred`). `target` is the named node, or else the ready voter with the
  // highest priority other than the leader.
  void warn_if_leadership_returns() {
    const std::vector<MemberView> members = labelled_members(evidence_);
    const MemberView* target = nullptr;
    const MemberView* preferred = nullptr;
    for (const MemberView& member : members) {
      const NodeSeen* node = find_node(evidence_, member.id);
      if (!member.voter || node == nullptr || !node->ready) continue;
      if (preferred == nullptr || member.priority > preferred->priority) preferred = &member;
      const bool may_follow = node_ ? member.id == node_ : member.id != view_.leader;
      if (may_follow && (target == nullptr || member.priority > target->priority)) target = &member;
    }
    if (target == nullptr || target->priority >= preferred->priority) return;
    warn("leadership-returns", {{"node", target->id}, {"preferred", preferred->id}},
         fmt::format("node {0} has a higher priority than node {1}, so it takes over after "
                     "cluster.failback_delay. To prevent that, drain node {0} instead",
                     preferred->id.value, target->id.value));
  }

  // Returns true if the member responds to the leader. An open link does not prove this, because a
  // frozen node keeps its link for some seconds.
  bool answers_leader(const ClusterView& leader, const MemberView& member) const {
    if (member.id == leader.self) return true;
    // `match` is the last log entry that the member has acknowledged. `takes_part` is set for a
    // voter that responds, has caught up and is not draining.
    if (!member.connected || member.match == 0) return false;
    const ClusterView* own = view_of(member.id);
    return member.takes_part || (own != nullptr && own->leader == leader.self);
  }

  // Predicts a membership change with replica::plan_change(), which the leader also uses for the
  // real change. The input is the membership that the leader reports.
  Result<void> plan_membership() {
    const ClusterView* leader = view_of(view_.leader);
    if (leader == nullptr)
      return fail(Errc::not_ready,
                  "cannot check the membership change because no leader reports "
                  "its state. Run `mainstay status`");
    consensus::Membership current;
    std::vector<NodeId> answering;
    for (const MemberView& member : leader->members) {
      const auto role =
          member.voter ? consensus::MemberRole::voter : consensus::MemberRole::learner;
      current.members.push_back(
          {member.id, member.incarnation, role, false, member.peer_address, member.api_address});
      if (answers_leader(*leader, member)) answering.push_back(member.id);
    }
    TRY_ASSIGN(const auto next, replica::plan_change(current, plan_.request, answering));
    if (next)
      describe_change(current, *next);
    else
      note_no_change();
    return {};
  }

  void describe_change(const consensus::Membership& current, const consensus::Membership& next) {
    const consensus::Member* before = current.find(node_);
    const consensus::Member* after = next.find(node_);
    // A new member starts as a learner with `auto_promote`, and is counted as the voter that it
    // will become.
    const bool joins = after != nullptr && after->auto_promote;
    if (joins && before != nullptr)
      note("replaces-member", node_,
           " is already a member. The new data directory replaces the old one", true);
    if (joins)
      note("joins-as-learner", node_,
           " joins as a learner, and becomes a voter when it has caught up");
    if (node_ == view_.leader && !next.is_voter(node_)) note_leadership_moves();
    const std::uint64_t voters = plan_.voters_after = next.voters().size() + (joins ? 1 : 0);
    if (voters < 3)
      warn("no-fault-tolerance", {{"voters", voters}},
           "with fewer than three voters, the cluster stops serving if one voter fails");
    else if (voters % 2 == 0)
      warn("even-voters", {{"voters", voters}},
           fmt::format("a cluster of {} voters survives only as many failures as a cluster of {}",
                       voters, voters - 1));
    warn_about_zones(next, joins);
  }

  // Warns if the cluster would no longer survive the loss of a zone. It takes the current members
  // with their zones, applies the change to that list, and tests each zone. `joins` is true if the
  // change adds the node. A node that is not a member yet has no links to the others, so its zone
  // comes from its own view.
  void warn_about_zones(const consensus::Membership& next, bool joins) {
    std::vector<MemberView> members = labelled_members(evidence_);
    // A cluster in a single zone is not meant to survive the loss of that zone.
    if (cluster::zone_layout_of(members).zones.size() < 2) return;
    std::erase_if(members, [&next](const MemberView& one) { return next.find(one.id) == nullptr; });
    if (joins && std::ranges::count(members, node_, &MemberView::id) == 0)
      members.emplace_back().id = node_;
    for (MemberView& member : members) {
      if (member.id != node_) continue;
      member.voter = joins || next.is_voter(node_);
      const ClusterView* own = view_of(node_);
      if (own == nullptr) continue;
      member.labels_known = true;
      member.zone = own->zone;
    }
    const cluster::ZoneLayout layout = cluster::zone_layout_of(members);
    for (const NodeId node : layout.unknown)
      note("zone-unknown", node,
           " has not reported its zone. Run `mainstay doctor` after the change to check the layout",
           true);
    for (const cluster::Zone& zone : layout.zones)
      if (!layout.survives_loss_of(zone))
        warn("zone-holds-majority",
             {{"zone", zone.name}, {"voters", zone.voters.size()}, {"total", layout.voters}},
             "after the change, " + majority_text(layout, zone));
  }

  const Evidence& evidence_;
  const ClusterView& view_;  // The newest view of any node.
  ActionPlan& plan_;
  // The node that the action applies to. It is unset for a transfer without a named target.
  const NodeId node_;
};

}  // namespace

ActionPlan plan_action(const Evidence& evidence, const wire::AdminRequest& request) {
  ActionPlan plan;
  plan.request = request;
  plan.description = words_for(request).description;
  const ClusterView* view = newest_view(evidence);
  if (view == nullptr) {
    plan.refusal = Error{Errc::not_ready,
                         "cannot plan the action because no node responds. Run `mainstay status`"};
    return plan;
  }
  plan.leader = view->leader;
  plan.voters_before = plan.voters_after = voters_of(*view);
  if (const auto planned = Planner{evidence, *view, plan}.run(); !planned)
    plan.refusal = planned.error();
  return plan;
}

json::Value to_json(const ActionPlan& plan) {
  const ActionWords words = words_for(plan.request);
  json::Value refusal;
  if (plan.refusal)
    refusal =
        to_json(Params{{"code", to_string(plan.refusal->code)}, {"detail", plan.refusal->message}});
  json::Array effects;
  for (const ActionEffect& effect : plan.effects)
    effects.push_back(to_json(Params{{"code", effect.code},
                                     {"warning", effect.is_warning},
                                     {"params", to_json(effect.params)},
                                     {"text", effect.text}}));
  return to_json(Params{{"action", words.name},
                        {"node", plan.request.member.id},
                        {"plan", plan.description},
                        {"command", "mainstay " + words.command},
                        {"allowed", !plan.refusal},
                        {"refusal", refusal},
                        {"leader", plan.leader},
                        {"voters_before", plan.voters_before},
                        {"voters_after", plan.voters_after},
                        {"effects", json::Value::array(std::move(effects))}});
}

}  // namespace mainstay::doctor
