// Tests the command `drill zone` against fake nodes. tests/system/zones runs it against real nodes.
#include <csignal>

#include "tests/unit/operations/doctor/three_nodes.hpp"
#include "tests/unit/tool/three_voters.hpp"

namespace mainstay::tool {
namespace {

using testing::HasSubstr;

// The fake nodes do not replicate, so the drill has to use node 1 alone.
class ZoneDrillTest : public ThreeVotersTest {
 protected:
  ZoneDrillTest() {
    const std::vector<std::string> zones{"east", "west", "third"};
    node_.backend.reports = mainstay::doctor::healthy_reports(node_.clock.monotonic());
    mainstay::doctor::label_reports(node_.backend.reports, zones);
    for (std::uint64_t id = 1; id <= 3; ++id) {
      mainstay::doctor::label_view(view(id), zones);
      view(id).term = 3;
    }
  }

  Ran drill(const std::function<void()>& meanwhile) {
    return tool_while({"drill", "zone", "third", "--seconds", "5", "--json"}, meanwhile);
  }
  void disconnect_third() { view(1).members[2].connected = false; }
  std::string stored() { return ok({"list", "drill-probes", "--json"}); }
};

TEST_F(ZoneDrillTest, ItPassesAndDeletesItsRecords) {
  const Ran ran = drill([this] { disconnect_third(); });
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_THAT(ran.out, HasSubstr(R"("failed_writes":0,"lost_writes":0)"));
  EXPECT_THAT(node_.backend.isolations, testing::ElementsAre(testing::Pair("third", 5U)));
  EXPECT_THAT(stored(), testing::Not(HasSubstr("zone-")));
}

TEST_F(ZoneDrillTest, AnIsolationThatLastsForOneWriteIsSeen) {
  int pauses = 0;
  const Ran ran = drill([&] { view(1).members[2].connected = ++pauses != 1; });
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_THAT(ran.out, HasSubstr(R"("leader_during":1)"));
}

TEST_F(ZoneDrillTest, AnIsolationThatNeverHappensFailsTheDrill) {
  const Ran ran = drill([] {});
  EXPECT_EQ(ran.code, 1);
  EXPECT_THAT(ran.out, HasSubstr("the drill proves nothing"));
}

TEST_F(ZoneDrillTest, ALostWriteFailsTheDrill) {
  bool is_lost = false;
  const Ran ran = drill([&] {
    disconnect_third();
    if (std::exchange(is_lost, true)) return;
    const std::string all = stored();
    const std::size_t key = all.find("zone-");
    ok({"delete", "drill-probes", all.substr(key, all.find('"', key) - key)});
  });
  EXPECT_EQ(ran.code, 1);
  EXPECT_THAT(ran.out, HasSubstr(R"("lost_writes":1)"));
}

TEST_F(ZoneDrillTest, AStoppedDrillNamesANodeThatStaysIsolated) {
  const auto before = std::signal(SIGTERM, [](int) {});
  bool is_stopped = false;
  const Ran ran = drill([&] {
    if (std::exchange(is_stopped, true)) return;
    view(3).zone = "elsewhere";  // The node then rejects the request.
    std::raise(SIGTERM);
  });
  std::signal(SIGTERM, before);
  EXPECT_NE(ran.code, 0);
  EXPECT_THAT(ran.err, HasSubstr("node 3 may stay isolated"));
  EXPECT_THAT(ran.err, HasSubstr("this node is not in zone third"));
  EXPECT_THAT(stored(), testing::Not(HasSubstr("zone-")));
}

TEST_F(ZoneDrillTest, APlanAndAnUnsafeDrillChangeNothing) {
  EXPECT_THAT(ok({"drill", "zone", "third", "--plan"}), HasSubstr("would isolate zone third"));
  node_.backend.reports[NodeId{2}].linked = false;
  const Ran ran = drill([] {});
  EXPECT_EQ(ran.code, 4);
  EXPECT_THAT(ran.err, HasSubstr("cannot isolate zone third"));
  EXPECT_TRUE(node_.backend.isolations.empty());
}

TEST_F(ZoneDrillTest, StatusShowsTheLabels) {
  EXPECT_THAT(ok({"status"}), testing::ContainsRegex("ZONE +PRIORITY\n1 .* east +50\n"));
  for (std::uint64_t id = 1; id <= 3; ++id) mainstay::doctor::label_view(view(id), {"", "", ""});
  EXPECT_THAT(ok({"status"}), testing::Not(HasSubstr("ZONE")));
}

}  // namespace
}  // namespace mainstay::tool
