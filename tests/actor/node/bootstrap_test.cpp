#include "actors/node/bootstrap.hpp"

#include <cstdlib>
#include <filesystem>

#include <gtest/gtest.h>

#include "runtime/replication/store/lost_writes.hpp"
#include "tests/actor/kit/actor_fixture.hpp"

namespace mainstay::node {
namespace {

using namespace std::chrono_literals;

consensus::Member listed(std::uint64_t id) {
  consensus::Member member;
  member.id = NodeId{id};
  member.peer_address = "node" + std::to_string(id) + ":1";
  return member;
}

peer_link::PeerUp up(std::uint64_t id, std::uint64_t incarnation, ClusterId cluster = {}) {
  peer_link::PeerUp event;
  event.node = NodeId{id};
  event.incarnation = Incarnation{incarnation};
  event.boot = BootId{id};
  event.cluster = cluster;
  event.hello.formed = static_cast<bool>(cluster);
  return event;
}

// Runs one node's bootstrap actor (`Bootstrap`) on a real data directory.
class BootstrapTest : public fixtures::ActorTest {
 protected:
  BootstrapTest() {
    std::string pattern = std::filesystem::temp_directory_path() / "mainstay-steward-XXXXXX";
    directory = ::mkdtemp(pattern.data());
    ports->send = [this](NodeId to, wire::Body body) { sent.emplace_back(to, std::move(body)); };
    ports->set_peers = [this](peer_link::SetPeers peers) { linked = std::move(peers.peers); };
    ports->administer = [this](const admin::RunAdminRequest& run) {
      changes.push_back(run.request.member);
    };
    ports->formed = [this](ClusterId cluster) { formed.push_back(cluster); };
    ports->restart = [this](const std::string& why) { restarts.push_back(why); };
  }
  ~BootstrapTest() override {
    store.reset();
    std::filesystem::remove_all(directory);
  }

  void open(std::uint64_t node) {
    store::StoreOptions options;
    options.directory = directory;
    options.node = NodeId{node};
    options.log_map_bytes = options.record_map_bytes = 64ULL << 20;
    options.journal_bytes = 1 << 20;
    options.background = false;
    store = std::move(*store::NodeStore::open(options, random));
  }

  void start(std::uint64_t node, std::uint64_t of) {
    if (!store) open(node);
    BootstrapOptions options;
    options.self = listed(node);
    options.self.incarnation = store->identity().incarnation;
    for (std::uint64_t id = 1; id <= of; ++id) options.listed.push_back(listed(id));
    bootstrap = spawn<Bootstrap>(options, *store, random, view, ports);
    settle();
  }

  // Publishes a replica view in which this node is a member of a group with these members and this
  // leader.
  void show(std::vector<consensus::Member> members, std::uint64_t leader) {
    replica::View shown;
    shown.published = now();
    shown.member = true;
    shown.status.membership.members = std::move(members);
    shown.status.leader = NodeId{leader};
    view->set(std::make_shared<const replica::View>(shown));
    run_for(300ms);
  }

  std::vector<std::uint64_t> linked_ids() const {
    std::vector<std::uint64_t> ids;
    ids.reserve(linked.size());
    for (const peer_link::Peer& peer : linked) ids.push_back(peer.id.value);
    return ids;
  }

  template <class T>
  std::vector<NodeId> receivers_of() const {
    std::vector<NodeId> nodes;
    for (const auto& [to, body] : sent)
      if (std::holds_alternative<T>(body)) nodes.push_back(to);
    return nodes;
  }

  void offer(ClusterId cluster, std::uint64_t own_incarnation) {
    wire::FormationOffer made;
    made.cluster = cluster;
    made.initial.members = {listed(1), listed(2)};
    made.initial.members[0].incarnation = Incarnation{11};
    made.initial.members[1].incarnation = Incarnation{own_incarnation};
    wire::Frame frame;
    frame.from = NodeId{1};
    frame.body = made;
    send_to(bootstrap, peer_link::FrameReceived{frame});
    settle();
  }

