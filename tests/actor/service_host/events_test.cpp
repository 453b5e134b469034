// Tests a service host that is woken by events, as it is in a real node.
#include "actors/peer_link/peer_link_api.hpp"
#include "tests/actor/service_host/host_fixture.hpp"

namespace mainstay::service_host {
namespace {

// In this fixture, node 2 is the leader and runs the service.
class HostEventsTest : public ServiceHostTest {
 protected:
  void start_as_follower(const std::string& kind) {
    Definition definition = *definitions->usable.front();
    definition.kind = kind;
    auto next = std::make_shared<Definitions>();
    next->usable.push_back(std::make_shared<const Definition>(std::move(definition)));
    definitions = std::move(next);
    parts.watches = &watches;
    backend.cluster_view.role = "follower";
    backend.cluster_view.members.emplace_back().id = NodeId{2};
    backend.cluster_view.members.back().active = true;
    backend.on_submit = [this] { notify(backend.commands.back().actions.at(0).collection); };
    start();
    pass(Millis{1'000});
    const placement::Node other{
        2, "0000000000000009", false, {{"tally", kind, "1", false, "", ""}}, {}};
    put(placement::services.nodes, "2", to_value(placement::services, other));
    place({"tally", 2, other.boot, 1, false, 0, "2030-01-01T00:00:00Z"});
  }
  void notify(const std::string& collection) {
    watches.notify([&collection](const std::string& name) { return name == collection; });
  }
  void lose_leader() {
    caf::anon_send(host, peer_link::PeerDown{NodeId{2}, {}, BootId{9}, "closed"});
    pass(Millis{50});
    backend.cluster_view.role = "leader";
    caf::anon_send(host, CheckSoon{});
    run_for(Millis{15});
  }

  cluster::Watches watches;
};

TEST_F(HostEventsTest, ANewLeaderTakesAShardFromAClosedLinkAtOnce) {
  start_as_follower("actor");
  lose_leader();
  EXPECT_EQ(placed().epoch, 2U);
  EXPECT_EQ(seen.alive, 1);
  stop(host);
}

TEST_F(HostEventsTest, AServiceStaysUntilItsNodeIsSilent) {
  start_as_follower("tally");
  lose_leader();
  pass(Millis{2'000});
  EXPECT_EQ(placed().node, 2U);
  backend.cluster_view.members.back().active = false;
  caf::anon_send(host, CheckSoon{});
  run_for(Millis{15});
  EXPECT_EQ(seen.alive, 1);
  stop(host);
}

TEST_F(HostEventsTest, AfterAStartAShardWaitsForTheGracePeriod) {
  start_as_follower("actor");
  backend.cluster_view.members.back().active = false;
  backend.cluster_view.role = "leader";
  caf::anon_send(host, CheckSoon{});
  pass(Millis{650});
  EXPECT_EQ(placed().node, 2U);
  pass(Millis{250});
  EXPECT_EQ(seen.alive, 1);
  stop(host);
}

TEST_F(HostEventsTest, UnrelatedWritesDoNotWakeASettledHost) {
  start_as_follower("actor");
  backend.views = 0;
  for (int count = 0; count < 200; ++count) {
    notify("orders");
    pass(Millis{50});
  }
  EXPECT_LE(backend.views, 32);
  stop(host);
}

}  // namespace
}  // namespace mainstay::service_host
