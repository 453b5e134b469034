#include "actors/router/call_table.hpp"

#include <gmock/gmock.h>

#include "runtime/cluster/placement/rows.hpp"
#include "runtime/replication/wire/frame.hpp"

namespace mainstay::router {
namespace {

using testing::ElementsAre;

class CallTableTest : public testing::Test {
 protected:
  void call(bool is_patient = false) {
    table.add({{"order", "A", "pay", "op", "1"},
               now + Millis{5'000},
               is_patient,
               [this](const wire::ActorReply& reply) { errors.push_back(reply.error); }},
              now);
  }
  void pass(int millis) { table.tick(now += Millis{millis}); }
  void respond(std::optional<Errc> error, std::uint64_t revision = 0) {
    table.on_reply({.error = error, .text = {}, .revision = revision, .id = last_id}, now);
  }

  placement::Placement placed{"order", 2, "boot", 1, false, 0, "2030-01-01T00:00:00Z"};
  MonotonicTime now;
  std::vector<std::uint64_t> sent_to;
  std::vector<std::optional<Errc>> errors;
  std::uint64_t last_id = 0;
  std::vector<bool> relayed;
  bool is_linked = true;
  CallTable table{NodeId{1}, 100,
                  [this](const std::string&, const std::string& key) {
                    record::Lookup found;
                    if (key == placed.name)
                      found.record.emplace().value =
                          Bytes{to_text(to_value(placement::services, placed))};
                    return found;
                  },
                  [this](NodeId node, const wire::ActorCall& frame) {
                    if (!is_linked && !frame.is_relayed) return false;
                    relayed.push_back(frame.is_relayed);
                    sent_to.push_back(node.value);
                    last_id = frame.id;
                    return true;
                  }};
};

TEST_F(CallTableTest, ACallIsRepeatedAndFollowsItsShard) {
  call();
  pass(500);
  pass(500);
  placed.node = 3;
  pass(20);
  EXPECT_THAT(sent_to, ElementsAre(2, 2, 3));
  respond(Errc::conflict, 7);
  respond({}, 7);
  EXPECT_THAT(errors, ElementsAre(Errc::conflict));
}

TEST_F(CallTableTest, AStartedRunnerGetsItsCallsWithoutATick) {
  call();
  placed.node = 1;
  table.on_runner_started(now);
  EXPECT_THAT(sent_to, ElementsAre(2, 1));
}

TEST_F(CallTableTest, AnUnansweredCopyMakesTheOutcomeUnknown) {
  call();
  pass(1'000);
  respond(Errc::busy);
  call();
  pass(5'000);
  EXPECT_THAT(errors, ElementsAre(Errc::outcome_unknown, Errc::outcome_unknown));
}

TEST_F(CallTableTest, OnlyAPatientCallWaitsForItsRunner) {
  for (const bool is_patient : {false, true}) {
    call(is_patient);
    respond(Errc::not_leader);
    EXPECT_EQ(table.empty(), !is_patient);
  }
  pass(5'000);
  EXPECT_THAT(errors, ElementsAre(Errc::not_leader, Errc::not_leader));
}

TEST_F(CallTableTest, ASilentOrCutLinkIsBypassedThroughOneRelay) {
  call();
  pass(1'000);
  pass(2'000);
  is_linked = false;
  call();
  wire::ActorCall arrived{"order", "A", "pay", "op", "1"};
  arrived.is_relayed = true;
  table.add({arrived, now + Millis{100}, false,
             [this](const wire::ActorReply& reply) { errors.push_back(reply.error); }},
            now);
  EXPECT_THAT(relayed, ElementsAre(false, true, false, true));
  EXPECT_THAT(errors, ElementsAre(Errc::not_leader));
}

TEST_F(CallTableTest, CallsCannotFillALinkAndWaitInOrder) {
  for (int count = 0; count < 100; ++count) call();
  EXPECT_EQ(sent_to.size(), 64U);
  const std::uint64_t oldest_held = last_id + 1;
  respond({}, 1);
  call();
  pass(20);
  EXPECT_EQ(sent_to.size(), 65U);
  EXPECT_EQ(last_id, oldest_held);
}

TEST(ActorFrames, ArriveWhole) {
  const auto check = []<class Body>(const Body& body) {
    wire::Frame frame;
    frame.from = NodeId{1};
    frame.body = body;
    EXPECT_EQ(std::get<Body>(wire::decode_frame(Bytes{encode(frame)}).value().body), body);
  };
  check(wire::ActorCall{"order", "机", "pay", "op", "{}", true, 1, 2, 3, "caller", true});
  check(wire::ActorReply{Errc::precondition_failed, "no", true, true, 4, 5});
}

}  // namespace
}  // namespace mainstay::router
