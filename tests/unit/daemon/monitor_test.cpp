#include "runtime/daemon/monitor.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/integration/hub/letters/letter_counter.hpp"
#include "tests/unit/api/hub_rows.hpp"

namespace mainstay::daemon {
namespace {

class MonitorTest : public ::testing::Test {
 protected:
  MonitorTest() { api::fill_hub(backend_); }

  // Runs the monitor for 20 seconds, and returns the latest integration delay in the metrics
  // history.
  std::optional<double> delay() {
    for (int second = 0; second < 20; ++second) {
      monitor_.observe_records();
      monitor_.observe_node();
      clock_.passed += Millis{1'000};
    }
    return metrics_.history->read({}, clock_.wall()).points.back().sample.integration_delay_seconds;
  }
  bool has_event(std::string_view code) const {
    bool found = false;
    monitor_.events()->scan({UINT64_MAX, 0}, [&](const auto&, const events::Event& event) {
      found = event.code == code;
      return !found;
    });
    return found;
  }

  api::ManualClock clock_;
  api::FakeBackend backend_{clock_};
  metrics::NodeMetrics metrics_{"test"};
  Monitor monitor_{backend_, metrics_, clock_};
};

TEST_F(MonitorTest, AStuckAdapterHasAGrowingDelayUnlessItIsPaused) {
  EXPECT_GT(delay(), 790);  // The adapter's last heartbeat took 2 s, but it was sent 790 s ago.
  auto path = integration::path_row(api::row_of(backend_, "hub-paths", "wms/lane-0")).value();
  path.every_ms = 3'600'000;
  api::put_row(backend_, "hub-paths", "wms/lane-0", to_value(path));
  EXPECT_EQ(delay(), 2);
  auto placed = placement::find_placement(*backend_.state, placement::adapters, "wms");
  placed.paused = true;
  api::put_row(backend_, "hub-adapters", "wms", to_value(placement::adapters, placed));
  EXPECT_EQ(delay(), std::nullopt);
}

TEST_F(MonitorTest, DeadLettersFromBeforeTheStartAreCounted) {
  const auto open = integration::LetterCounter{}.count(*backend_.state, "wms");
  ASSERT_GT(open.in + open.out, 0U);
  monitor_.observe_records();
  EXPECT_THAT(metrics_.registry.text(),
              ::testing::HasSubstr("mainstay_adapter_dead_letters{adapter=\"wms\"} " +
                                   std::to_string(open.in + open.out)));
}

TEST_F(MonitorTest, RecordsThatMayBeOldAreNotJudged) {
  backend_.is_cut_off = true;
  EXPECT_EQ(delay(), std::nullopt);
  EXPECT_TRUE(has_event("node_started"));
  EXPECT_FALSE(has_event("adapter_started"));
  backend_.is_cut_off = false;
  EXPECT_NE(delay(), std::nullopt);
  EXPECT_TRUE(has_event("adapter_started"));
  backend_.is_cut_off = true;
  EXPECT_EQ(delay(), std::nullopt);
}

}  // namespace
}  // namespace mainstay::daemon
