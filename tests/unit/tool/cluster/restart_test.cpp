#include "tests/unit/tool/three_voters.hpp"

namespace mainstay::tool {
namespace {

class RollingRestartTest : public ThreeVotersTest {
 protected:
  // Runs a rolling restart whose --command only appends the node's ID to a file. That fake node
  // then simulates a restart while the tool pauses.
  Ran restart(const std::vector<std::string>& more = {}, bool nodes_restart = true) {
    std::vector<std::string> arguments{"restart", "--rolling", "--wait",
                                       "3s",      "--command", "printf {node} >> " + path("order")};
    arguments.insert(arguments.end(), more.begin(), more.end());
    return tool_while(arguments, [this, nodes_restart] {
      if (nodes_restart && !order().empty()) ++view(order().back() - '0').boot.value;
    });
  }
  std::string order() const { return read_file(path("order")); }
};

TEST_F(RollingRestartTest, RestartsTheLeaderLast) {
  const Ran ran = restart();
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(order(), "231");
}

TEST_F(RollingRestartTest, StopsAtANodeThatDoesNotComeBack) {
  set_taking_part(3, false);
  const Ran ran = restart();
  EXPECT_EQ(ran.code, 5);
  EXPECT_EQ(order(), "3");
  EXPECT_THAT(ran.err, testing::HasSubstr("Remaining nodes: 3 2 1"));
}

TEST_F(RollingRestartTest, RestartsNoNodeThatTheQuorumNeeds) {
  set_taking_part(3, false);
  EXPECT_EQ(restart({"2", "--accept-gap"}).code, 5);
  EXPECT_EQ(order(), "");
}

TEST_F(RollingRestartTest, ANodeThatIsStillReadyHasNotRestarted) {
  const Ran ran = restart({}, false);
  EXPECT_EQ(ran.code, 5);
  EXPECT_EQ(order(), "2");
  EXPECT_THAT(ran.err, testing::HasSubstr("newly started process"));
}

TEST_F(RollingRestartTest, StopsWhenTheCommandFails) {
  const Ran ran = tool({"restart", "--rolling", "--command", "exit {node}"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_THAT(ran.err, testing::HasSubstr("node 2 failed with exit code 2"));
}

TEST_F(RollingRestartTest, RefusesWhatItCannotDoSafely) {
  EXPECT_EQ(tool({"restart", "--rolling", "--command", "true"}).code, 2);
  const std::vector<std::string> plan{"restart", "--rolling", "--command", "echo {host}",
                                      "--dry-run"};
  EXPECT_THAT(ok(plan), testing::HasSubstr("2 3 1:\n  echo host-2\n  echo host-3\n"));
  view(1).members[1].peer_address = "two words:7401";
  EXPECT_EQ(tool(plan).code, 2);
}

TEST_F(RollingRestartTest, OneNodeNeedsConsent) {
  view(1).members.resize(1);
  EXPECT_THAT(restart().err, testing::HasSubstr("--accept-gap"));
  EXPECT_EQ(order(), "");
  EXPECT_EQ(restart({"--accept-gap"}).code, 0);
  EXPECT_EQ(order(), "1");
}

}  // namespace
}  // namespace mainstay::tool
