// Tests how a service's child actors are supervised, and how they appear in the supervision tree.
#include <caf/stateful_actor.hpp>
#include <gmock/gmock.h>

#include "tests/actor/service_host/host_fixture.hpp"

namespace mainstay::service_host {
namespace {

using ::testing::ElementsAre;

// A child that throws when it receives a number.
caf::behavior fragile(caf::event_based_actor*) {
  return {[](int) { throw std::runtime_error{"bad frame"}; }};
}

class ChildrenTest : public ServiceHostTest {
 protected:
  ChildrenTest() {
    start();
    pass(Millis{2'500});
  }
  service::Self& parent() {
    // Clear the context of the service's last message, which no longer exists.
    seen.self->context(nullptr);
    return *seen.self;
  }
  void break_child(const caf::actor& child) {
    caf::anon_send(child, 1);
    pass(Millis{1'500});
  }
  std::vector<std::string> tree() {
    pass(Millis{600});
    std::vector<std::string> lines;
    for (const cluster::Branch& one : *parts.branches->get())
      lines.push_back(fmt::format("{} {} {} {}", one.name, one.state, one.restarts, one.last_end));
    return lines;
  }
};

TEST_F(ChildrenTest, AChildThatThrowsRestartsItsServiceAndKeepsItsPlaceInTheTree) {
  const caf::actor child = parent().spawn(fragile), sibling = parent().spawn(fragile);
  break_child(child);
  EXPECT_EQ(seen.made, 2);
  EXPECT_FALSE(alive(sibling));
  EXPECT_EQ(statuses->get()->at(0).restarts, 1U);
  EXPECT_EQ(statuses->get()->at(0).last_end, "the child tally/actor-1 failed: bad frame");
  EXPECT_THAT(tree(), ElementsAre("tally/actor-1 stopped 1 bad frame"));
  const caf::actor successor = parent().spawn(fragile);
  EXPECT_THAT(tree(), ElementsAre("tally/actor-1 running 1 bad frame"));
}

TEST_F(ChildrenTest, AChildThatQuitsWithAnErrorAtItsStartRestartsItsService) {
  parent().spawn([](caf::event_based_actor* child) { child->quit(caf::sec::request_timeout); });
  pass(Millis{1'500});
  EXPECT_EQ(seen.made, 2);
}

TEST_F(ChildrenTest, AnIntendedEndIsNoFailure) {
  parent().spawn([] {});
  parent().spawn(fragile);  // Nothing refers to this child.
  for (const auto reason : {caf::exit_reason::kill, caf::exit_reason::user_shutdown})
    caf::anon_send_exit(parent().spawn(fragile), reason);
  EXPECT_THAT(tree(), ElementsAre());
  EXPECT_EQ(seen.made, 1);
}

TEST_F(ChildrenTest, AServiceThatMonitorsItsChildReplacesItItself) {
  caf::actor child = parent().spawn<caf::monitored>(fragile);
  parent().set_down_handler(
      [this, &child](const caf::down_msg&) { child = parent().spawn<caf::monitored>(fragile); });
  break_child(child);
  break_child(child);
  EXPECT_EQ(seen.made, 1);
  EXPECT_THAT(tree(), ElementsAre("tally/actor-1 running 2 bad frame"));
  parent().set_down_handler(caf::scheduled_actor::down_handler{});  // It refers to `child`.
}

TEST_F(ChildrenTest, AServiceThatTrapsExitsKeepsRunning) {
  std::string reason;
  parent().set_exit_handler(
      [&reason](const caf::exit_msg& exit) { reason = kit::text_of(exit.reason); });
  break_child(parent().spawn<caf::linked>(fragile));
  EXPECT_EQ(seen.made, 1);
  EXPECT_EQ(reason, "bad frame");
  parent().set_exit_handler(caf::scheduled_actor::exit_handler{});
}

TEST_F(ChildrenTest, AMonitorWithoutAHandlerDoesNotHideTheFailure) {
  break_child(parent().spawn<caf::monitored>(fragile));
  EXPECT_EQ(seen.made, 2);
}

struct Poller {
  const char* name = "poller";
};

TEST_F(ChildrenTest, ChildrenHaveTheirOwnNamesAndManyAreSummarized) {
  const auto poll = [](caf::stateful_actor<Poller>*) { return caf::behavior{[](int) {}}; };
  std::vector<caf::actor> children{parent().spawn(poll)};
  for (int i = 0; i < 24; ++i) children.push_back(parent().spawn(fragile));
  break_child(children.back());
  EXPECT_THAT(tree(), ElementsAre("tally/actor-25 stopped 1 bad frame"));
  children = {parent().spawn(poll)};
  for (int i = 0; i < 24; ++i) children.push_back(parent().spawn(fragile));
  const auto lines = tree();
  EXPECT_EQ(lines.at(1), "tally/poller-1 running 0 ");
  EXPECT_EQ(lines.back(), "tally/+5 running 0 ");
}

}  // namespace
}  // namespace mainstay::service_host
