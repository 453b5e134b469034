#include "runtime/operations/doctor/diagnosis.hpp"

#include "tests/unit/operations/doctor/survey_fixture.hpp"

namespace mainstay::doctor {
namespace {

using ::testing::ElementsAre;

class DiagnosisTest : public SurveyFixture {
 protected:
  Diagnosis diagnosis() const { return diagnose(survey(), evidence()); }
  std::string at(const char* pointer) const {
    const json::Value document = to_json(diagnosis());
    const json::Value* value = json::find(document, pointer);
    return value == nullptr ? "absent" : json::to_text(*value);
  }
  static std::vector<std::string> codes_of(const std::vector<Problem>& problems) {
    std::vector<std::string> codes;
    codes.reserve(problems.size());
    for (const Problem& problem : problems) codes.push_back(problem.code);
    return codes;
  }
};

TEST_F(DiagnosisTest, HealthyNeedsTwoReportsOfEveryNode) {
  EXPECT_EQ(diagnosis().verdict(), Verdict::healthy);
  EXPECT_EQ(at("/fault_tolerance/failures_tolerated"), "1");
  reports[NodeId{3}].earlier = nullptr;
  EXPECT_EQ(diagnosis().verdict(), Verdict::unknown);
  EXPECT_EQ(at("/unchecked/0/reason"), R"("no_metrics")");
}

TEST_F(DiagnosisTest, PausedWorkIsNeitherHealthyNorAWarning) {
  const auto verdict_with = [](Diagnosis found, const char* code) {
    Problem& note = found.problems.emplace_back();
    note.code = code;
    note.severity = Severity::note;
    return found.verdict();
  };
  EXPECT_EQ(verdict_with(diagnosis(), "doubtful-documents"), Verdict::healthy);
  EXPECT_EQ(verdict_with(diagnosis(), "adapter-paused"), Verdict::paused);
  EXPECT_EQ(verdict_with(diagnosis(), "service-paused"), Verdict::paused);
  cut_off(3);
  EXPECT_EQ(verdict_with(diagnosis(), "adapter-paused"), Verdict::warning);
}

TEST_F(DiagnosisTest, ALostNodeUsesUpTheFaultTolerance) {
  reports[NodeId{3}].linked = false;
  EXPECT_EQ(at("/fault_tolerance/failures_tolerated"), "0") << "before the leader reports it";
  cut_off(3);
  EXPECT_THAT(codes_of(diagnosis().problems),
              ElementsAre("one-failure-from-no-quorum", "unreachable-node"));
  EXPECT_EQ(at("/findings/0/params"), R"({"up":2,"voters":3,"quorum":2,"down":[3]})");
  EXPECT_EQ(at("/unchecked/0/node"), "3");
  EXPECT_EQ(diagnosis().verdict(), Verdict::warning);
}

TEST_F(DiagnosisTest, ADrainedVoterCountsTowardTheQuorumWhileItKeepsUp) {
  drain(3);
  EXPECT_EQ(
      at("/fault_tolerance"),
      R"({"voters":3,"quorum":2,"voters_ready":2,"voters_draining":1,"failures_tolerated":1})");
  EXPECT_EQ(at("/summary"), R"("The cluster is serving, but needs attention: 1 warning.")");
  change_report(reports, 3, [](cluster::NodeReport& own) { own.checks[0].ok = false; });
  EXPECT_EQ(at("/fault_tolerance/failures_tolerated"), "0");
  reports[NodeId{1}].earlier = reports[NodeId{1}].latest;
  EXPECT_THAT(codes_of(diagnosis().problems),
              ElementsAre("one-failure-from-no-quorum", "forgotten-drain"));
}

TEST_F(DiagnosisTest, ADrainedVoterDoesNotCountOnItsOwnWord) {
  drain(3);
  change_report(reports, 1,
                [](cluster::NodeReport& leader) { leader.view.members[2].connected = false; });
  EXPECT_EQ(at("/fault_tolerance/failures_tolerated"), "0");
}

TEST_F(DiagnosisTest, DrainsThatLeaveNoReadyNodeAreCritical) {
  drain(2);
  drain(3);
  EXPECT_EQ(at("/serving") + at("/verdict"), R"(true"warning")");
  drain(1);
  EXPECT_EQ(at("/serving") + at("/verdict"), R"(false"critical")");
  EXPECT_EQ(at("/findings/0/code"), R"("no-ready-node")");
  EXPECT_EQ(at("/findings/0/fix"), R"("mainstay drain 1 --end")");
  cut_off(3);
  EXPECT_EQ(at("/findings/0/code"), R"("no-ready-node")");
}

TEST_F(DiagnosisTest, AnIsolatedNodeSeesNoQuorum) {
  cut_off(3);
  reports[NodeId{1}].linked = false;
  EXPECT_EQ(at("/findings/0/code"), R"("no-quorum")");
  EXPECT_EQ(at("/fault_tolerance/failures_tolerated"), "null");
  EXPECT_EQ(diagnosis().verdict(), Verdict::critical);
}

TEST_F(DiagnosisTest, DifferentReleasesAreListed) {
  change_report(reports, 3, [](cluster::NodeReport& own) { own.view.release = "0.9.0"; });
  EXPECT_THAT(codes_of(diagnosis().problems), ElementsAre("version-mix"));
  EXPECT_EQ(at("/findings/0/params/releases"), R"(["0.10.0","0.9.0"])");
}

TEST_F(DiagnosisTest, FindingsSurviveTheirJson) {
  change_report(reports, 3, [](cluster::NodeReport& own) { own.view.disk_low = true; });
  const auto problems = problems_in(to_json(diagnosis())).value();
  ASSERT_THAT(codes_of(problems), ElementsAre("disk-low"));
  EXPECT_EQ(problems[0].severity, Severity::critical);
  EXPECT_EQ(problems[0].fix, diagnosis().problems[0].fix);
  EXPECT_EQ(problems[0].runbook, "docs/troubleshooting.md#the-disk-is-full");
  EXPECT_FALSE(problems_in(json::Value::object())) << "no list is not an empty list";
}

TEST_F(DiagnosisTest, ACallerTakesFromTheNodeWhatItCouldNotSeeItself) {
  const auto problem = [](const char* code, Severity severity, std::uint64_t node) {
    Problem made;
    made.code = code;
    made.severity = severity;
    made.subject = std::to_string(node);
    made.params = to_json(Params{{"node", node}});
    return made;
  };
  Evidence seen = evidence();
  seen.nodes[2].view.reset();
  const Problem unreachable = problem("unreachable-node", Severity::warning, 3);
  const auto merged = merge_problems({unreachable}, seen,
                                     {problem("of-a-later-release", Severity::warning, 0),
                                      problem("dead-letters", Severity::warning, 0),
                                      problem("forgotten-drain", Severity::warning, 1),
                                      problem("disk-low", Severity::critical, 3), unreachable},
                                     catalogue());
  EXPECT_THAT(codes_of(merged),
              ElementsAre("disk-low", "unreachable-node", "dead-letters", "of-a-later-release"));
}

}  // namespace
}  // namespace mainstay::doctor
