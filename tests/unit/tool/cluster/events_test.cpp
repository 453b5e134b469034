#include "runtime/operations/events/event_log.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

TEST(EventsCommandTest, ShowsTheNewestEventsAndWhoseTheyAre) {
  const auto log = std::make_shared<events::EventLog>();
  log->add({{WallTime{Millis{1'000}}, "a", events::Severity::info, {}, "First"},
            {WallTime{Millis{2'000}}, "b", events::Severity::warning, {}, "Second"}});
  api::ApiOptions options = FakeNode::without_tokens();
  options.events = log;
  FakeNode node{options};
  node.backend.cluster_view.self = NodeId{2};
  const Ran ran = run_tool({"events", "--limit", "1"}, {{"MAINSTAY_ENDPOINTS", node.address()}});
  EXPECT_EQ(ran.out,
            "WHEN                      SEVERITY  EVENT\n"
            "1970-01-01T00:00:02.000Z  warning   Second\n");
  EXPECT_THAT(ran.err, testing::HasSubstr("that node 2 has observed"));
}

}  // namespace
}  // namespace mainstay::tool
