#include <gmock/gmock.h>

#include "runtime/operations/doctor/findings.hpp"
#include "tests/unit/operations/doctor/survey_fixture.hpp"

namespace mainstay::doctor {
namespace {

class RestartAdviceTest : public SurveyFixture {
 protected:
  static std::string advice_for(const Evidence& seen) {
    std::string text;
    for (const Finding& finding : find_problems(seen, catalogue()))
      text += std::string{finding.condition->name} + ": " + finding.mend + "\n";
    return text;
  }

  std::string advice_without_node_3(bool is_demo) {
    reports[NodeId{3}].linked = false;
    for (const std::uint64_t id : {1U, 2U})
      change_report(reports, id, [is_demo](cluster::NodeReport& own) {
        own.view.members[2].connected = false;
        for (MemberView& member : own.view.members)
          if (is_demo) member.peer_address = "127.0.0.1:750" + std::to_string(member.id.value);
      });
    return advice_for(evidence());
  }
};

TEST_F(RestartAdviceTest, SystemdStartsAnInstalledNode) {
  const std::string advice = advice_without_node_3(false);
  EXPECT_THAT(advice, testing::HasSubstr("unreachable-node: ssh 10.0.0.3 systemctl start"));
  EXPECT_THAT(advice, testing::Not(testing::HasSubstr("demo")));
}

TEST_F(RestartAdviceTest, AnIsolatedNodeSuspectsItself) {
  Evidence seen = evidence();
  seen.nodes[0].view.reset();
  seen.nodes[1].view.reset();
  const std::string advice = advice_for(seen);
  EXPECT_THAT(advice, testing::HasSubstr("no-quorum: node 3 may be the one that is cut off"));
  EXPECT_THAT(advice, testing::Not(testing::HasSubstr("restart")));
}

TEST_F(RestartAdviceTest, TheDemoRestartsItsOwnNode) {
  const std::string advice = advice_without_node_3(true);
  EXPECT_THAT(advice, testing::HasSubstr("unreachable-node: mainstay demo restart"));
  EXPECT_THAT(advice, testing::HasSubstr("one-failure-from-no-quorum: mainstay demo restart"));
  EXPECT_THAT(advice, testing::Not(testing::HasSubstr("systemctl")));
}

TEST_F(RestartAdviceTest, ASilentLoopbackAddressMayBelongToEither) {
  Evidence seen;
  seen.nodes.emplace_back().address = "127.0.0.1:7400";
  EXPECT_THAT(advice_for(seen), testing::ContainsRegex("systemctl start.*mainstay demo restart"));
  seen.nodes[0].address = "10.0.0.1:7400";
  EXPECT_THAT(advice_for(seen), testing::Not(testing::HasSubstr("demo")));
}

}  // namespace
}  // namespace mainstay::doctor
