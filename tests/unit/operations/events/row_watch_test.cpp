#include "runtime/operations/events/row_watch.hpp"

#include <gtest/gtest.h>

#include "runtime/base/time_text.hpp"
#include "runtime/cluster/dead_letters.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/integration/operations/adapter_letters.hpp"
#include "tests/unit/api/upgrade_rows.hpp"
#include "tests/unit/operations/events/event_lines.hpp"

namespace mainstay::events {
namespace {

namespace backup_rows = cluster::backups;

class RowWatchTest : public testing::Test {
 protected:
  RowWatchTest() {
    api::fill_hub(backend_);
    api::fill_services(backend_);
    api::fill_upgrade(backend_);
    first_ = watch_.observe(*backend_.state, now_);
  }

  Lines after(Millis time = Millis{1'000}) {
    now_ += time;
    return lines_of(watch_.observe(*backend_.state, now_));
  }
  Lines after_row(const char* collection, const std::string& key, const std::string& row) {
    api::put_row(backend_, collection, key, json::parse(row).value());
    return after();
  }
  Lines after_placing(const placement::Placement& placed) {
    api::put_row(backend_, placement::adapters.placed, "wms",
                 to_value(placement::adapters, placed));
    return after();
  }
  Lines after_plan(const upgrade::Plan& plan) {
    api::put_row(backend_, upgrade::rows, upgrade::plan_key, to_value(plan));
    return after();
  }

  api::ManualClock clock_;
  api::FakeBackend backend_{clock_};
  WallTime now_ = time_of("2026-02-01T00:00:00Z").value();
  RowWatch watch_{integration::adapter_letters()};
  Events first_;
};

TEST_F(RowWatchTest, AfterAStartOnlyEventsWithAStoredTimeAreKnown) {
  EXPECT_EQ(
      lines_of(first_),
      (Lines{"service_started name=backup node=3", "service_started name=drill node=3",
             "service_started name=low-stock node=3", "adapter_started name=wms node=3",
             "backup_completed name=backup type=full", "backup_failed name=backup problem=full",
             "drill_failed name=drill problem=cut off"}));
  EXPECT_EQ(time_text(first_.back().time), "2026-01-01T00:00:00.000Z");
  EXPECT_EQ(after(), Lines{});
}

TEST_F(RowWatchTest, AnAdapterMovesEvenIfItRanNowhereInBetween) {
  placement::Placement placed{"wms", 0, "", 8, false, 0, ""};
  EXPECT_EQ(after_placing(placed), Lines{});
  placed.node = 2;
  EXPECT_EQ(after_placing(placed), Lines{"adapter_moved name=wms node=2 previous=3"});
  placed.paused = true;
  EXPECT_EQ(after_placing(placed), Lines{"adapter_paused name=wms"});
  placed.paused = false;
  EXPECT_EQ(after_placing(placed), Lines{"adapter_resumed name=wms"});
  EXPECT_EQ(after_placing(placement::quarantined(placed, "crash")),
            Lines{"adapter_quarantined name=wms"});
}

TEST_F(RowWatchTest, AFloodOfDeadLettersIsSummedUp) {
  api::put_letter(backend_, "in", "a");
  EXPECT_EQ(after(), Lines{"adapter_dead_letters name=wms count=1"});
  for (const char* id : {"b", "c", "d"}) {
    api::put_letter(backend_, "in", id);
    EXPECT_EQ(after(), Lines{});
  }
  EXPECT_EQ(after(RowWatch::letters_reported_every),
            Lines{"adapter_dead_letters name=wms count=3"});
  EXPECT_EQ(after(RowWatch::letters_reported_every), Lines{});
}

TEST_F(RowWatchTest, ALetterThatIsParkedAgainInTheSameRowIsNew) {
  api::put_letter(backend_, "in", "a", "refused", integration::LetterState::discarded);
  EXPECT_EQ(after(), Lines{});
  EXPECT_EQ(after_row(backup_rows::drills, "other", "{}"), Lines{});
  api::put_letter(backend_, "in", "a");
  EXPECT_EQ(after(), Lines{"adapter_dead_letters name=wms count=1"});
  EXPECT_EQ(after(RowWatch::letters_reported_every), Lines{});
}

TEST_F(RowWatchTest, ServicesHaveDeadLettersToo) {
  cluster::dead_letters::Letter letter;
  letter.service = "low-stock";
  letter.change = {"orders", "A-1", 1, false, json::Value::object(), {}, 4711};
  for (record::Command& command : creation(*backend_.state, letter)) {
    command.operation = backend_.make_operation_id();
    ASSERT_FALSE(backend_.apply(std::move(command)).refused);
  }
  EXPECT_EQ(after(), Lines{"service_dead_letters name=low-stock count=1"});
}

TEST_F(RowWatchTest, ABackupHasRecoveredOnlyWhenItHasSavedSomethingNew) {
  EXPECT_EQ(after_row(backup_rows::states, "backup",
                      R"({"restorable_until":"2026-01-01T00:00:01.000Z"})"),
            Lines{});
  EXPECT_EQ(after_row(backup_rows::states, "backup",
                      R"({"restorable_until":"2026-01-02T00:00:00.000Z","increment":{"set":"i"}})"),
            (Lines{"backup_completed name=backup type=increment", "backup_recovered name=backup"}));
  EXPECT_EQ(after_row(backup_rows::drills, "drill",
                      R"({"last":{"at":"2026-01-03T00:00:00.000Z","passed":true}})"),
            Lines{"drill_passed name=drill"});
}

TEST_F(RowWatchTest, AnUpgradeIsFollowedToItsEnd) {
  upgrade::Plan plan;
  plan.number = plan.since = 1'700'000'000'000;
  plan.from = "1";
  plan.to = "2";
  plan.order = {2, 3, 1};
  EXPECT_EQ(after_plan(plan), Lines{"upgrade_started from=1 to=2"});
  plan.state = upgrade::State::moving;
  plan.moved = 1;
  EXPECT_EQ(after_plan(plan), Lines{"upgrade_progressed from=1 to=2 state=moving moved=1 nodes=3"});
  plan.paused = true;
  EXPECT_EQ(after_plan(plan), Lines{"upgrade_paused from=1 to=2"});
  plan.paused = false;
  plan.state = upgrade::State::returning;
  plan.why = "slow";
  EXPECT_EQ(after_plan(plan), Lines{"upgrade_rolling_back from=1 to=2 reason=slow"});
  plan.state = upgrade::State::ended;
  EXPECT_EQ(after_plan(plan), Lines{"upgrade_aborted from=1 to=2 reason=slow"});
  ++plan.number;
  plan.why.clear();
  EXPECT_EQ(after_plan(plan),
            (Lines{"upgrade_started from=1 to=2", "upgrade_completed from=1 to=2"}));
}

}  // namespace
}  // namespace mainstay::events
