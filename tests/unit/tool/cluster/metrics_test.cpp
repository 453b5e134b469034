// Tests that the `metrics` command prints the files in config/metrics. The contents of these files
// are tested in tests/system/metrics.
#include "runtime/base/json_members.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using MetricsCommandTest = ToolTest;

std::size_t count(const std::string& text, const std::string& what) {
  std::size_t found = 0;
  for (std::size_t at = text.find(what); at != std::string::npos; at = text.find(what, at + 1))
    ++found;
  return found;
}

TEST_F(MetricsCommandTest, TheRulesArePrintedAsTheyAreAndAsJson) {
  const std::string rules = ok({"metrics", "alerts"});
  EXPECT_EQ(rules, read_file("config/metrics/alerts.yaml"));
  const json::Value document = json::parse(ok({"metrics", "alerts", "--json"})).value();
  const json::Value& group = document.find("groups")->items().front();
  EXPECT_EQ(group.find("rules")->items().size(), count(rules, "- alert: "));
}

TEST_F(MetricsCommandTest, TheDashboardIsPrintedAsItIs) {
  EXPECT_EQ(ok({"metrics", "dashboard"}), read_file("config/metrics/dashboard.json"));
}

}  // namespace
}  // namespace mainstay::tool