  std::filesystem::path directory;
  SeededRandom random{5};
  std::unique_ptr<store::NodeStore> store;
  std::shared_ptr<replica::Published<replica::View>> view =
      std::make_shared<replica::Published<replica::View>>();
  std::shared_ptr<BootstrapPorts> ports = std::make_shared<BootstrapPorts>();
  caf::actor bootstrap;
  std::vector<std::pair<NodeId, wire::Body>> sent;
  std::vector<peer_link::Peer> linked;
  std::vector<consensus::Member> changes;
  std::vector<ClusterId> formed;
  std::vector<std::string> restarts;
};

constexpr ClusterId cluster{{3, 4}};

TEST_F(BootstrapTest, ANodeAloneFormsAtOnce) {
  start(1, 1);
  ASSERT_EQ(formed.size(), 1u);
  EXPECT_EQ(store->identity().cluster, formed[0]);
  EXPECT_EQ(store->initial_state().membership.voters(), std::vector<NodeId>{NodeId{1}});
}

TEST_F(BootstrapTest, TheSmallestNodeFormsWhenAllAreThereAndOffersIt) {
  start(1, 3);
  EXPECT_EQ(linked.size(), 2u);
  send_to(bootstrap, up(2, 22));
  settle();
  EXPECT_TRUE(formed.empty());
  send_to(bootstrap, up(3, 33));
  settle();
  ASSERT_EQ(formed.size(), 1u);
  EXPECT_EQ(receivers_of<wire::FormationOffer>(), (std::vector<NodeId>{NodeId{2}, NodeId{3}}));
  EXPECT_EQ(store->initial_state().membership.find(NodeId{3})->incarnation, Incarnation{33});
}

TEST_F(BootstrapTest, AnOfferForThisLifeIsAdopted) {
  start(2, 2);
  offer(cluster, 999);
  EXPECT_TRUE(formed.empty());
  offer(cluster, store->identity().incarnation.value);
  ASSERT_EQ(formed.size(), 1u);
  EXPECT_EQ(store->identity().cluster, cluster);
}

TEST_F(BootstrapTest, AnEmptyNodeJoinsAClusterThatExists) {
  start(2, 2);
  send_to(bootstrap, up(1, 11, cluster));
  run_for(1900ms);
  EXPECT_TRUE(formed.empty()) << "it waits for an offer first";
  run_for(600ms);
  ASSERT_EQ(formed.size(), 1u);
  EXPECT_EQ(formed[0], cluster);
  EXPECT_TRUE(store->initial_state().membership.members.empty());
  // The node's replica is running, but is not a member of the group yet.
  replica::View stranger;
  stranger.published = now();
  view->set(std::make_shared<const replica::View>(stranger));
  run_for(300ms);
  ASSERT_FALSE(receivers_of<wire::JoinRequest>().empty());
  const auto& request = std::get<wire::JoinRequest>(sent.back().second);
  EXPECT_EQ(request.member.incarnation, store->identity().incarnation);
}

TEST_F(BootstrapTest, AFormedNodeRepeatsItsOfferToTheSameLifeOnly) {
  start(1, 2);
  send_to(bootstrap, up(2, 22));
  settle();
  sent.clear();
  send_to(bootstrap, up(2, 22));
  settle();
  EXPECT_EQ(receivers_of<wire::FormationOffer>().size(), 1u);
  sent.clear();
  // Node 2 reconnects with another incarnation, because it has lost its disk.
  send_to(bootstrap, up(2, 77));
  run_for(1s);
  EXPECT_TRUE(receivers_of<wire::FormationOffer>().empty());
}

TEST_F(BootstrapTest, ARestartedNodeKnowsItsCluster) {
  start(1, 1);
  const ClusterId before = formed.at(0);
  stop(bootstrap);
  store.reset();
  open(1);
  start(1, 1);
  ASSERT_EQ(formed.size(), 2u);
  EXPECT_EQ(formed[1], before);
}

TEST_F(BootstrapTest, LinksFollowTheMembership) {
  start(1, 3);
  ASSERT_EQ(linked.size(), 2u);
  send_to(bootstrap, up(2, 22));
  send_to(bootstrap, up(3, 33));
  settle();
  show({listed(1), listed(4)}, 4);
  ASSERT_EQ(linked.size(), 1u);
  EXPECT_EQ(linked[0].id, NodeId{4});
  EXPECT_EQ(linked[0].address, "node4:1");
}

// Node 4 joined and became the leader while this node was down. This node could learn of node 4
// through the log only from node 4 itself, so it uses the membership that its peers report.
TEST_F(BootstrapTest, WithoutALeaderAmongItsMembersItLinksToThoseThatOthersKnow) {
  start(1, 3);
  send_to(bootstrap, up(2, 22));
  send_to(bootstrap, up(3, 33));
  settle();
  const std::vector<consensus::Member> known{listed(1), listed(2), listed(3)};
  show(known, 0);
  EXPECT_EQ(linked_ids(), (std::vector<std::uint64_t>{2, 3}));
  peer_link::PeerUp peer_up = up(2, 22, store->identity().cluster);
  peer_up.hello.membership.members = {listed(1), listed(2), listed(3), listed(4)};
  send_to(bootstrap, peer_up);
  show(known, 0);
  EXPECT_EQ(linked_ids(), (std::vector<std::uint64_t>{2, 3, 4}));
  show(known, 4);
  EXPECT_EQ(linked_ids(), (std::vector<std::uint64_t>{2, 3, 4})) << "until the log tells of it";
  show(known, 2);
  EXPECT_EQ(linked_ids(), (std::vector<std::uint64_t>{2, 3}));
}

TEST_F(BootstrapTest, WithoutALeaderItLinksToTheConfiguredNodesToo) {
  start(1, 3);
  send_to(bootstrap, up(2, 22));
  send_to(bootstrap, up(3, 33));
  settle();
  show({listed(1), listed(4)}, 0);
  EXPECT_EQ(linked_ids(), (std::vector<std::uint64_t>{2, 3, 4}));
}

TEST_F(BootstrapTest, ItTriesAConfiguredAddressAndHasItStoredOnceThePeerAgrees) {
  start(1, 2);
  send_to(bootstrap, up(2, 22));
  consensus::Member stored = listed(2);
  stored.incarnation = Incarnation{22};
  stored.peer_address = "old:1";
  show({listed(1), stored}, 1);
  EXPECT_EQ(linked.at(0).address, "old:1");
  EXPECT_EQ(linked.at(0).other_addresses, std::vector<std::string>{"node2:1"});
  peer_link::PeerUp peer_up = up(2, 22, store->identity().cluster);
  peer_up.hello.peer_address = "typo:1";
  send_to(bootstrap, peer_up);
  run_for(1s);
  EXPECT_TRUE(changes.empty());
  peer_up.hello.peer_address = "node2:1";
  send_to(bootstrap, peer_up);
  run_for(1s);
  ASSERT_EQ(changes.size(), 1u);
  EXPECT_EQ(changes[0].peer_address, "node2:1");
}

TEST_F(BootstrapTest, ADataDirectoryThatWasReplacedAsksToRejoin) {
  start(1, 2);
  send_to(bootstrap, up(2, 22));
  settle();
  peer_link::PeerUp peer_up = up(2, 22, store->identity().cluster);
  peer_up.hello.membership = store->initial_state().membership;
  send_to(bootstrap, peer_up);
  show(peer_up.hello.membership.members, 0);
  EXPECT_TRUE(receivers_of<wire::JoinRequest>().empty());
  peer_up.hello.membership.members[0].incarnation = Incarnation{999};
  send_to(bootstrap, peer_up);
  run_for(300ms);
  EXPECT_EQ(std::get<wire::JoinRequest>(sent.back().second).member.incarnation,
            store->identity().incarnation);
}

TEST_F(BootstrapTest, ANodeThatHasRejoinedDoesNotAskAgainDuringAnElection) {
  start(1, 2);
  send_to(bootstrap, up(2, 22));
  settle();
  const consensus::Membership current = store->initial_state().membership;
  peer_link::PeerUp peer_up = up(2, 22, store->identity().cluster);
  peer_up.hello.membership = current;
  peer_up.hello.membership.members[0].incarnation = Incarnation{999};
  send_to(bootstrap, peer_up);
  show(current.members, 2);
  sent.clear();
  show(current.members, 0);
  EXPECT_TRUE(receivers_of<wire::JoinRequest>().empty());
}

TEST_F(BootstrapTest, ANodeWithLostWritesMarksItsDataAndKeepsIt) {
  start(1, 1);
  const Incarnation before = store->identity().incarnation;
  send_to(bootstrap, replica::Quarantined{"lost", true});
  settle();
  EXPECT_TRUE(restarts.empty());
  stop(bootstrap);
  store.reset();
  open(1);
  EXPECT_EQ(store->identity().incarnation, before);
  EXPECT_EQ(store::read_lost_writes(directory, before), "lost");
}

TEST_F(BootstrapTest, AQuarantinedNodeStartsOver) {
  start(1, 1);
  const Incarnation before = store->identity().incarnation;
  send_to(bootstrap, replica::Quarantined{"differs"});
  settle();
  EXPECT_EQ(restarts, std::vector<std::string>{"differs"});
  stop(bootstrap);
  store.reset();
  open(1);
  EXPECT_NE(store->identity().incarnation, before);
}

TEST_F(BootstrapTest, WithoutItsMarkAQuarantinedNodeStaysAsItIs) {
  start(1, 1);
  // Without the directory, the quarantine marker cannot be written.
  std::filesystem::remove_all(directory);
  send_to(bootstrap, replica::Quarantined{"differs"});
  settle();
  EXPECT_TRUE(restarts.empty());
}

}  // namespace
}  // namespace mainstay::node
