#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using RetentionCommandTest = ToolTest;

TEST_F(RetentionCommandTest, ShorteningTheWindowNeedsConsent) {
  using testing::HasSubstr;
  node_.backend.cluster_view.self = NodeId{1};
  node_.backend.cluster_view.cluster_version = 5;
  EXPECT_THAT(tool({"retention", "set", "12h"}).err, HasSubstr("--accept-loss"));
  EXPECT_THAT(tool({"retention", "set", "150m"}).err, HasSubstr("whole number of hours"));
  EXPECT_THAT(ok({"retention", "set", "12h", "--dry-run"}), HasSubstr("from 48 to 12 hours"));
  EXPECT_THAT(ok({"retention", "set", "1d", "--dry-run"}), HasSubstr("from 48 to 24 hours"));
  EXPECT_THAT(tool({"retention", "set", "31d"}).err, HasSubstr("not a valid retention window"));
  EXPECT_THAT(ok({"retention", "show"}), HasSubstr("window         48 hours\n"));
  EXPECT_EQ(ok({"retention", "set", "12h", "--accept-loss"}), "the retention window is 12 hours\n");
  EXPECT_THAT(ok({"retention", "show", "--json"}), HasSubstr(R"("window_hours":12)"));
}

}  // namespace
}  // namespace mainstay::tool
