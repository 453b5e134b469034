// Tests how `watch` pages through the change feed. An empty page does not mean that the feed has
// ended.
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::HasSubstr;

class WatchTest : public ToolTest {
 protected:
  // Writes `many` records in one commit.
  void put(const std::string& collection, int many) {
    record::Command command;
    command.operation = "write-" + std::to_string(++count_);
    for (int i = 0; i < many; ++i) {
      record::Action& action = command.actions.emplace_back();
      action.kind = record::ActionKind::put;
      action.collection = collection;
      action.key = "k" + std::to_string(i);
      action.value = Bytes{std::string{"1"}};
    }
    ASSERT_FALSE(node_.backend.apply(std::move(command)).refused);
  }

  int count_ = 0;
};

TEST_F(WatchTest, ChangesBehindManyOfOtherCollectionsAreShown) {
  // Write more changes than the server scans for one page.
  for (int i = 0; i <= 200; ++i) put("c", 100);
  put("orders", 1);
  EXPECT_THAT(ok({"watch", "orders", "--after", "0", "--end"}), HasSubstr("orders/k0"));
  EXPECT_EQ(ok({"watch", "orders", "--end"}), "") << "only what is new, and that is nothing";
}

}  // namespace
}  // namespace mainstay::tool
