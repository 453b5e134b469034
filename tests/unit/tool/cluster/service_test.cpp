#include "tests/unit/api/hub_rows.hpp"
#include "tests/unit/tool/fake_node.hpp"
#include "tests/unit/tool/scripted_node.hpp"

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

TEST_F(ServiceTest, APauseSucceedsWhileTheLeaderPlacesTheService) {
  const placement::Node row{2, "b", false, {{"backup", "backup", "h", false, "", ""}}, {}};
  api::put_row(node_.backend, services.nodes, "2", to_value(services, row));
  const placement::Placement placed{"backup", 2, "b", 1, false, 0, ""};
  node_.backend.on_submit = [this, placed, is_placed = false]() mutable {
    if (!std::exchange(is_placed, true))
      api::put_row(node_.backend, services.placed, placed.name, to_value(services, placed));
  };
  ok({"service", "pause", "backup"});
  const auto now =
      placement::placement_of(services, api::row_of(node_.backend, services.placed, "backup"));
  EXPECT_TRUE(now->paused);
  EXPECT_EQ(now->epoch, 1u);
}

class SteeringTest : public ScriptedNodeTest {};

TEST_F(SteeringTest, OnlyAGeneratedKeyIsReplacedAfterAConflict) {
  for (const auto& [command, path] : {std::pair{"service", "services"}, {"flow", "adapters"}})
    for (const std::string action : {"pause", "resume", "move"}) {
      const auto conflict_once = [this, target = "/v1/" + std::string{path} + "/a/" + action] {
        script("POST " + target, {refusal(Errc::precondition_failed), reply("{}")});
      };
      std::vector<std::string> words{command, action, "a"};
      if (action == "move") words.emplace_back("1");
      conflict_once();
      exits(0, words);
      EXPECT_EQ(take_writes().size(), 2u);
      words.insert(words.end(), {"--operation", "mine"});
      conflict_once();
      exits(4, words);
      EXPECT_EQ(take_writes().size(), 1u);
    }
}

}  // namespace
}  // namespace mainstay::tool
