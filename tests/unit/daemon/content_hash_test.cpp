#include "runtime/daemon/content_hash.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "runtime/base/config/toml.hpp"

namespace mainstay::daemon {
namespace {

std::string hash_with(const std::string& settings, const std::string& mapping = "{}") {
  const std::string text = "export = [{mapping = 'job.json'}]\n[settings]\n" + settings;
  return content_hash(config::read_table("a.toml", text).value(), {{"job.json", mapping}});
}

bool depends_on_value(const char* pattern) {
  return hash_with(fmt::format(fmt::runtime(pattern), 1)) !=
         hash_with(fmt::format(fmt::runtime(pattern), 2));
}

TEST(ContentHashTest, IgnoresSecretsAndSiteAddresses) {
  for (const char* setting :
       {"url = 'http://erp-{}.example'", "port = {}", "directory = 'share{}'",
        "connection = 'DSN=wms{}'", "password_file = 'p{}'", "oauth.client_id = '{}'",
        "headers.X-Api-Key = '{}'", "headers.Authorization = '{}'", "webhook.listen = ':{}'",
        "values.api_token = '{}'", "values.erp = 'https://erp-{}.example'",
        "program = ['/opt/{}/python3', 'a.py']", "# comment {}"})
    EXPECT_FALSE(depends_on_value(setting)) << setting;
}

TEST(ContentHashTest, CoversWhatChangesTheResults) {
  for (const char* setting :
       {"values.price = {}", "values.ship_to_address = 'Dock Road {}'",
        "program = ['python3', 'a{}.py']", "out = [{{path = '/v{}/orders'}}]",
        "out = [{{columns = {{user = '/field{}'}}}}]", "poll = [{{body = {{plant = {}}}}}]",
        "follow = [{{key = '/field{}'}}]"})
    EXPECT_TRUE(depends_on_value(setting)) << setting;
  EXPECT_NE(hash_with("", R"({"quantity":"/cartons"})"),
            hash_with("", R"({"quantity":"/pieces"})"));
  EXPECT_NE(content_hash(json::Value::object(), {}, "a.so@1"),
            content_hash(json::Value::object(), {}, "b.so@1"));
}

TEST(ContentHashTest, IgnoresLineEnds) {
  EXPECT_EQ(hash_with("a = \"\"\"x\ny\"\"\"\nb = '''x\ny'''\n", "{\n\"a\": 1\n}\n"),
            hash_with("a = \"\"\"x\r\ny\"\"\"\r\nb = '''x\r\ny'''\r\n", "{\r\n  \"a\":1\r\n}"));
  EXPECT_EQ(hash_with("", "guide\n"), hash_with("", "guide\r\n"));
}

}  // namespace
}  // namespace mainstay::daemon
