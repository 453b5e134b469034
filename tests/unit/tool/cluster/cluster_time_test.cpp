#include <string>

#include "runtime/base/time_text.hpp"
#include "runtime/sys/clock.hpp"
#include "tests/unit/tool/scripted_node.hpp"

namespace mainstay::tool {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class TimeCommandTest : public ScriptedNodeTest {
 protected:
  TimeCommandTest() { script(reset_, {reply("{}")}); }
  static http::Response status(const std::string& time, int hours_ahead) {
    return reply(R"({"time":")" + time + R"(","stored_ahead_ms":)" +
                 std::to_string(hours_ahead * 3'600'000) + "}");
  }

  const std::string read_ = "GET /v1/cluster/time", reset_ = "POST /v1/cluster/time/reset";
  const std::string now_ = mainstay::time_text(sys::system_clock().wall());
  const std::string wrong_ = "2001-01-01T00:00:00.000Z";
};

TEST_F(TimeCommandTest, TheStatusShowsOnlyTheProblemsThatExist) {
  script(read_, {reply("{}"), reply(R"({"time":"T1","confirmed":true,"stored_time":"T2",
      "stored_ahead_ms":10800000,"jump_ms":-300000,"retention_delay_ms":259200000,
      "uncertain":[{"from":"T3","until":"T4"},{"from":"T5"}]})")});
  EXPECT_EQ(exits(0, {"time", "status"}).out,
            "cluster time unknown\nconfirmed no\nlast write none\n");
  EXPECT_EQ(exits(0, {"time", "status"}).out,
            "cluster time T1\nconfirmed yes\nlast write T2\nstored time ahead 3 hours\n"
            "clocks jumped 5 minutes back\nexpiry delayed 3 days\nuncertain T3 to T4\n"
            "uncertain T5 to now\n");
}

TEST_F(TimeCommandTest, AResetWaitsUntilTheNodesNoticeTheirCorrectedClocks) {
  script(read_, {status(wrong_, 0), status(now_, 3), status(now_, 0)});
  EXPECT_EQ(exits(0, {"time", "reset"}).out,
            "set the stored time back by 3 hours. The cluster time is " + now_ + "\n");
  EXPECT_THAT(take_writes(), ElementsAre(reset_));
}

TEST_F(TimeCommandTest, AResetWithWrongClocksNeedsForce) {
  script(read_, {status(wrong_, 0)});
  EXPECT_THAT(exits(4, {"time", "reset"}).err, HasSubstr("Correct the nodes' clocks first"));
  EXPECT_THAT(take_writes(), IsEmpty());
  EXPECT_THAT(exits(0, {"time", "reset", "--force"}).out, HasSubstr("was not ahead"));
}

TEST_F(TimeCommandTest, AResetThatHadNoEffectFails) {
  script(read_, {status(now_, 3)});
  EXPECT_THAT(exits(4, {"time", "reset"}).err, HasSubstr("still ahead"));
}

TEST_F(TimeCommandTest, APreviewWritesNothingAndAResetLeavesTheVersion) {
  script(read_, {status(now_, 3), status(now_, 3), status(now_, 0)});
  EXPECT_EQ(exits(0, {"time", "reset", "--raise-version", "--dry-run"}).out,
            "would set the stored time back by 3 hours\n");
  EXPECT_THAT(take_writes(), IsEmpty());
  exits(0, {"time", "reset", "--raise-version"});
  EXPECT_THAT(take_writes(), ElementsAre(reset_));
}

}  // namespace
}  // namespace mainstay::tool
