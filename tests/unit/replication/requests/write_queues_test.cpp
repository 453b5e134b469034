#include "runtime/replication/requests/write_queues.hpp"

#include <gtest/gtest.h>

#include "tests/unit/replication/requests/queue_model.hpp"

namespace mainstay::requests {
namespace {

using namespace std::chrono_literals;

// Each test starts a fresh cluster model. The parameter is both its capacity and its random seed.
class Overload : public ::testing::TestWithParam<int> {
 protected:
  ModelClient& trickle(WriteClass write_class) {
    return model.clients.emplace_back(ModelClient{write_class, 30, 1, 1});
  }
  // Runs the model for `seconds`. Returns the bulk client's completed work as a share of the
  // capacity.
  double goodput(int seconds) {
    const double before = bulk.tally.done;
    model.run(seconds * 1000ms);
    return (bulk.tally.done - before) / seconds / model.capacity;
  }
  void expect_all_served(const ModelClient& client) {
    EXPECT_GT(client.tally.done, 0);
    EXPECT_EQ(client.tally.rejected, 0);
    EXPECT_EQ(client.tally.timed_out, 0);
  }

  const double capacity = GetParam();
  QueueModel model{static_cast<std::uint64_t>(GetParam()), capacity};
  ModelClient& bulk = model.clients.emplace_back();
};

INSTANTIATE_TEST_SUITE_P(Capacities, Overload,
                         ::testing::Values(3000, 5000, 8000, 12'000, 20'000, 40'000));

TEST_P(Overload, TwiceTheCapacityStarvesNobodyAndEndsWithTheLoad) {
  bulk.rate = 2 * capacity;
  const std::array others{&trickle(WriteClass::small), &trickle(WriteClass::hosted),
                          &trickle(WriteClass::control)};
  EXPECT_GT(goodput(3), 0.75);
  bulk.tally = {};
  EXPECT_GT(goodput(5), 0.85);
  EXPECT_GT(bulk.tally.rejected, 20 * bulk.tally.timed_out) << "the excess is rejected at once";
  EXPECT_LT(model.longest_in_log, 500ms);
  for (const ModelClient* other : others) expect_all_served(*other);
  bulk.rate = 0.4 * capacity;
  model.run(4s);
  model.clear_tallies();
  model.run(3s);
  expect_all_served(bulk);
}

TEST_P(Overload, ASuddenFloodAtOneNodeGetsTheWholeCapacity) {
  const ModelClient& small = trickle(WriteClass::small);
  model.run(2s);
  bulk.nodes = 1;
  bulk.rate = 10 * capacity;
  EXPECT_GT(goodput(3), 0.65);
  EXPECT_GT(goodput(3), 0.85);
  EXPECT_LT(model.longest_in_log, 500ms);
  expect_all_served(small);
}

TEST_P(Overload, ASingleBurstIsWorkedOff) {
  const ModelClient& small = trickle(WriteClass::small);
  bulk.deadline = 10s;
  for (int i = 0; i < 3 * GetParam() / 100; ++i) model.send(bulk);
  model.run(4s);
  EXPECT_EQ(bulk.tally.done, 3 * capacity);
  expect_all_served(small);
}

TEST_P(Overload, AtHalfTheCapacityStallsAndElectionsCauseNoRejection) {
  bulk.rate = capacity / 4;
  bulk.deadline = 10s;
  const auto& small =
      model.clients.emplace_back(ModelClient{WriteClass::small, capacity / 4, 1, 10, 10s});
  for (const Millis pause : {100ms, 400ms, 1500ms}) {
    model.stall(pause);
    model.run(4 * pause);
    model.elect(300ms, pause);
    model.run(1s + 2 * pause);
  }
  expect_all_served(bulk);
  expect_all_served(small);
}

TEST_P(Overload, AnElectionDoesNotEndItButOccasionalLargeBatchesDo) {
  bulk.rate = 2 * capacity;
  bulk.nodes = 1;
  model.run(3s);
  model.elect(0ms, 50ms);
  model.clear_tallies();
  model.run(700ms);
  EXPECT_GT(bulk.tally.rejected, 0);
  bulk.rate = 0;
  bulk.commands = static_cast<std::size_t>(0.4 * capacity) / bulk.command_work;
  bulk.deadline = 10s;
  for (int round = 0; round < 5; ++round) {
    model.clear_tallies();
    model.send(bulk);
    model.send(bulk);
    model.run(1600ms);
  }
  expect_all_served(bulk);
}

TEST_P(Overload, ShortDeadlinesDoNotFillTheLog) {
  bulk.rate = 4 * capacity;
  bulk.deadline = 30ms;
  const ModelClient& small = trickle(WriteClass::small);
  model.run(4s);
  EXPECT_LT(model.longest_in_log, 500ms);
  expect_all_served(small);
}

TEST_P(Overload, TheLimitFollowsAFallingCapacity) {
  bulk.rate = 2 * capacity;
  bulk.deadline = 10s;
  model.capacity = 3 * capacity;
  model.run(2s);
  model.capacity = capacity;
  model.run(5s);
  model.clear_tallies();
  EXPECT_GT(goodput(3), 0.85);
  EXPECT_LT(bulk.tally.slowest, 1500ms);
}

TEST_P(Overload, AFloodOfSmallWritesLeavesAShareToBatchesAndServices) {
  bulk.rate = capacity;
  bulk.deadline = 10s;
  const auto& small =
      model.clients.emplace_back(ModelClient{WriteClass::small, 2 * capacity, 1, 25, 10s});
  const auto& hosted =
      model.clients.emplace_back(ModelClient{WriteClass::hosted, capacity / 10, 1, 25, 10s});
  const ModelClient& control = trickle(WriteClass::control);
  EXPECT_GT(goodput(6), 0.15);
  EXPECT_GT(small.tally.done, 0.4 * 6 * capacity);
  EXPECT_GT(hosted.tally.done, 0.06 * 6 * capacity);
  expect_all_served(control);
}

TEST_P(Overload, DistantZonesKeepMostOfTheCapacity) {
  model.round_trip = 40ms;
  bulk.rate = 2 * capacity;
  model.run(2s);
  EXPECT_GT(goodput(4), 0.7);
}

TEST(WriteQueuesTest, QueuedWritesEndWithoutHavingBeenSent) {
  std::vector<Errc> ends;
  const MonotonicTime start;
  {
    WriteQueues queues{{}};
    for (const Millis deadline : {9s, 1s, 2s, 9s})
      queues.add(WriteClass::bulk,
                 {{},
                  1 << 20,
                  start,
                  start + deadline,
                  [&ends](const auto& outcome) { ends.push_back(outcome.error().code); }},
                 start);
    EXPECT_EQ(queues.operations().waiting(), 1U);
    queues.expire(start + 1s);
    queues.leader_changed(true, start + 1s);
    queues.expire(start + 2s);
    EXPECT_EQ(queues.waiting(), 2U);
  }
  EXPECT_EQ(ends,
            (std::vector{Errc::not_ready, Errc::busy, Errc::not_ready, Errc::outcome_unknown}));
}

}  // namespace
}  // namespace mainstay::requests
