#include "runtime/operations/doctor/survey.hpp"

#include "tests/unit/operations/doctor/survey_fixture.hpp"

namespace mainstay::doctor {
namespace {

using SurveyTest = SurveyFixture;
using cluster::NodeState;

TEST_F(SurveyTest, ASilentNodeBecomesUnknownAndKeepsItsLastReport) {
  now += cluster::report_age_max;
  EXPECT_EQ(survey().nodes[2].state(), NodeState::ready);
  now += Millis{1};
  const SurveyedNode node = survey().nodes[2];
  EXPECT_EQ(node.state(), NodeState::unknown);
  EXPECT_EQ(node.unknown, UnknownReason::silent);
  EXPECT_EQ(node.age, Millis{3001});
  EXPECT_NE(node.report, nullptr);
  EXPECT_FALSE(evidence().nodes[2].view);
  EXPECT_EQ(survey().nodes[1].state(), NodeState::ready) << "the observer reads its own state";
}

TEST_F(SurveyTest, ANodeWithoutALinkIsUnknownAtOnce) {
  reports[NodeId{3}].linked = false;
  EXPECT_EQ(survey().nodes[2].unknown, UnknownReason::no_link);
  reports.erase(NodeId{3});
  EXPECT_EQ(survey().nodes[2].unknown, UnknownReason::no_link);
}

TEST_F(SurveyTest, LagComesFromOneReport) {
  const auto lag = [this] { return survey().lag_of(survey().nodes[2]); };
  change_report(reports, 1, [](cluster::NodeReport& leader) { leader.view.commit = 1500; });
  change_report(reports, 3, [](cluster::NodeReport& own) { own.view.behind_leader = 7; });
  EXPECT_EQ(lag(), 7U);
  change_report(reports, 3, [](cluster::NodeReport& own) { own.checks[0].ok = false; });
  EXPECT_EQ(lag(), 500U) << "without contact, only the leader knows";
  reports[NodeId{1}].linked = false;
  EXPECT_EQ(lag(), std::nullopt);
}

TEST_F(SurveyTest, OnlyTheLeadersReportShowsThatAnotherNodeIsSafeToStop) {
  EXPECT_TRUE(survey().can_stop(survey().nodes[2]).ok());
  reports[NodeId{1}].linked = reports[NodeId{3}].linked = false;
  EXPECT_FALSE(survey().can_stop(survey().nodes[2]).ok());
}

TEST_F(SurveyTest, ALeaderOfAnEarlierTermDoesNotCount) {
  ASSERT_NE(survey().leader(), nullptr);
  change_report(reports, 3, [](cluster::NodeReport& own) { ++own.view.term; });
  EXPECT_EQ(survey().leader(), nullptr);
}

}  // namespace
}  // namespace mainstay::doctor
