#include "actors/replica/replica.hpp"

#include <algorithm>
#include <csignal>
#include <filesystem>

#include <gtest/gtest.h>
#include <unistd.h>

#include "runtime/base/assert.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "runtime/sys/file.hpp"
#include "tests/actor/kit/actor_fixture.hpp"
#include "tests/harness/memory_log.hpp"

namespace mainstay::replica {
namespace {

class StillClock final : public sys::Clock {
 public:
  MonotonicTime monotonic() const override { return now; }
  WallTime wall() const override { return WallTime{Millis{1000}}; }
  MonotonicTime now{Millis{1}};
};

// Runs the replica actor of a single-node cluster, with fake storage that responds immediately.
class ReplicaTest : public fixtures::ActorTest {
 protected:
  explicit ReplicaTest(bool own_ticker = false) {
    auto ports = std::make_shared<Ports>();
    ports->log_writer = [this](storage::WritePersist request) {
      ++persists;
      log.write(request.persist);
      send_to(replica, storage::PersistDone{request.persist.mark.sequence});
    };
    ports->applier = [this](storage::ApplyEntries request) {
      send_to(replica, storage::AppliedUpTo{request.entries.back().index, {}});
    };
    ports->send = [this](NodeId to, Incarnation, wire::Body body) {
      ASSERT(!wrong);
      if (failing) throw std::runtime_error{"out of memory, say"};
      sent.emplace_back(to, std::move(body));
    };
    ports->batch_answered = [this](BatchAnswered event) { answers.push_back(event.reply); };
    ports->read_points = [this](ReadPoints event) { reads += event.points.size(); };
    ports->leader_changed = [this](LeaderChanged event) { leader = event.leader; };
    ports->administered = [this](AdministerReply event) { done += event.reply.done ? 1 : 0; };
    ports->drain = [this] { ++drains; };
    ports->standing_changed = [this] { announced.push_back(view->get()->draining); };
    ReplicaOptions options;
    options.own_ticker = own_ticker;
    options.crash_dump = crash_dump;
    options.driver.core.id = NodeId{1};
    options.driver.core.incarnation = Incarnation{11};
    consensus::Member self;
    self.id = NodeId{1};
    self.incarnation = Incarnation{11};
    options.initial.membership.members.push_back(self);
    replica = spawn<Replica>(options, log, random, clock, metrics, view, storage, ports);
    for (int i = 0; i < 60; ++i) {
      send_to(replica, kit::Tick{});
      settle();
    }
  }

