// Tests how a service host handles child actors, read views, timers, failures and hangs.
#include <algorithm>

#include <gmock/gmock.h>

#include "actors/service_host/instance.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "tests/actor/service_host/host_fixture.hpp"

namespace mainstay::service_host {
namespace {

using ::testing::HasSubstr;

class SupervisionTest : public ServiceHostTest {
 protected:
  void run_service() {
    start();
    pass(Millis{2'500});
  }
  placement::Candidate candidate() {
    const auto row = record::find_value(*backend.state, "hub-service-nodes", "1").value();
    return placement::node_of(placement::services, row).value().candidates.at(0);
  }
  void pause() {
    placement::Placement row = placed();
    row.paused = true;
    place(row);
    pass(Millis{500});
  }
  Result<record::Outcome> write_through(cluster::Cluster& cluster, const std::string& id = "") {
    auto command = record::single(record::put_action("tally", "child", json::Value::object()));
    command.operation = id.empty() ? cluster.make_operation_id() : id;
    Result<record::Outcome> outcome;
    cluster.submit(std::move(command), clock.monotonic() + Millis{1'000},
                   [&outcome](auto given) { outcome = std::move(given); });
    settle();
    return outcome;
  }
};

TEST_F(SupervisionTest, ChildrenAreShownAndFencedAndEndWithTheirService) {
  run_service();
  // Clear the context of the service's last message, which no longer exists.
  seen.self->context(nullptr);
  const caf::actor child = seen.self->spawn([] { return caf::behavior{[](int) {}}; });
  supervision_of(*seen.self).show_worker({4711});
  cluster::Cluster& lent = seen.self->cluster();
  pass(Millis{200});
  ASSERT_EQ(parts.branches->get()->size(), 2U);
  EXPECT_EQ(parts.branches->get()->at(0).pid, 4711U);
  EXPECT_EQ(parts.branches->get()->at(1).supervisor, "tally");
  EXPECT_FALSE(write_through(lent).value().refused);
  placement::Placement row = placed();
  row.epoch += 1;
  place(row);
  EXPECT_EQ(write_through(lent).value().refused, Errc::precondition_failed);
  EXPECT_EQ(seen.alive, 0) << "before the host has looked";
  EXPECT_FALSE(alive(child));
  EXPECT_FALSE(write_through(lent));
}

TEST_F(SupervisionTest, AWriteDependsOnTheTermOfItsRegion) {
  record::Command pairing = record::pair_regions("north", "south");
  pairing.operation = "pair";
  run_service();
  ASSERT_FALSE(backend.apply(std::move(pairing)).refused);
  pass(Millis{2'000});
  EXPECT_FALSE(write_through(seen.self->cluster()).value().refused);
  EXPECT_THAT(
      backend.commands.back().checks,
      ::testing::Contains(placement::check_of_term(placement::region_role(*backend.state).term)));
}

TEST_F(SupervisionTest, AViewIsReleasedWithItsServiceEvenInTheMiddleOfAScan) {
  library = "libtally.so";
  define();
  for (int i = 0; i < 200; ++i) order(std::to_string(i));
  run_service();
  const auto holders = backend.state.use_count();
  const auto view = seen.self->view().value();
  EXPECT_EQ(backend.state.use_count(), holders + 1);
  std::vector<std::string> keys;
  view->scan_records("orders", "", "", [&](std::string_view key, const record::Record&) {
    if (keys.empty()) pause();
    EXPECT_EQ(backend.state.use_count(), holders);
    keys.emplace_back(key);
    return true;
  });
  EXPECT_EQ(keys.size(), 200U);
  EXPECT_EQ(std::ranges::adjacent_find(keys, std::greater_equal<>{}), keys.end());
}

TEST_F(SupervisionTest, AFailingTimerBacksOffWhileChangesGoOn) {
  seen.has_bad_timer = true;
  run_service();
  pass(Millis{40'000});
  order("A");
  pass(Millis{500});
  EXPECT_EQ(tally(), R"({"n":1})");
  EXPECT_LT(seen.made, 9);
  EXPECT_THAT(candidate().progress.stuck, HasSubstr("timer 'bad' keeps failing: planted"));
}

TEST_F(SupervisionTest, ReplacedTimersLeaveNothingInTheClock) {
  run_service();
  const auto& schedule = dynamic_cast<caf::detail::test_actor_clock&>(system().clock()).schedule();
  const std::size_t before = schedule.size();
  for (int minutes = 1'000; minutes > 0; --minutes)
    seen.self->set_timer("watchdog", std::chrono::minutes{minutes});
  EXPECT_EQ(schedule.size(), before + 1);
}

TEST_F(SupervisionTest, ANodeDeclinesAFailedServiceUntilAnOperatorActs) {
  seen.throws = true;
  run_service();
  EXPECT_THAT(candidate().declines, HasSubstr("planted"));
  pause();
  EXPECT_EQ(candidate().declines, "");
}

TEST_F(SupervisionTest, EachShardRunsAndFollowsThePauseOfTheFirst) {
  shards = 3;
  define();
  run_service();
  definitions = std::make_shared<Definitions>(*definitions);
  pass(Millis{500});
  EXPECT_EQ(seen.made, 3);
  EXPECT_EQ(seen.self->service(), "tally.2");
  pause();
  EXPECT_EQ(seen.alive, 0);
}

// A service that imitates an adapter whose worker hangs. The worker receives no messages during the
// hang.
struct Hanging final : Service {
  struct Deaf final : caf::event_based_actor {
    Deaf(caf::actor_config& config, const bool* flag) : event_based_actor{config}, hangs{flag} {}
    using event_based_actor::enqueue;
    void enqueue(caf::mailbox_element_ptr message, caf::execution_unit* from) override {
      if (!*hangs) return event_based_actor::enqueue(std::move(message), from);
      unread.push_back(std::move(message));
    }
    void on_exit() override { unread.clear(); }
    caf::behavior make_behavior() override {
      return {[](int) {}};
    }
    const bool* hangs;
    // These messages keep references to their senders, as they would in a mailbox.
    std::vector<caf::mailbox_element_ptr> unread;
  };

  Hanging() : Service{"tally", "tally", "1"} {}
  kit::SupervisorSpec supervise(const ServiceEpoch& epoch) const override {
    instances = epoch.instances;
    kit::SupervisorSpec spec;
    kit::ChildSpec& child = spec.children.emplace_back();
    child.answers_within = answers_within;
    child.start = [this](kit::StartContext& context) -> Result<caf::actor> {
      return workers.emplace_back(context.spawn<Deaf>(&hangs));
    };
    return spec;
  }
  bool hangs = true;
  bool has_answer_limit() const override { return is_limited; }
  bool is_limited = true;
  Millis answers_within{500};
  mutable std::shared_ptr<Instances> instances;
  mutable std::vector<caf::actor> workers;
};

TEST_F(SupervisionTest, AHungAdapterIsReplacedTwiceUnderNewEpochs) {
  const auto hanging = std::make_shared<Hanging>();
  parts.statuses = nullptr;
  parts.services = [all = std::make_shared<Services>(Services{{hanging}, {}})] { return all; };
  start();
  pass(Millis{40'000});
  EXPECT_EQ(hanging->workers.size(), 3U);
  EXPECT_EQ(placed().epoch, 3U);
  EXPECT_THAT(candidate().declines, HasSubstr("still hang"));
  hanging->hangs = false;
  for (const caf::actor& worker : std::exchange(hanging->workers, {})) stop(worker);
}

TEST_F(SupervisionTest, ASuccessorRepeatsAFencedWriteExactlyOnce) {
  run_service();
  const auto move_service = [this] {
    placement::Placement row = placed();
    row.epoch += 1;
    place(row);
  };
  for (int i = 0; i < 2; ++i) {
    move_service();
    EXPECT_EQ(write_through(seen.self->cluster(), "stable").value().refused,
              Errc::precondition_failed);
    EXPECT_EQ(seen.alive, 0);
    pass(Millis{35'000});
    ASSERT_EQ(seen.alive, 1);
  }
  const record::Outcome written = write_through(seen.self->cluster(), "stable").value();
  EXPECT_FALSE(written.refused);
  ASSERT_EQ(seen.alive, 1);
  move_service();
  pass(Millis{2'500});
  auto command = record::single(record::put_action("tally", "child", json::Value::object()));
  command.operation = "stable";
  EXPECT_EQ(seen.self->commit(command).value().revision, written.revision);
}

class SilentServiceTest : public SupervisionTest {
 protected:
  SilentServiceTest() {
    parts.statuses = nullptr;
    parts.services = [all = std::make_shared<Services>(Services{{hanging}, {}})] { return all; };
  }
  void expect_first_replacement_within(Millis time) {
    EXPECT_FALSE(hanging->instances->is_closed());
    EXPECT_EQ(hanging->workers.size(), 1U);
    pass(time);
    EXPECT_GT(hanging->workers.size(), 1U);
    hanging->hangs = false;
    for (const caf::actor& worker : std::exchange(hanging->workers, {})) stop(worker);
  }
  const std::shared_ptr<Hanging> hanging = std::make_shared<Hanging>();
};

TEST_F(SilentServiceTest, MayChooseTheDefaultValueAsItsLimit) {
  hanging->answers_within = Definition{}.answers_within;
  start();
  pass(Millis{25'000});
  expect_first_replacement_within(Millis{15'000});
}

TEST_F(SilentServiceTest, HasTenMinutesByDefault) {
  hanging->is_limited = false;
  hanging->answers_within = Definition{}.answers_within;
  start();
  pass(Millis{600'000});
  expect_first_replacement_within(Millis{30'000});
}

TEST_F(SilentServiceTest, MayWaitForTheCluster) {
  hanging->answers_within = Millis{2'000};
  run_service();
  hanging->instances->commits_in_flight = 1;
  pass(Millis{20'000});
  hanging->instances->commits_in_flight = 0;
  backend.cluster_view.leader = NodeId{};
  pass(Millis{20'000});
  backend.cluster_view.leader = NodeId{1};
  pass(Millis{1'000});
  expect_first_replacement_within(Millis{10'000});
}

}  // namespace
}  // namespace mainstay::service_host
