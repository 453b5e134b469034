// store_.identity().cluster is unset while this node is empty. The node gets its cluster in one of
// three ways, each of which ends in become_formed():
//
//   form_if_all_empty()  All configured nodes are empty, and this node has the lowest ID.
//   on_frame()           It accepts the offer of the node that has formed the cluster.
//   join_if_due()        A peer already has a cluster, and no offer has arrived in time.
//
// `formation_` makes these decisions without any I/O. Afterwards, each tick maintains the
// membership, the links and the addresses. `view_` is the state that the Raft replica publishes. A
// Hello is the greeting in which a peer states its addresses and the members that it knows.
#include "actors/node/bootstrap.hpp"

#include <algorithm>
#include <utility>

#include "actors/kit/deadline.hpp"
#include "actors/kit/errors.hpp"
#include "runtime/base/log.hpp"
#include "runtime/replication/store/lost_writes.hpp"

namespace mainstay::node {

namespace {

constexpr Millis address_request_time{5'000};

void add_address(peer_link::Peer& peer, const std::string& address) {
  if (address != peer.address && std::ranges::count(peer.other_addresses, address) == 0)
    peer.other_addresses.push_back(address);
}

// Updates this node's incarnation in the stored Hello messages of its peers. A Hello is the
// greeting in which a peer lists the members that it knows. A stored Hello may still list this
// node's previous incarnation, and this node would then wrongly conclude that it has been replaced.
void correct_hellos(std::map<NodeId, peer_link::PeerUp>& peers, NodeId self, Incarnation own) {
  for (auto& [node, peer] : peers)
    for (consensus::Member& member : peer.hello.membership.members)
      if (member.id == self) member.incarnation = own;
}

}  // namespace

Bootstrap::Bootstrap(caf::actor_config& config, BootstrapOptions options, store::NodeStore& store,
                     Random& random, std::shared_ptr<const replica::Published<replica::View>> view,
                     std::shared_ptr<const BootstrapPorts> ports)
    : caf::event_based_actor{config},
      options_{std::move(options)},
      store_{store},
      random_{random},
      view_{std::move(view)},
      ports_{std::move(ports)},
      formation_{options_.self, options_.listed} {}

caf::behavior Bootstrap::make_behavior() {
  kit::route_errors(*this, "steward");
  begin();
  delayed_send(this, options_.tick, BootstrapTick{});
  return {
      [this](const peer_link::PeerUp& up) { on_peer_up(up); },
      [this](const peer_link::PeerDown& down) { on_peer_down(down); },
      [](const peer_link::PeerCongested&) {},
      [this](const peer_link::FrameReceived& received) { on_frame(received); },
      [this](const replica::Quarantined& event) { on_quarantined(event); },
      [this](BootstrapTick) { on_bootstrap_tick(); },
  };
}

void Bootstrap::begin() {
  keep_links();
  if (store_.identity().cluster) {
    const std::string lost =
        store::read_lost_writes(store_.directory(), store_.identity().incarnation);
    if (!lost.empty()) log_lost_writes(lost);
    remember_offer();
    if (!begin_restored()) ports_->formed(store_.identity().cluster);
  } else if (options_.listed.size() == 1 && options_.listed.front().id == options_.self.id) {
    form_if_all_empty();
  } else {
    log_info(
        "steward",
        "waiting for the other configured nodes to form the cluster (number of other nodes: {})",
        options_.listed.size() - 1);
  }
}

void Bootstrap::on_peer_up(const peer_link::PeerUp& up) {
  up_[up.node] = up;
  const bool peer_has_cluster = static_cast<bool>(up.cluster);
  if (store_.identity().cluster) {
    if (!peer_has_cluster) offer_to(up);
    announce_restored(up);
    return;
  }
  if (!peer_has_cluster) return form_if_all_empty();
  if (!met_formed_) met_formed_ = kit::now_of(*this);
  formation_.on_hello(up.node, up.incarnation, true, random_);
}

void Bootstrap::form_if_all_empty() {
  const bool are_all_empty = std::ranges::all_of(options_.listed, [this](const auto& member) {
    return member.id == options_.self.id || up_.contains(member.id);
  });
  if (met_formed_ || !are_all_empty) return;
  if (const auto allowed = ports_->may_form ? ports_->may_form() : Result<void>{}; !allowed)
    return show_obstacle(allowed.error().code == Errc::busy ? "" : allowed.error().message);
  if (const auto alone = formation_.form_alone(random_))
    return become_formed(alone->cluster, alone->initial, "alone");
  for (const auto& [node, up] : up_) {
    const auto formed = formation_.on_hello(node, up.incarnation, false, random_);
    if (!formed) continue;
    become_formed(formed->cluster, formed->initial,
                  "this node formed the cluster with the other configured nodes");
    for (const auto& [other, peer] : up_) offer_to(peer);
    return;
  }
}

void Bootstrap::show_obstacle(const std::string& obstacle) {
  if (std::exchange(obstacle_, obstacle) == obstacle) return;
  if (!obstacle.empty()) log_error("steward", "{}", obstacle);
  if (ports_->show_restore_wait) ports_->show_restore_wait(obstacle);
}

void Bootstrap::on_peer_down(const peer_link::PeerDown& down) {
  const auto at = up_.find(down.node);
  // Ignore an event about an earlier run (boot) of the peer.
  if (at == up_.end() || at->second.boot != down.boot) return;
  up_.erase(at);
  mismatched_.erase(down.node);
  if (restored_) restored_->on_down(down.node);
}

void Bootstrap::on_frame(const peer_link::FrameReceived& received) {
  const auto* offer = std::get_if<wire::FormationOffer>(&received.frame.body);
  if (offer == nullptr) return;
  if (store_.identity().cluster) return on_restored_frame(received.frame.from, *offer);
  if (formation_.accepts(consensus::Formed{offer->cluster, offer->initial}))
    become_formed(offer->cluster, offer->initial, "another configured node formed the cluster");
}

void Bootstrap::on_bootstrap_tick() {
  delayed_send(this, options_.tick, BootstrapTick{});
  if (!store_.identity().cluster) return met_formed_ ? join_if_due() : form_if_all_empty();
  for (const auto& [node, peer] : up_) {
    if (!peer.cluster) offer_to(peer);
    announce_restored(peer);
  }
  report_missing_restored();
  request_membership();
  keep_links();
  store_new_addresses();
}

void Bootstrap::become_formed(ClusterId cluster, const consensus::Membership& initial,
                              const char* how) {
  if (const auto formed = store_.form(cluster, initial); !formed) {
    return quit(kit::failure("cannot form the cluster: " + to_string(formed.error())));
  }
  log_info("steward", "this node now belongs to cluster {} ({})", to_string(cluster), how);
  show_obstacle("");
  remember_offer();
  ports_->formed(cluster);
}

// Prepares the formation offer. A node may offer only the initial membership with which it was
// formed itself. It can read that membership only while its log still starts at index 1.
void Bootstrap::remember_offer() {
  const store::LogStore& log = store_.log();
  consensus::Membership initial = log.start_membership();
  if (log.first_index() == 1 && !initial.members.empty())
    offer_ = wire::FormationOffer{store_.identity().cluster, std::move(initial)};
}

void Bootstrap::offer_to(const peer_link::PeerUp& peer) {
  if (!offer_) return;
  const consensus::Member* member = offer_->initial.find(peer.node);
  if (member != nullptr && member->incarnation == peer.incarnation)
    ports_->send(peer.node, *offer_);
}

void Bootstrap::join_if_due() {
  if (!met_formed_ || !formation_.should_join() ||
      kit::now_of(*this) - *met_formed_ < options_.offer_wait)
    return;
  for (const auto& [node, peer] : up_) {
    if (!peer.cluster) continue;
    // The node starts with an empty membership and receives the real one from the leader.
    return become_formed(peer.cluster, consensus::Membership{}, "joining as a new member");
  }
}

// Sends join requests to the peers while this node is not a member.
//
// This also covers a node that returns with its old data directory after the cluster has replaced
// it with another incarnation. Such a node still lists itself as a member, but no leader contacts
// it. It keeps its data and asks to join, as an empty node does.
void Bootstrap::request_membership() {
  const auto view = view_->get();
  // A zero `published` time means that the replica has not started yet.
  if (view->published == MonotonicTime{} || view->quarantined) return;
  if (view->member && view->status.leader)
    return correct_hellos(up_, options_.self.id, store_.identity().incarnation);
  consensus::Member self = options_.self;
  self.incarnation = store_.identity().incarnation;
  for (const auto& [node, peer] : up_) {
    if (!peer.cluster || (view->member && !is_replaced_in(peer.hello.membership))) continue;
    if (view->member && !std::exchange(logged_replaced_, true))
      log_warn("steward",
               "node {} knows this node with a different data directory (incarnation), for "
               "example because this host once started without its data volume. This node asks "
               "to rejoin the cluster with its current data",
               node.value);
    ports_->send(node, wire::JoinRequest{self});
  }
}

bool Bootstrap::is_replaced_in(const consensus::Membership& membership) const {
  // The incarnations in a restored membership are only placeholders.
  if (consensus::restored_fingerprint(membership) != 0) return false;
  const consensus::Member* listed = membership.find(options_.self.id);
  return listed != nullptr && listed->incarnation != store_.identity().incarnation;
}

// Updates the set of peers to connect to. Normally these are the current members.
//
// If this node is not a member or knows no leader among the members, its membership may be out of
// date. It then also connects to the configured nodes and to the members that its peers list. Every
// known address of a peer is tried, because the peer may have moved.
void Bootstrap::keep_links() {
  const auto view = view_->get();
  const consensus::Membership& membership = view->status.membership;
  std::map<NodeId, peer_link::Peer> wanted;
  // Collects the addresses of `members`. A node that is not in `wanted` yet is added only if
  // `new_nodes` is set.
  const auto add = [&wanted](const std::vector<consensus::Member>& members, bool new_nodes) {
    for (const consensus::Member& member : members) {
      if (const auto known = wanted.find(member.id); known != wanted.end())
        add_address(known->second, member.peer_address);
      else if (new_nodes)
        wanted.emplace(member.id, peer_link::Peer{member.id, member.peer_address});
    }
  };
  const bool membership_may_be_stale =
      !view->member || membership.find(view->status.leader) == nullptr;
  if (view->member) add(membership.members, true);
  add(options_.listed, membership_may_be_stale);
  for (const auto& [node, peer] : up_) add(peer.hello.membership.members, membership_may_be_stale);
  peer_link::SetPeers peers;
  for (auto& [node, peer] : wanted)
    if (node != options_.self.id) peers.peers.push_back(std::move(peer));
  peers.membership = membership;
  ports_->set_peers(std::move(peers));
}

// Returns the member with updated addresses if it has moved, or nothing. A member has moved if it
// advertises another address and this node's configuration lists the same address. One wrong
// configuration file therefore changes nothing. The exception is a cluster of one node (`alone`),
// which takes the addresses from its own configuration.
std::optional<consensus::Member> Bootstrap::moved(const consensus::Member& stored,
                                                  bool alone) const {
  consensus::Member next = stored;
  const auto peer = up_.find(stored.id);
  const auto listed = std::ranges::find(options_.listed, stored.id, &consensus::Member::id);
  if (alone) {
    next.peer_address = options_.self.peer_address;
    next.api_address = options_.self.api_address;
  } else if (peer != up_.end() && peer->second.incarnation == stored.incarnation &&
             listed != options_.listed.end()) {
    const wire::Hello& hello = peer->second.hello;
    if (hello.peer_address == listed->peer_address) next.peer_address = hello.peer_address;
    if (hello.api_address == listed->api_address) next.api_address = hello.api_address;
  }
  return next == stored ? std::nullopt : std::optional{next};
}

void Bootstrap::store_new_addresses() {
  const auto view = view_->get();
  if (!view->member || !view->status.leader) return;
  const std::vector<consensus::Member>& members = view->status.membership.members;
  const MonotonicTime now = kit::now_of(*this);
  for (const consensus::Member& stored : members) {
    const auto next = moved(stored, members.size() == 1);
    if (!next || now < address_requests_[stored.id]) continue;
    admin::RunAdminRequest run;
    run.request.kind = wire::AdminRequest::Kind::add_member;
    run.request.member = *next;
    // The request omits the incarnation (the ID of the node's data directory), so it can only
    // change the addresses and cannot replace the member.
    run.request.member.incarnation = {};
    run.deadline = address_requests_[stored.id] = now + address_request_time;
    run.done = [member = *next](const Result<std::string>& done) {
      if (done)
        log_info("steward", "stored the new addresses of node {}: {} for peers, {} for clients",
                 member.id.value, member.peer_address, member.api_address);
      else
        log_warn("steward", "cannot store the new addresses of node {} yet: {}", member.id.value,
                 done.error().message);
    };
    ports_->administer(std::move(run));
  }
}

void Bootstrap::log_lost_writes(const std::string& evidence) const {
  log_error("steward", "{}. This node keeps its data and serves no requests. To recover, {}",
            evidence, store::lost_writes_advice(store_.directory().string()));
}

void Bootstrap::on_quarantined(const replica::Quarantined& event) {
  if (event.holds_lost_writes) {
    const auto marked =
        store::mark_lost_writes(store_.directory(), store_.identity().incarnation, event.evidence);
    if (!marked)
      log_error("steward",
                "cannot record in the data directory that this node holds writes that the cluster "
                "has lost. Do not restart this node before you have saved its data. Cause: {}",
                to_string(marked.error()));
    return log_lost_writes(event.evidence);
  }
  if (const auto marked = store_.mark_for_start_over(event.evidence); !marked) {
    // mark_for_start_over() leaves a mark that makes the node rebuild its data after a restart.
    // Without the mark, the node would restart with the same diverged data and vote. It therefore
    // keeps running in quarantine.
    log_error("steward",
              "this node stays in quarantine and serves no requests. It cannot start to rebuild "
              "its data from the other nodes, because it cannot write to its data directory: {}",
              to_string(marked.error()));
    return;
  }
  ports_->restart(event.evidence);
}

}  // namespace mainstay::node
