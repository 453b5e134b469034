#include "runtime/operations/doctor/zones.hpp"

#include "tests/unit/operations/doctor/survey_fixture.hpp"

namespace mainstay::doctor {
namespace {

using testing::HasSubstr;

class ZoneIsolationTest : public SurveyFixture {
 protected:
  ZoneIsolationTest() { label_reports(reports, {"east", "west", "third"}); }

  std::string refusal_for(const char* zone) const {
    const auto checked = check_isolation(evidence(), zone);
    return checked ? "" : checked.error().message;
  }
};

TEST_F(ZoneIsolationTest, AHealthyClusterCanLoseEachZone) {
  for (const char* zone : {"east", "west", "third"}) EXPECT_EQ(refusal_for(zone), "");
  EXPECT_THAT(refusal_for("East"), HasSubstr("The zones are: east, third, west"));
}

TEST_F(ZoneIsolationTest, TheLayoutMustSurviveTheLoss) {
  label_reports(reports, {"east", "east", "west"});
  EXPECT_THAT(refusal_for("east"), HasSubstr("holds 2 of the 3 voters"));
  EXPECT_EQ(refusal_for("west"), "");
  label_reports(reports, {"east", "west", ""});
  EXPECT_THAT(refusal_for("east"), HasSubstr("node 3 has no zone"));
}

TEST_F(ZoneIsolationTest, TheOtherZonesMustBeHealthy) {
  const cluster::NodeReports healthy = reports;
  const std::function<void(cluster::NodeReport&)> faults[] = {
      [](cluster::NodeReport& own) { own.checks[0].ok = false; },
      [](cluster::NodeReport& own) { own.view.disk_low = true; }};
  for (const auto& fault : faults) {
    reports = healthy;
    change_report(reports, 3, fault);
    EXPECT_THAT(refusal_for("east"), HasSubstr("do not have 2 voters"));
  }
  reports = healthy;
  cut_off(3);
  EXPECT_THAT(refusal_for("east"), HasSubstr("do not have 2 voters"));
  EXPECT_THAT(refusal_for("third"), HasSubstr("node 3 of that zone does not respond"));
}

TEST_F(ZoneIsolationTest, TheOtherZonesMustReachEachOther) {
  change_report(reports, 2,
                [](cluster::NodeReport& own) { own.view.members[2].connected = false; });
  change_report(reports, 3,
                [](cluster::NodeReport& own) { own.view.members[1].connected = false; });
  EXPECT_THAT(refusal_for("east"), HasSubstr("reach each other"));
  EXPECT_EQ(refusal_for("third"), "");
}

TEST_F(ZoneIsolationTest, ADrainedVoterKeepsTheQuorumButPreventsADrill) {
  drain(3);
  const ZoneReport report = zones_of(evidence());
  for (const ZoneSeen& seen : report.zones) EXPECT_TRUE(seen.survives_loss_now) << seen.zone.name;
  EXPECT_THAT(refusal_for("east"), HasSubstr("do not have 2 voters"));
}

TEST_F(ZoneIsolationTest, OnlyOneDrillRunsAtATime) {
  change_report(reports, 3, [](cluster::NodeReport& own) { own.view.isolated_ms = 900; });
  EXPECT_THAT(refusal_for("east"), HasSubstr("already isolating zone third"));
}

}  // namespace
}  // namespace mainstay::doctor
