// Tests the `sla` command, which computes a month's availability from the periods of service that
// all nodes have recorded.
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/service_levels.hpp"
#include "runtime/record/time_state.hpp"
#include "tests/unit/api/hub_rows.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

namespace levels = cluster::service_levels;
using testing::HasSubstr;

class SlaTest : public ToolTest {
 protected:
  SlaTest() { node_.backend.declare(levels::spans); }

  // Parses a time such as "12-01T00:00:30" in the year 2025.
  static WallTime at(const std::string& time) {
    return mainstay::time_of("2025-" + time + ".000Z").value();
  }
  void served(std::uint64_t node, const std::string& from, const std::string& until) {
    const levels::Span span{at(from), at(until)};
    api::put_row(node_.backend, levels::spans, key_of(span, NodeId{node}), to_value(span));
  }
  // Sets the period with unreliable timestamps. Without `until`, the period has not ended.
  void uncertain(WallTime from, std::optional<WallTime> until) {
    record::TimeState state;
    state.uncertain.push_back({sys::millis_of(from), until ? sys::millis_of(*until) : 0, 0});
    record::Record row;
    row.version = 1;
    row.value = Bytes{record::to_json(state)};
    node_.backend.state->put_record(record::system_collection::time, record::time_state_key, row);
  }
};

TEST_F(SlaTest, OnlyWhenNoNodeWasServedTheClusterWasDown) {
  served(1, "11-30T12:00:00", "11-30T23:59:50");
  served(1, "12-01T00:00:30", "12-01T12:00:00");
  served(2, "12-01T00:00:20", "12-01T06:00:00");
  served(2, "12-01T12:00:10", "12-02T00:00:35");
  EXPECT_EQ(ok({"sla", "--month", "2025-12"}),
            "availability  99.9652 %\n"
            "measured      2025-12-01T00:00:00Z to 2025-12-02T00:00:00Z\n"
            "down          30.0 s\n"
            "outage        2025-12-01T00:00:00Z, 20.0 s\n"
            "outage        2025-12-01T12:00:00Z, 10.0 s\n");
  EXPECT_THAT(ok({"sla", "--month", "2025-12", "--json"}),
              HasSubstr(R"("outages":[{"from":"2025-12-01T00:00:00Z","seconds":20.0},)"));
  EXPECT_THAT(ok({"sla", "--month", "2025-12", "--budget"}),
              HasSubstr("error budget  237.8 s of 267.8 s left (target 99.99 %)\n"));
}

TEST_F(SlaTest, TheBudgetIsStaleUnlessTheMonthWasMeasuredToItsEnd) {
  served(1, "11-30T12:00:00", "12-02T00:00:35");
  EXPECT_THAT(ok({"sla", "--month", "2025-12", "--budget"}),
              HasSubstr("stale         nothing was measured after 2025-12-02T00:00:00Z."));
  EXPECT_THAT(ok({"sla", "--month", "2025-11", "--budget"}), testing::Not(HasSubstr("stale")));
}

TEST_F(SlaTest, AnOutageOverTheEndOfAMonthCountsInBoth) {
  served(1, "11-30T12:00:00", "11-30T23:59:50");
  served(1, "12-01T00:00:20", "12-01T12:00:00");
  EXPECT_THAT(ok({"sla", "--month", "2025-11"}), HasSubstr("down          10.0 s"));
  EXPECT_THAT(ok({"sla", "--month", "2025-12"}), HasSubstr("down          20.0 s"));
}

TEST_F(SlaTest, AMonthWithoutNotesOrThatIsNoneIsRefused) {
  served(1, "11-30T12:00:00", "11-30T23:59:50");
  EXPECT_THAT(tool({"sla"}).err,
              HasSubstr("To collect this data, run a service of the kind 'service-levels'"));
  for (const char* month : {"December", "2025-13", "2025-12-01", "2025"})
    EXPECT_THAT(tool({"sla", "--month", month}).err, HasSubstr("a month such as 2026-12")) << month;
}

TEST_F(SlaTest, OnlyAnOutageInAPeriodWithUnreliableTimestampsIsUncertain) {
  served(1, "12-01T00:00:00", "12-01T06:00:00");
  served(1, "12-01T06:00:20", "12-01T12:00:00");
  served(1, "12-01T12:00:10", "12-02T00:00:35");
  uncertain(at("12-01T06:00:20"), at("12-01T12:00:05"));
  EXPECT_THAT(ok({"sla", "--month", "2025-12"}),
              HasSubstr("2025-12-01T06:00:00Z, 20.0 s\n"
                        "outage        2025-12-01T12:00:00Z, 10.0 s (uncertain: the clocks were "
                        "wrong)\n"));
  EXPECT_THAT(ok({"sla", "--month", "2025-12", "--json"}),
              testing::AllOf(HasSubstr(R"("seconds":20.0})"),
                             HasSubstr(R"("seconds":10.0,"uncertain":true})")));
}

TEST_F(SlaTest, AMonthIsRefusedWhileItsUnreliablePeriodLastsOrEndsInTheFuture) {
  served(1, "11-30T12:00:00", "12-02T00:00:00");
  const WallTime tomorrow = sys::system_clock().wall() + std::chrono::hours{24};
  for (const auto& until : {std::optional<WallTime>{}, std::optional<WallTime>{tomorrow}}) {
    uncertain(at("12-01T12:00:00"), until);
    const Ran ran = tool({"sla", "--month", "2025-12"});
    EXPECT_EQ(ran.code, exit_code_of(Errc::conflict));
    EXPECT_THAT(ran.err, HasSubstr("while the cluster's clocks are wrong"));
    EXPECT_EQ(ran.out, "");
    EXPECT_THAT(ok({"sla", "--month", "2025-11"}), HasSubstr("down          0.0 s"));
  }
}

TEST(SlaWithoutServicesTest, ANodeThatHasNoNotesIsToldLikewise) {
  const FakeNode node;
  const Ran ran = run_tool({"sla"}, {{"MAINSTAY_ENDPOINTS", node.address()}});
  EXPECT_EQ(ran.code, exit_code_of(Errc::not_found));
  EXPECT_THAT(ran.err,
              HasSubstr("To collect this data, run a service of the kind 'service-levels'"));
}

}  // namespace
}  // namespace mainstay::tool
