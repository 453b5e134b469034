#include "runtime/tool/lab/demo.hpp"

#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

class DemoTest : public ToolTest {};

TEST_F(DemoTest, RunsTheScriptThatIsInstalledWithTheTool) {
  const std::string program = directory_ + "/bin/mainstay";
  EXPECT_THAT(demo_command_line({}, program).error().message,
              testing::HasSubstr("the demo is not installed"));
  std::filesystem::create_directories(directory_ + "/share/mainstay/demo");
  const std::string script = write_file("share/mainstay/demo/start.py", "");
  EXPECT_THAT(demo_command_line({}, program).value(),
              testing::ElementsAre("python3", "-I", "-B", script, "start", "--tool=" + program));
  DemoOptions options;
  options.action = "kill";
  options.directory = "-my demo";
  options.node = 2;
  options.port = 0;
  options.orders = 0;
  options.exit = true;
  options.json = true;
  EXPECT_THAT(
      demo_command_line(options, program).value(),
      testing::ElementsAre("python3", "-I", "-B", script, "kill", "2", "--tool=" + program,
                           "--port=0", "--orders=0", "--directory=-my demo", "--exit", "--json"));
}

TEST_F(DemoTest, RejectsUnknownActionsAndOtherClusters) {
  const Ran unknown = run_tool({"demo", "explode"});
  EXPECT_EQ(unknown.code, 2);
  EXPECT_THAT(unknown.err, testing::HasSubstr("faulty-order"));
  const Ran other = tool({"demo", "status", "--context", "plant"});
  EXPECT_EQ(other.code, 2);
  EXPECT_THAT(other.err, testing::HasSubstr("the demo runs its own cluster"));
}

}  // namespace
}  // namespace mainstay::tool
