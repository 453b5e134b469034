#include "tests/unit/tool/three_voters.hpp"

namespace mainstay::tool {
namespace {

using CanStopTest = ThreeVotersTest;

TEST_F(CanStopTest, NamesTheVoterThatIsMissing) {
  EXPECT_THAT(ok({"can-stop", "2"}), testing::HasSubstr("node 2 can be stopped"));
  set_taking_part(3, false);
  const Ran refused = tool({"can-stop", "2", "--accept-gap"});
  EXPECT_EQ(refused.code, 5);
  EXPECT_THAT(refused.out, testing::HasSubstr("not ready: node 3"));
  EXPECT_EQ(tool({"can-stop", "3"}).code, 0);
  EXPECT_EQ(tool({"can-stop", "9"}).code, 3);
  const auto nodes = boost::json::parse(tool({"status", "--json"}).out).at("nodes");
  EXPECT_FALSE(nodes.at(1).at("can_stop").as_bool());
  EXPECT_TRUE(nodes.at(2).at("can_stop").as_bool());
}

TEST_F(CanStopTest, AVoterWithAFullDiskDoesNotCount) {
  view(3).disk_low = view(1).members[0].space_needed = view(1).members[1].space_needed = true;
  const Ran refused = tool({"can-stop", "2"});
  EXPECT_EQ(refused.code, 5);
  EXPECT_THAT(refused.out, testing::HasSubstr("free disk space"));
  EXPECT_EQ(tool({"can-stop", "3"}).code, 0);
  view(2).disk_low = true;
  view(1).members[1].space_needed = false;
  EXPECT_EQ(tool({"can-stop", "2"}).code, 0) << "the operator may be about to enlarge its disk";
  view(1).space_needed = true;
  EXPECT_EQ(tool({"can-stop"}).code, 5) << "the node itself answers";
}

TEST_F(CanStopTest, WaitsAtOneEndpointUntilTheOthersTakePart) {
  set_taking_part(3, false);
  EXPECT_EQ(tool({"can-stop"}).code, 5);
  EXPECT_EQ(tool_while({"can-stop", "--wait", "1m"}, [this] { set_taking_part(3, true); }).code, 0);
  EXPECT_EQ(
      tool({"can-stop", "--endpoint", node_.address(), "--endpoint", voter(2).address()}).code, 2);
}

TEST_F(CanStopTest, AVoterThatHasLostItsDataDoesNotCount) {
  EXPECT_EQ(tool({"can-stop", "2"}).code, 0);
  view(3).incarnation = Incarnation{99};
  EXPECT_EQ(tool({"can-stop", "2"}).code, 5);
}

TEST_F(CanStopTest, AGapIsAcceptedOnlyWhenWaitingCannotHelp) {
  view(1).members.resize(1);
  view(1).voters = view(1).voters_taking_part = 1;
  const Ran alone = tool({"can-stop", "--wait", "1h"});
  EXPECT_EQ(alone.code, 5);
  EXPECT_THAT(alone.out, testing::HasSubstr("--accept-gap"));
  EXPECT_EQ(tool({"can-stop", "--accept-gap"}).code, 0);
  view(1).voters = 0;
  view(1).leader = {};
  EXPECT_EQ(tool({"can-stop", "--accept-gap", "--wait", "5s"}).code, 5) << "it may be an election";
  EXPECT_EQ(tool({"can-stop", "--accept-gap", "--wait", "1m"}).code, 0);
}

}  // namespace
}  // namespace mainstay::tool
