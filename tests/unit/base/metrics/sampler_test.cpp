#include "runtime/base/metrics/sampler.hpp"

#include <gtest/gtest.h>

#include "runtime/base/metrics/families.hpp"

namespace mainstay::metrics {
namespace {

class SamplerTest : public testing::Test {
 protected:
  void observe_at(int seconds, const Levels& levels = {}) {
    const std::chrono::seconds passed{seconds};
    sampler_.observe(start_ + passed, MonotonicTime{passed}, levels);
  }
  std::vector<HistoryPoint> points_at(int seconds) const {
    return metrics_.history->read({}, start_ + std::chrono::seconds{seconds + 3}).points;
  }

  const WallTime start_{Millis{1'700'000'000'000}};
  NodeMetrics metrics_{"test"};
  Sampler sampler_{NodeId{1}, metrics_};
};

TEST_F(SamplerTest, ASampleHasOnlyWhatHappenedInItsStep) {
  metrics_.writes_acknowledged.add(1000);
  metrics_.client_read_latency.observe(3);
  observe_at(0);
  metrics_.writes_acknowledged.add(50);
  metrics_.client_errors.add(5);
  metrics_.write_latency.observe(0.003);
  for (int i = 0; i < 10; ++i) metrics_.client_read_latency.observe(0.0015);
  adapter_messages(metrics_.registry, "erp", "accepted").add(15);
  adapter_messages(metrics_.registry, "erp", "duplicate").add(99);
  adapter_effects(metrics_.registry, "wms", "acknowledged").add(20);
  adapter_effects(metrics_.registry, "wms", "transient").add(99);
  observe_at(2, {40, 7, 0.5});
  observe_at(5, {1, 0, {}});
  observe_at(10, {2, 0, {}});
  const auto points = points_at(10);
  ASSERT_EQ(points.size(), 2U);
  const LoadSample &busy = points[0].sample, &idle = points[1].sample;
  EXPECT_EQ(busy.writes, 10);
  EXPECT_EQ(busy.reads, 2);
  EXPECT_EQ(busy.errors, 1);
  EXPECT_EQ(busy.integration.messages_in, 3);
  EXPECT_EQ(busy.integration.operations_out, 4);
  EXPECT_EQ(quantile_of(busy.read_latency, 1), 0.002);
  EXPECT_EQ(quantile_of(busy.write_latency, 1), 0.005);
  EXPECT_EQ(busy.flush_ms, 40);
  EXPECT_EQ(busy.lag_entries, 7);
  EXPECT_EQ(busy.integration_delay_seconds, 0.5);
  EXPECT_EQ(idle.writes + idle.reads + idle.integration.messages_in, 0);
  EXPECT_EQ(idle.flush_ms, 2);
  EXPECT_EQ(idle.integration_delay_seconds, std::nullopt);
}

TEST_F(SamplerTest, TheTimeInWhichTheProcessWasFrozenIsAGap) {
  for (const int seconds : {0, 5, 20, 25}) observe_at(seconds);
  std::vector<std::size_t> nodes;
  for (const HistoryPoint& point : points_at(25)) nodes.push_back(point.nodes);
  EXPECT_EQ(nodes, (std::vector<std::size_t>{1, 0, 0, 0, 1}));
}

}  // namespace
}  // namespace mainstay::metrics