  harness::MemoryLog log;
  SeededRandom random{1};
  StillClock clock;
  metrics::NodeMetrics metrics{"test"};
  std::shared_ptr<Published<View>> view = std::make_shared<Published<View>>();
  std::shared_ptr<storage::SharedState> storage = std::make_shared<storage::SharedState>();
  caf::actor replica;
  int persists = 0;
  bool failing = false;
  bool wrong = false;
  const std::string crash_dump =
      (std::filesystem::temp_directory_path() / ("replica-" + std::to_string(getpid()) + ".dump"))
          .string();
  std::size_t reads = 0;
  int drains = 0, done = 0;
  NodeId leader;
  // For each change, whether the view showed that the node was draining.
  std::vector<bool> announced;
  std::vector<wire::ProposeReply> answers;
  std::vector<std::pair<NodeId, wire::Body>> sent;
};

Bytes batch_of(std::uint64_t origin, record::ActionKind kind = record::ActionKind::put) {
  record::Batch batch;
  batch.origin = NodeId{origin};
  batch.commands.push_back(record::single({kind, "orders", "A-1", {}}));
  return Bytes{wire::encode(batch)};
}

peer_link::FrameReceived frame(std::uint64_t from, wire::Body body) {
  wire::Frame made;
  made.from = NodeId{from};
  made.body = std::move(body);
  return {made};
}

TEST_F(ReplicaTest, LeadsAndPublishesIt) {
  EXPECT_EQ(leader, NodeId{1});
  EXPECT_EQ(view->get()->status.role, consensus::CoreRole::leader);
  EXPECT_TRUE(view->get()->member);
  EXPECT_EQ(metrics.leader.value(), 1);
}

class TickingReplicaTest : public ReplicaTest {
 protected:
  TickingReplicaTest() : ReplicaTest{true} { run_for(Millis{1000}); }
};

TEST_F(TickingReplicaTest, OnlyTicksBeyondAPlannedSleepAreLate) {
  EXPECT_EQ(metrics.tick_late.value(), 0);
  run_for(Millis{200}, Millis{200});
  EXPECT_GE(metrics.tick_late.value(), 15);
}

TEST_F(TickingReplicaTest, AnnouncesAChangedStandingOnce) {
  announced.clear();
  send_to(replica, SetDraining{true});
  run_for(Millis{500});
  EXPECT_EQ(announced, std::vector<bool>{true});
}

TEST_F(ReplicaTest, SaysThatTheProcessorIsShortWhenTicksAreLateForSeconds) {
  const auto is_short_after = [this](int ticks, Micros lateness) {
    kit::Tick tick;
    tick.due = clock.now - lateness;
    for (int i = 0; i < ticks; ++i) send_to(replica, tick);
    settle();
    return storage->processor_short.load();
  };
  EXPECT_FALSE(is_short_after(1000, Micros{200}));
  EXPECT_FALSE(is_short_after(50, Micros{1000}));
  EXPECT_TRUE(is_short_after(500, Micros{1000}));
  EXPECT_TRUE(is_short_after(50, Micros{200}));
  EXPECT_FALSE(is_short_after(500, Micros{200}));
}

TEST_F(ReplicaTest, WhatComesAtOnceGoesIntoOnePersist) {
  const int before = persists;
  for (std::uint64_t id = 1; id <= 10; ++id) send_to(replica, ProposeBatch{id, batch_of(1)});
  settle();
  EXPECT_EQ(answers.size(), 10u);
  EXPECT_EQ(persists, before + 1);
}

TEST_F(ReplicaTest, APeersBatchIsAnsweredToIt) {
  send_to(replica, frame(2, wire::ProposeRequest{7, batch_of(2)}));
  settle();
  ASSERT_EQ(sent.size(), 1u);
  EXPECT_EQ(sent[0].first, NodeId{2});
  EXPECT_TRUE(std::get<wire::ProposeReply>(sent[0].second).accepted);
}

TEST_F(ReplicaTest, WhatIsNoBatchNeverEntersTheLog) {
  send_to(replica, frame(2, wire::ProposeRequest{7, Bytes{std::string("nonsense")}}));
  // The batch's origin is not the sending node.
  send_to(replica, frame(2, wire::ProposeRequest{8, batch_of(3)}));
  settle();
  ASSERT_EQ(sent.size(), 2u);
  for (const auto& [to, body] : sent)
    EXPECT_EQ(std::get<wire::ProposeReply>(body).refused, Errc::invalid_argument);
}

TEST_F(ReplicaTest, ALeaderWithoutDiskSpaceTakesNoInserts) {
  storage->disk_low = true;
  send_to(replica, kit::Tick{});
  send_to(replica, ProposeBatch{1, batch_of(1)});
  send_to(replica, ProposeBatch{2, batch_of(1, record::ActionKind::remove)});
  send_to(replica, frame(2, wire::ProposeRequest{3, batch_of(2)}));  // This batch contains a put.
  settle();
  ASSERT_EQ(answers.size(), 2u);
  EXPECT_EQ(answers[0].refused, Errc::storage_full);
  EXPECT_TRUE(answers[1].accepted);
  EXPECT_EQ(std::get<wire::ProposeReply>(sent.at(0).second).refused, Errc::storage_full);
}

TEST_F(ReplicaTest, AnExceptionLeavesTheLastInputsForTheSimulator) {
  failing = true;
  send_to(replica, frame(2, wire::ProposeRequest{7, batch_of(3)}));
  settle();
  EXPECT_FALSE(alive(replica));
  const auto bytes = sys::read_file(crash_dump, 1 << 20);
  ASSERT_TRUE(bytes);
  EXPECT_TRUE(consensus::decode_recording(*bytes)) << "they can be replayed";
  std::filesystem::remove(crash_dump);
}

TEST_F(ReplicaTest, AFailedAssertLeavesTheLastInputsForTheSimulator) {
  wrong = true;
  const auto propose = [this] {
    send_to(replica, frame(2, wire::ProposeRequest{7, batch_of(2)}));
    settle();
  };
  EXPECT_EXIT(propose(), ::testing::KilledBySignal(SIGABRT), "!wrong");
  const auto bytes = sys::read_file(crash_dump, 1 << 20);
  ASSERT_TRUE(bytes);
  const auto recording = consensus::decode_recording(*bytes);
  ASSERT_TRUE(recording) << recording.error().message;
  // The recording holds the number of reachable voters, every tick until the node became the
  // leader, and the proposal that caused the exception.
  EXPECT_EQ(recording->inputs.at(0).kind, consensus::Input::Kind::reach);
  EXPECT_EQ(recording->inputs.at(1).kind, consensus::Input::Kind::tick);
  const auto is_proposal = [](const auto& input) {
    return input.kind == consensus::Input::Kind::propose;
  };
  EXPECT_EQ(std::count_if(recording->inputs.begin(), recording->inputs.end(), is_proposal), 1);
  std::filesystem::remove(crash_dump);
}

TEST_F(ReplicaTest, WhoeverAsksTheNodeDrains) {
  wire::AdminRequest request;
  request.kind = wire::AdminRequest::Kind::drain;
  send_to(replica, frame(2, request));
  settle();
  EXPECT_EQ(drains, 1);
  ASSERT_EQ(sent.size(), 1u);
  EXPECT_TRUE(std::get<wire::AdminReply>(sent[0].second).done);
  send_to(replica, Administer{request});
  settle();
  EXPECT_EQ(drains, 2);
  EXPECT_EQ(done, 1);
}

TEST_F(ReplicaTest, EachTimeThatAnotherReplicaDiffersIsCountedOnce) {
  const auto compare = [this](consensus::Index index, const Hash128& other) {
    send_to(replica, storage::AppliedUpTo{0, {{index, Hash128{1, 1}}}});
    send_to(replica, frame(2, wire::StateHashReport{index, other}));
    for (int i = 0; i < 10; ++i) send_to(replica, kit::Tick{});
    settle();
    return metrics.replicas_differed.value();
  };
  EXPECT_EQ(compare(10, {1, 1}), 0);
  EXPECT_EQ(compare(20, {2, 2}), 1);
  EXPECT_EQ(compare(30, {2, 2}), 1) << "it is the same difference";
  EXPECT_EQ(compare(40, {1, 1}), 1);
  EXPECT_EQ(compare(50, {2, 2}), 2);
}

TEST_F(ReplicaTest, AReadPointIsAnswered) {
  send_to(replica, AskReadPoint{5});
  settle();
  EXPECT_EQ(reads, 1u);
}

}  // namespace
}  // namespace mainstay::replica
