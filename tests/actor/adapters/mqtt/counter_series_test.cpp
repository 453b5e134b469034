#include "actors/adapters/mqtt/counter_series.hpp"

#include <gtest/gtest.h>

namespace mainstay::adapters::mqtt {
namespace {

using OrderCounts = std::vector<std::pair<std::string, int>>;

// Returns the total after each reading. The series is saved and loaded between the readings.
std::vector<int> totals_after(const OrderCounts& counts, DataType type = DataType::int64,
                              bool falls_are_resets = true) {
  std::optional<CounterSeries> series;
  std::vector<int> totals;
  for (const auto& [order, count] : counts) {
    CounterReadings readings{{"good", {Decimal{count, 0}, type}}};
    if (!series) series.emplace(Session{1, 1000, false}, order, readings);
    series->bridge_zeros(order, "", readings);
    series->advance(order, readings, "", falls_are_resets);
    series = CounterSeries::parse(json::parse(json::to_text(series->to_json())).value());
    const Decimal total = readings["good"].value.plus(series.value().offset("good")).value();
    totals.push_back(static_cast<int>(total.units()));
  }
  return totals;
}

int last_total(const std::vector<int>& counts, DataType type = DataType::int64,
               bool falls_are_resets = true) {
  OrderCounts of_one_order;
  of_one_order.reserve(counts.size());
  for (const int count : counts) of_one_order.emplace_back("A", count);
  return totals_after(of_one_order, type, falls_are_resets).back();
}

TEST(CounterSeries, AnOverflowContinuesTheTotal) {
  EXPECT_EQ(last_total({65'530, 65'535, 0, 20}, DataType::uint16), 65'556);
  EXPECT_EQ(last_total({65'530, 4}, DataType::uint16), 65'540);
  EXPECT_EQ(last_total({32'767, -32'768, -1, 3}, DataType::int16), 65'539);
  EXPECT_EQ(last_total({32'000, -32'000}, DataType::int16), 33'536);
  EXPECT_EQ(last_total({250, 2, 255, 1}, DataType::uint8), 513);
}

TEST(CounterSeries, ACounterThatIsNeverResetMayOverflowDuringALongGap) {
  EXPECT_EQ(last_total({65'000, 464}, DataType::uint16, false), 66'000);
  EXPECT_EQ(last_total({40'000, 7'000, 7'010}, DataType::uint16, false), 72'546);
  EXPECT_EQ(last_total({40'000, 8'000}, DataType::uint16, false), 8'000) << "the shorter way";
  EXPECT_EQ(last_total({65'000, 464}, DataType::int64, false), 464);
}

TEST(CounterSeries, AResetKeepsWhatWasCounted) {
  EXPECT_EQ(last_total({100, 0, 7}), 107);
  EXPECT_EQ(last_total({100, 3, 7, 0, 1}), 108);
  EXPECT_EQ(last_total({60'000, 0, 7}, DataType::uint16), 60'007) << "too far for an overflow";
  EXPECT_EQ(last_total({3, 0, 0, 3}), 6);
  EXPECT_EQ(last_total({20, 40, 25, 60}), 100) << "the size of the fall means nothing";
}

TEST(CounterSeries, ACorrectionOrADropoutAddsNothing) {
  EXPECT_EQ(last_total({100, 99, 101}, DataType::int64, false), 101);
  EXPECT_EQ(last_total({100, 10, 11}, DataType::int64, false), 11);
  EXPECT_EQ(last_total({100, 0, 101}, DataType::int64, false), 101);
  EXPECT_EQ(last_total({100, -1, 101}), 101);
}

TEST(CounterSeries, TheNextOrderStartsAtZeroInWhateverOrderTheMetricsChange) {
  EXPECT_EQ(totals_after({{"A", 100}, {"B", 0}, {"B", 4}}), (std::vector{100, 0, 4}));
  EXPECT_EQ(totals_after({{"A", 100}, {"A", 0}, {"B", 0}, {"B", 4}}),
            (std::vector{100, 100, 0, 4}));
  EXPECT_EQ(totals_after({{"A", 100}, {"B", 100}, {"B", 0}, {"B", 4}}).back(), 4);
}

TEST(CounterSeries, AnInterruptedOrderContinues) {
  EXPECT_EQ(totals_after({{"A", 100}, {"B", 0}, {"B", 9}, {"A", 0}, {"A", 5}}).back(), 105);
  EXPECT_EQ(totals_after({{"A", 100}, {"B", 200}, {"A", 100}, {"A", 105}}).back(), 105)
      << "this machine restores the counter of each order";
}

// Release 0.9 took a 0 for a reset at once, and saved the earlier value to undo that. The second
// state is of a session that began with the 0.
TEST(CounterSeries, ASavedZeroOfAnEarlierReleaseIsDecidedByTheNextReading) {
  for (const auto& [count, counted] : {std::pair{"[0,100,100]", 100}, {"[0,0,100]", 0}})
    for (const auto& [next, more] : {std::pair{101, 1}, {5, 5}}) {
      const std::string saved =
          R"({"session":"1@2","time":3,"context":"A","final":true,"counts":{"good":)" +
          std::string{count} + "}}";
      CounterSeries series = CounterSeries::parse(json::parse(saved).value()).value();
      series.advance("A", {{"good", {Decimal{next, 0}}}}, "", true);
      EXPECT_EQ(next + static_cast<int>(series.offset("good").units()), counted + more) << saved;
    }
}

TEST(CounterSeries, ADamagedStateIsRejected) {
  for (const char* text :
       {"1", "{}", R"({"session":"1@2"})", R"({"session":"1@2","counts":{"good":["x"]}})"})
    EXPECT_FALSE(CounterSeries::parse(json::parse(text).value())) << text;
}

}  // namespace
}  // namespace mainstay::adapters::mqtt
