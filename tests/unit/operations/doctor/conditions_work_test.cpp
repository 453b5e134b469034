#include <gmock/gmock.h>

#include "runtime/operations/doctor/alert_status.hpp"
#include "runtime/operations/doctor/collect.hpp"
#include "runtime/operations/doctor/findings.hpp"
#include "runtime/operations/doctor/survey.hpp"
#include "tests/unit/operations/doctor/three_nodes.hpp"

namespace mainstay::doctor {
namespace {

using ::testing::ElementsAre;
using ::testing::MatchesRegex;

// Returns the doctor's findings for one item of an API list, an hour after a node first recorded
// the item as stopped.
std::vector<std::string> findings_for_row(const std::string& type, const std::string& fields,
                                          const std::string& region = "{}") {
  Evidence evidence;
  collect_stored_state(
      [&](const std::string& target) {
        if (target.starts_with("/v1/" + type + "s?"))
          return json::parse("{\"" + type + "s\":[{\"" + type + "\":\"x\"," + fields + "}]}");
        return json::parse(target.starts_with("/v1/region") ? region : "{}");
      },
      evidence);
  AlertStatus status;
  status.stopped_since_ms[type + " x"] = 1;
  evidence.nodes.emplace_back().alerts = encode(status);
  evidence.now = WallTime{Millis{3'600'001}};
  std::vector<std::string> lines;
  for (const Finding& finding : find_problems(evidence, catalogue()))
    if (finding.subject == type + " x")
      lines.push_back(std::string{finding.condition->name} + ": " + finding.mend);
  return lines;
}

TEST(WorkConditions, EachCauseHasItsAdvice) {
  EXPECT_THAT(findings_for_row("service", R"("state":"paused","paused":true,"candidates":[{}])"),
              ElementsAre(MatchesRegex("work-stopped.*service resume x"),
                          MatchesRegex("service-paused.*")));
  EXPECT_THAT(
      findings_for_row("adapter", R"("cause":"paused","paused":true,"paused_by":"restore")"),
      ElementsAre(MatchesRegex("work-stopped.*shut down.*restore resume"),
                  MatchesRegex("adapter-paused.*")));
  EXPECT_THAT(findings_for_row("adapter", R"("cause":"not_defined","node":1,"epoch":1)"),
              ElementsAre(MatchesRegex("work-stopped.*flow forget x"),
                          MatchesRegex("definition-removed.*")));
  EXPECT_THAT(findings_for_row("service", R"("state":"not defined","node":1,"epoch":1)"),
              ElementsAre(MatchesRegex("work-stopped.*actor delete x.*service forget x"),
                          MatchesRegex("definition-removed.*")));
  EXPECT_THAT(findings_for_row("service", R"("state":"not defined","mistakes":[{}])"),
              ElementsAre(MatchesRegex("work-stopped.*service list")));
}

TEST(WorkConditions, RunningForgottenAndStandbyWorkIsNotStopped) {
  EXPECT_THAT(findings_for_row("service", R"("state":"running","candidates":[{}])"), ElementsAre());
  EXPECT_THAT(findings_for_row("adapter", R"("cause":"not_defined","epoch":2)"), ElementsAre());
  EXPECT_THAT(
      findings_for_row("service", R"("state":"standby","candidates":[{}])", R"({"paired":true})"),
      ElementsAre());
}

TEST(WorkConditions, AVerificationThatNeedsAPersonWarnsAtOnce) {
  EXPECT_THAT(findings_for_row("adapter",
                               R"("doubt":{"since":"1970-01-01T01:00:00Z","needs_operator":true})"),
              ElementsAre(MatchesRegex("verification-waits.*end-verification x")));
}

TEST(WorkConditions, ANodeIsBlamedOnlyIfALiveNodePasses) {
  using State = placement::Access::State;
  const auto findings = [](State first, State second, std::uint64_t second_node) {
    const cluster::NodeReport own = healthy_report(1);
    const Survey survey = survey_of(own.view, own.checks, healthy_reports({}), {});
    Evidence evidence = evidence_of(survey, WallTime{Millis{60'000}});
    evidence.access = {{"service",
                        "backup",
                        {{1, {first, {}, "no share"}}, {second_node, {second, {}, "no share"}}}}};
    std::vector<std::string> texts;
    for (const Finding& finding : find_problems(evidence, catalogue()))
      if (finding.condition->name == "node-cannot-run") texts.push_back(finding.evidence);
    return texts;
  };
  EXPECT_THAT(findings(State::failed, State::passed, 2),
              ElementsAre("node 1 cannot run service backup: no share"));
  EXPECT_THAT(findings(State::failed, State::passed, 9), ElementsAre()) << "a removed node";
  EXPECT_THAT(findings(State::failed, State::failed, 2), ElementsAre());
  EXPECT_THAT(findings(State::failed, State::untested, 2), ElementsAre());
  EXPECT_THAT(findings(State::passed, State::untested, 2), ElementsAre());
}

TEST(WorkConditions, ARegionThatCannotRunAnAdapterGetsTheSameFinding) {
  const std::string region = R"({"paired":true,"problems":[{"code":"node-cannot-run",
      "mend":"mount it","params":{"type":"adapter","name":"x"}}]})";
  EXPECT_THAT(findings_for_row("adapter", R"("state":"standby")", region),
              ElementsAre("node-cannot-run: mount it"));
}

TEST(WorkConditions, AFirstBackupIsMissingWhileItIsRetried) {
  Evidence evidence;
  evidence.nodes.emplace_back();
  BackupSeen& backup = evidence.backups.emplace_back();
  backup.state = "running";
  backup.running = "full";
  const auto is_missing = [&evidence] {
    for (const Finding& finding : find_problems(evidence, catalogue()))
      if (std::string{finding.condition->name} == "backup-missing") return true;
    return false;
  };
  EXPECT_FALSE(is_missing());
  backup.problem = "no space left";
  EXPECT_TRUE(is_missing());
}

}  // namespace
}  // namespace mainstay::doctor
