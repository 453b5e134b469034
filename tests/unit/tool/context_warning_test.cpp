// Tests the use of --context together with environment variables that may belong to another
// cluster.
#include <string>

#include "runtime/tool/context.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::HasSubstr;

class ContextWarningTest : public ToolTest {
 protected:
  static std::string pem(const std::string& text) {
    return "-----BEGIN CERTIFICATE-----\n" + text + "\n-----END CERTIFICATE-----\n";
  }
  Context plant_with(const std::string& endpoints, const std::string& ca) {
    ContextFlags flags;
    flags.context = "plant";
    write_file("own.pem", pem("AAAA"));
    const std::string file = write_file(
        "context.toml", "[plant]\nendpoints = \"a:1,b:2\"\nca = \"~/own.pem\"\ntoken = \"own\"\n");
    return find_context(flags, {{"HOME", directory_},
                                {"MAINSTAY_CONTEXT_FILE", file},
                                {"MAINSTAY_ENDPOINTS", endpoints},
                                {"MAINSTAY_CA", ca.empty() ? "" : write_file("given.pem", ca)},
                                {"MAINSTAY_TOKEN", "given"}})
        .value();
  }
};

TEST_F(ContextWarningTest, OneCommonAddressShowsThatTheClusterIsTheSame) {
  const Context context = plant_with("c:3,https://b:2", pem("BBBB"));
  EXPECT_EQ(context.warning, "");
  EXPECT_EQ(context.token, "given");
}

TEST_F(ContextWarningTest, OtherAddressesAloneMayBeATunnel) {
  for (const std::string& ca : {std::string{}, pem("BBBB") + pem("AA\r\nAA")}) {
    const Context context = plant_with("c:3", ca);
    EXPECT_THAT(context.warning, HasSubstr("using MAINSTAY_ENDPOINTS (c:3)"));
    EXPECT_EQ(to_string(context.endpoints.at(0)), "c:3");
  }
}

TEST_F(ContextWarningTest, TheVariablesOfAnotherClusterAreIgnored) {
  const Context context = plant_with("c:3", pem("BBBB"));
  EXPECT_THAT(context.warning, HasSubstr("are ignored"));
  EXPECT_EQ(to_string(context.endpoints.at(0)), "a:1");
  EXPECT_EQ(context.ca, path("own.pem"));
  EXPECT_EQ(context.token, "own");
}

TEST_F(ContextWarningTest, TheToolPrintsTheWarning) {
  const FakeNode other;
  const std::string file =
      write_file("context.toml", "[plant]\nendpoints = \"" + other.address() + "\"\n");
  ok({"put", "c", "A", "7"});
  const Ran ran =
      run_tool({"--context", "plant", "get", "c", "A"},
               {{"MAINSTAY_CONTEXT_FILE", file}, {"MAINSTAY_ENDPOINTS", node_.address()}});
  EXPECT_EQ(ran.out, "7\n");
  EXPECT_THAT(ran.err, testing::StartsWith("warning: using MAINSTAY_ENDPOINTS"));
}

}  // namespace
}  // namespace mainstay::tool
