#include <gmock/gmock.h>

#include "runtime/base/time_text.hpp"
#include "runtime/cluster/service_levels.hpp"
#include "runtime/record/time_state.hpp"
#include "tests/unit/api/hub_rows.hpp"

namespace mainstay::api {
namespace {

class SlaRouteTest : public testing::Test, protected ApiFixture {
 protected:
  SlaRouteTest() { backend.declare(cluster::service_levels::spans); }

  // Records a period in which the cluster was available. The times are in November 2023, the month
  // of the fixture's clock.
  void served(const std::string& from, const std::string& until) {
    const cluster::service_levels::Span span{time_of("2023-11-" + from + "Z").value(),
                                             time_of("2023-11-" + until + "Z").value()};
    put_row(backend, cluster::service_levels::spans, key_of(span, NodeId{1}), to_value(span));
  }
  boost::json::object report(const std::string& query = "") {
    return body_of(ask(http::Method::get, "/v1/sla" + query));
  }
};

TEST_F(SlaRouteTest, OutagesUseUpTheBudgetOfTheWholeMonth) {
  served("01T00:00:00", "01T12:00:00");
  served("01T12:00:30", "02T00:00:35");
  auto sla = report("?level=local");
  EXPECT_EQ(levels(), std::vector{ReadLevel::local});
  EXPECT_EQ(sla.at("measured"), true);
  EXPECT_DOUBLE_EQ(sla.at("availability_percent").as_double(), 99.9652);
  EXPECT_DOUBLE_EQ(sla.at("budget_seconds").as_double(), 259.2);
  EXPECT_DOUBLE_EQ(sla.at("budget_remaining_seconds").as_double(), 229.2);
  EXPECT_EQ(sla.at("budget_exceeded"), false);
  EXPECT_EQ(sla.at("outages").at(0).at("from"), "2023-11-01T12:00:00.000Z");
  served("02T01:00:00", "03T00:00:00");
  sla = report();
  EXPECT_EQ(sla.at("budget_remaining_seconds"), 0.0);
  EXPECT_EQ(sla.at("budget_exceeded"), true);
}

TEST_F(SlaRouteTest, TheOutageOfARegionEndsWhenTheOtherTakesOver) {
  served("01T00:00:00", "01T12:00:00");
  served("01T18:00:00", "02T00:00:35");
  // The region was running during the second take-over.
  for (const char* text : {"2023-11-01T12:00:17Z", "2023-11-01T20:00:00Z"}) {
    const WallTime time = time_of(text).value();
    put_row(backend, cluster::service_levels::spans, cluster::service_levels::take_over_key(time),
            cluster::service_levels::take_over_value(time));
  }
  auto sla = report();
  EXPECT_DOUBLE_EQ(sla.at("down_seconds").as_double(), 17);
  ASSERT_EQ(sla.at("taken_over").as_array().size(), 1U);
  EXPECT_DOUBLE_EQ(sla.at("taken_over").at(0).at("seconds").as_double(), 6 * 3600 - 17);
  EXPECT_DOUBLE_EQ(sla.at("availability_percent").as_double(), 99.9737) << "of 18 hours";
}

TEST_F(SlaRouteTest, TheFiguresAreStaleWhileNothingIsMeasured) {
  served("01T00:00:00", "14T22:00:00");  // The fixture's clock shows 22:13:20 on the 14th.
  EXPECT_EQ(report().at("measured"), true);
  EXPECT_EQ(report().at("stale"), true);
  served("14T22:00:00", "14T22:12:50");
  EXPECT_EQ(report().at("stale"), false);
}

TEST_F(SlaRouteTest, AMonthThatWasNotMeasuredHasAReasonAndNoFigures) {
  served("01T00:00:00", "02T00:00:00");
  EXPECT_EQ(report("?month=2023-10").at("reason"), "no_data");
  EXPECT_FALSE(report("?month=2023-10").contains("availability_percent"));
  record::TimeState state;
  state.uncertain.push_back({sys::millis_of(clock.wall()), 0, 0});
  record::Record row;
  row.version = 1;
  row.value = Bytes{record::to_json(state)};
  backend.state->put_record(record::system_collection::time, record::time_state_key, row);
  EXPECT_EQ(report().at("measured"), false);
  EXPECT_EQ(report().at("reason"), "clocks_wrong");
}

TEST_F(SlaRouteTest, AnInvalidMonthIsRejected) {
  for (const std::string month : {"", "2023", "2023-13", "2023-11-01", "2261-12", "9999-01"})
    EXPECT_EQ(ask(http::Method::get, "/v1/sla?month=" + month).status, 400) << month;
}

}  // namespace
}  // namespace mainstay::api
