#include "runtime/tool/context.hpp"

#include <sstream>

#include "runtime/sys/random.hpp"
#include "runtime/tool/commands.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::HasSubstr;

class ContextTest : public ToolTest {
 protected:
  config::Settings with_file(const std::string& content) {
    return {{"MAINSTAY_CONTEXT_FILE", write_file("context.toml", content)}, {"HOME", directory_}};
  }
};

std::string text_of(const Context& context) {
  std::string text;
  for (const auto& endpoint : context.endpoints) text += to_string(endpoint) + " ";
  return text;
}

TEST_F(ContextTest, FlagsOverruleTheEnvironmentAndThatTheFile) {
  auto environment = with_file("endpoints = [\"a:1\", \"b:2\"]\ntoken = \"of the file\"\n");
  EXPECT_EQ(text_of(find_context({}, environment).value()), "a:1 b:2 ");
  EXPECT_EQ(find_context({}, environment)->token, "of the file");
  environment.emplace_back("MAINSTAY_ENDPOINTS", "http://c:3/, d:4");
  environment.emplace_back("MAINSTAY_TOKEN", "of the environment");
  EXPECT_EQ(text_of(find_context({}, environment).value()), "c:3 d:4 ");
  EXPECT_EQ(find_context({}, environment)->token, "of the environment");
  ContextFlags flags;
  flags.endpoints = {"e:5"};
  flags.token_file = write_file("token", "of the flag\n");
  EXPECT_EQ(text_of(find_context(flags, environment).value()), "e:5 ");
  EXPECT_EQ(find_context(flags, environment)->token, "of the flag");
  EXPECT_FALSE(find_context(flags, environment)->tls);
}

// No request leaves this host, because opening a session makes no connection.
TEST_F(ContextTest, ATokenLeavesTheHostUnencryptedOnlyIfTheEndpointSaysSo) {
  const auto opens = [](const char* endpoints, const char* token) {
    std::stringstream stream;
    const World world{stream,
                      stream,
                      stream,
                      {{"MAINSTAY_ENDPOINTS", endpoints}, {"MAINSTAY_TOKEN", token}},
                      sys::system_clock(),
                      sys::system_random()};
    tool::Run run{world, "1.0.0"};
    return run.session().has_value();
  };
  for (const char* endpoints :
       {"127.0.0.1:1", "localhost:1", "http://192.0.2.1:1", "https://192.0.2.1:1"})
    EXPECT_TRUE(opens(endpoints, "secret")) << endpoints;
  for (const char* endpoints : {"192.0.2.1:1", "127.example.org:1", "127.0.0.1:1,192.0.2.1:1"}) {
    EXPECT_FALSE(opens(endpoints, "secret")) << endpoints;
    EXPECT_TRUE(opens(endpoints, "")) << endpoints;
  }
}

TEST_F(ContextTest, NamedContexts) {
  const auto environment = with_file(
      "endpoints = \"a:1\"\n[plant-b]\nendpoints = \"https://b:2\"\nca = \"~/ca.pem\"\n"
      "token_file = \"~/token\"\n");
  write_file("token", "mst_x");
  ContextFlags flags;
  flags.context = "plant-b";
  const auto context = find_context(flags, environment).value();
  EXPECT_EQ(text_of(context), "b:2 ");
  EXPECT_TRUE(context.tls);
  EXPECT_EQ(context.ca, directory_ + "/ca.pem");
  EXPECT_EQ(context.token, "mst_x");
  flags.context = "plant-c";
  EXPECT_EQ(find_context(flags, environment).error().code, Errc::not_found);
}

TEST_F(ContextTest, MistakesNameTheirPlace) {
  EXPECT_THAT(find_context({}, with_file("endpoint = \"a:1\"\n")).error().message,
              HasSubstr("context.toml:1:12: unknown setting 'endpoint'"));
  EXPECT_THAT(find_context({}, with_file("endpoints = 7\n")).error().message,
              HasSubstr("a string in double quotes"));
  EXPECT_EQ(find_context({}, with_file("token_file = \"/none\"\n")).error().code, Errc::not_found);
  EXPECT_EQ(find_context({}, with_file("endpoints = \"nowhere\"\n")).error().code,
            Errc::invalid_argument);
  EXPECT_EQ(text_of(find_context({}, {}).value()), "127.0.0.1:7400 ") << "no home, no file";
}

TEST_F(ContextTest, AnAddressWithASchemeIsTakenAtItsWord) {
  const auto environment = with_file("ca = \"/ca.pem\"\n");
  const auto is_tls = [&environment](const std::string& endpoints) {
    ContextFlags flags;
    flags.endpoints = {endpoints};
    const auto context = find_context(flags, environment);
    return context ? std::to_string(context->tls) : std::string{to_string(context.error().code)};
  };
  EXPECT_EQ(is_tls("a:1"), "1");
  EXPECT_EQ(is_tls("http://a:1"), "0");
  EXPECT_EQ(is_tls("https://a:1,b:2"), "1");
  EXPECT_EQ(is_tls("http://a:1,https://b:2"), "invalid_argument");
  EXPECT_EQ(is_tls("http://a:1,b:2"), "invalid_argument");
}

TEST_F(ContextTest, TheAuthorityMustBeThere) {
  const Ran ran = run_tool({"get", "c", "k", "--ca", path("none.pem")});
  EXPECT_EQ(ran.code, 3) << ran.err;
}

TEST_F(ContextTest, ASchemeImpliesItsPort) {
  const auto found = [](const char* endpoints) {
    return find_context({}, {{"MAINSTAY_ENDPOINTS", endpoints}});
  };
  EXPECT_EQ(text_of(found("https://a,https://[::1]/it/").value()), "a:443 [::1]:443 ");
  EXPECT_EQ(text_of(found("http://a").value()), "a:80 ");
  for (const char* wrong : {"a", "http://a:", "http://a/b?c", "http://a/b,http://a/c"})
    EXPECT_FALSE(found(wrong)) << wrong;
}

TEST_F(ContextTest, AGatewayGetsItsPrefixAndTheRotatedToken) {
  const std::string file = write_file("token", "old\n");
  http::ServerOptions options;
  options.listen = {"127.0.0.1", 0};
  options.threads = 1;
  const auto gateway =
      http::Server::start(options, sys::system_clock(),
                          [this](http::Request request, const http::Responder& responder) {
                            write_file("token", "new\n");
                            if (request.headers.find("Authorization") != "Bearer new")
                              return responder.answer(http::json_response(401, "{}"));
                            EXPECT_THAT(request.target, testing::StartsWith("/it/v1/"));
                            request.target.erase(0, 3);
                            node_.router(std::move(request), responder);
                          });
  ok({"put", "orders", "A", "7", "--token-file", file, "--endpoint",
      "http://" + to_string(gateway.value()->endpoint()) + "/it/"});
  EXPECT_EQ(ok({"get", "orders", "A"}), "7\n");
}

}  // namespace
}  // namespace mainstay::tool
