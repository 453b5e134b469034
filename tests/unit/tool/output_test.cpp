// Tests the tool's output: its formatting, and that a failure to write it is reported.
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::HasSubstr;

class OutputTest : public ToolTest {
 protected:
  Ran tool_into(std::ostream& out, const std::vector<std::string>& arguments,
                bool terminal = false) {
    std::istringstream in;
    std::ostringstream err;
    // This seed differs from those of run_tool(), so the operation IDs do not collide.
    SeededRandom random{UINT64_MAX};
    const config::Settings environment{{"MAINSTAY_ENDPOINTS", node_.address()}};
    const World world{in,     out,      err,   environment,  sys::system_clock(),
                      random, terminal, false, [](Millis) {}};
    const int code = run(arguments, world, "1.2.3");
    return {code, "", err.str()};
  }
};

TEST_F(OutputTest, AFullDiskBehindAnyCommandIsAFailure) {
  ok({"put", "c", "k", "1"});
  for (const std::vector<std::string>& arguments : {std::vector<std::string>{"get", "c", "k"},
                                                    {"get", "c", "k", "--json"},
                                                    {"list", "c", "--all"},
                                                    {"history", "c", "k"},
                                                    {"watch", "c", "--after", "0", "--end"},
                                                    {"collection", "list"},
                                                    {"put", "c", "k", "2"},
                                                    {"status"},
                                                    {"doctor", "--list"},
                                                    {"reference"},
                                                    {"completion", "bash"},
                                                    {"export", "c"},
                                                    {"--version"},
                                                    {"--help"}}) {
    std::ofstream full{"/dev/full"};
    const Ran ran = tool_into(full, arguments);
    EXPECT_EQ(ran.code, 1) << testing::PrintToString(arguments);
    EXPECT_THAT(ran.err, HasSubstr("No space left on device")) << testing::PrintToString(arguments);
  }
}

TEST_F(OutputTest, AListIsAlignedOnATerminal) {
  ok({"put", "c", "a-rather-long-key", "1"});
  ok({"put", "c", "b", "2"});
  std::ostringstream screen;
  EXPECT_EQ(tool_into(screen, {"list", "c"}, true).code, 0);
  EXPECT_EQ(screen.str(),
            "KEY                VERSION  REVISION  VALUE\n"
            "a-rather-long-key  1        3         1\n"
            "b                  1        4         2\n");
}

}  // namespace
}  // namespace mainstay::tool
