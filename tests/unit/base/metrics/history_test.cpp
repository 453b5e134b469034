#include "runtime/base/metrics/history.hpp"

#include <gtest/gtest.h>

namespace mainstay::metrics {
namespace {

class MetricHistoryTest : public testing::Test {
 protected:
  static constexpr Step base = 340'000'020;  // A step number at which a coarse interval begins.

  static LoadSample reads(double rate) {
    LoadSample sample;
    sample.reads = rate;
    return sample;
  }
  // Reads the history at the time when `last` is the newest visible step.
  HistorySeries read(Step last, const HistoryQuery& query = {}) const {
    return history_.read(query, WallTime{(last + 2) * fine_step});
  }
  // Returns the reads per second of each point, or -1 for a point without data.
  static std::vector<double> rates_of(const HistorySeries& series) {
    std::vector<double> rates;
    rates.reserve(series.points.size());
    for (const HistoryPoint& point : series.points)
      rates.push_back(point.nodes == 0 ? -1 : point.sample.reads);
    return rates;
  }
  void from_peer(Step step, const LoadSample& sample) {
    peer_.record(NodeId{2}, step, sample);
    history_.receive(NodeId{2}, peer_.recent());
  }

  History history_, peer_;
};

TEST_F(MetricHistoryTest, StepsWithoutSamplesStayGaps) {
  EXPECT_TRUE(read(base).points.empty());
  history_.record(NodeId{1}, base, reads(5));
  history_.record(NodeId{1}, base + 2, reads(0));
  EXPECT_EQ(rates_of(read(base + 3)), (std::vector<double>{5, -1, 0, -1}));
  EXPECT_EQ(read(base + 3).start, WallTime{base * fine_step});
  EXPECT_EQ(rates_of(read(base + 2, {false, {}, WallTime{(base + 2) * fine_step}})),
            std::vector<double>{0});
}

TEST_F(MetricHistoryTest, TheClusterIsTheSumOfRatesAndTheWorstOfLevels) {
  LoadSample own = reads(1), other = reads(100);
  own.flush_ms = 9;
  own.write_latency[4] = 2;
  other.flush_ms = 2;
  other.write_latency[4] = 3;
  other.integration_delay_seconds = 0.25;
  other.adapters["erp"] = {4, 1};
  history_.record(NodeId{1}, base, own);
  from_peer(base, other);
  history_.receive(NodeId{2}, peer_.recent());  // A peer sends overlapping samples every second.
  const HistorySeries series = read(base);
  const HistoryPoint& point = series.points.at(0);
  EXPECT_EQ(point.nodes, 2U);
  EXPECT_EQ(point.sample.reads, 101);
  EXPECT_EQ(point.sample.flush_ms, 9);
  EXPECT_EQ(point.sample.write_latency[4], 5U);
  EXPECT_EQ(point.sample.integration_delay_seconds, 0.25);
  EXPECT_EQ(point.sample.integration.messages_in, 4);
  EXPECT_EQ(series.adapters.at("erp").operations_out, 1);
  EXPECT_EQ(rates_of(read(base, {true, {}, {}})), std::vector<double>{101});
  EXPECT_EQ(rates_of(read(base, {false, NodeId{2}, {}})), std::vector<double>{100});
}

TEST_F(MetricHistoryTest, LoadThatMovesToAnotherNodeIsNotCountedTwiceInACoarseStep) {
  for (Step step = base; step < base + 8; ++step) {
    history_.record(NodeId{1}, step, reads(step < base + 4 ? 0 : 100));
    if (step < base + 4) from_peer(step, reads(100));
  }
  EXPECT_EQ(rates_of(read(base + 7, {true, {}, {}})), std::vector<double>{100});
  EXPECT_EQ(read(base + 7).current_nodes, std::set<NodeId>{NodeId{1}});
}

TEST_F(MetricHistoryTest, OnlyAnHourAndADayAreKept) {
  const Step last = base + 18'000 - 1;
  for (Step step = base; step <= last; step += step < last - 800 ? 20 : 1)
    history_.record(NodeId{1}, step, reads(1));
  EXPECT_EQ(rates_of(read(last)), std::vector<double>(720, 1));
  EXPECT_EQ(read(last, {true, {}, {}}).points.size(), 288U);
  EXPECT_TRUE(read(base + 100).points.empty());
  EXPECT_TRUE(read(base + 100, {true, {}, {}}).points.empty());
}

TEST_F(MetricHistoryTest, SamplesFromAWrongClockOrInAWrongFormAreIgnored) {
  history_.record(NodeId{1}, base, reads(1));
  from_peer(base - 100, reads(7));
  from_peer(base + 3, reads(7));
  for (const char* text : {"", "{}", "[1,null,{}]", R"([{"step":18446744073709551615}])"})
    history_.receive(NodeId{3}, text);
  EXPECT_EQ(read(base + 3).nodes, std::set<NodeId>{NodeId{1}});
}

TEST_F(MetricHistoryTest, AfterTheClockWasSetBackOldSamplesDoNotPoseAsNewOnes) {
  for (Step step = base; step < base + 4; ++step) history_.record(NodeId{1}, step, reads(1));
  history_.record(NodeId{1}, base + 1, reads(2));
  EXPECT_EQ(rates_of(read(base + 2)), (std::vector<double>{1, 2, -1}));
}

TEST(LatencyQuantileTest, IsInterpolatedWithinItsBucket) {
  BucketCounts counts{};
  EXPECT_EQ(quantile_of(counts, 0.5), std::nullopt);
  counts[5] = 98;  // The bucket from 1 to 2 ms.
  counts[9] = 2;   // The bucket from 20 to 50 ms.
  EXPECT_NEAR(quantile_of(counts, 0.49).value(), 0.0015, 1e-9);
  EXPECT_NEAR(quantile_of(counts, 0.99).value(), 0.035, 1e-9);
  counts.back() = 100;
  EXPECT_EQ(quantile_of(counts, 0.99), 10);
}

}  // namespace
}  // namespace mainstay::metrics
