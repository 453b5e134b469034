#include "tests/unit/api/hub_rows.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using placement::services;
using testing::ContainsRegex;
using testing::HasSubstr;

class ServiceTest : public ToolTest {
 protected:
  ServiceTest() {
    for (const char* name : {services.placed, services.nodes}) node_.backend.declare(name);
    const placement::Placement placed{"low-stock", 1, "b", 4, false, 0, ""};
    api::put_row(node_.backend, services.placed, "low-stock", to_value(services, placed));
    const placement::Node row{
        1, "b", false, {{"low-stock", "low-stock", "h", false, "failed", "planted"}}, {}};
    api::put_row(node_.backend, services.nodes, "1", to_value(services, row));
  }
  bool paused() {
    const auto row = api::row_of(node_.backend, services.placed, "low-stock");
    return placement::placement_of(services, row)->paused;
  }
};

TEST_F(ServiceTest, TheListSaysWhereAndHow) {
  EXPECT_THAT(ok({"service", "list"}),
              ContainsRegex("low-stock +low-stock +one +1 +failed +planted"));
  EXPECT_THAT(ok({"service", "list", "--json"}), HasSubstr(R"("epoch":4)"));
}

TEST_F(ServiceTest, ChangesAreToldOrMade) {
  EXPECT_THAT(ok({"service", "pause", "low-stock", "--plan"}), HasSubstr("would pause service"));
  EXPECT_FALSE(paused());
  ok({"service", "pause", "low-stock"});
  EXPECT_TRUE(paused());
  ok({"service", "resume", "low-stock"});
  EXPECT_FALSE(paused());
  EXPECT_THAT(ok({"service", "move", "low-stock", "1"}), HasSubstr("goes to node 1"));
  EXPECT_EQ(tool({"service", "pause", "none"}).code, 3);
}

}  // namespace
}  // namespace mainstay::tool
