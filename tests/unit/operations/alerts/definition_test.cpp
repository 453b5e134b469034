#include "runtime/operations/alerts/definition.hpp"

#include <fstream>
#include <utility>

#include <gmock/gmock.h>

#include "runtime/operations/alerts/loader.hpp"
#include "tests/unit/net/tls/temporary_directory.hpp"

namespace mainstay::alerts {
namespace {

class AlertDefinition : public ::testing::Test {
 protected:
  void save(const std::string& name, const std::string& text) const {
    std::ofstream{directory.path() / name} << text;
  }
  Result<DefinitionPtr> load(const std::string& text) const {
    save(definition_file, text);
    return load_definition(directory.path());
  }

  fixtures::TemporaryDirectory directory;
  const std::string mail =
      "[channels.a]\nkind = 'email'\nserver = 'localhost:465'\nfrom = 'a@example.org'\n";
};

TEST_F(AlertDefinition, IsOptionalButMustHaveItsName) {
  EXPECT_EQ(load_definition("").value(), nullptr);
  save("alerts.toml", "kind = 'low-stock'");
  EXPECT_EQ(load_definition(directory.path()).value(), nullptr);
  save("alerts.toml", mail);
  EXPECT_THAT(load_definition(directory.path()).error().message, ::testing::HasSubstr("rename"));
}

TEST_F(AlertDefinition, AcceptsFilesFromWindowsEditors) {
  const std::string mark = "\xEF\xBB\xBF";
  save("password", mark + "two words\r\n");
  const auto loaded = load(mark + "language = 'zh-CN'\r\n" + mail +
                           "to = 'b@example.org'\nuser = 'u'\npassword_file = 'password'")
                          .value();
  EXPECT_TRUE(loaded->chinese);
  EXPECT_EQ(loaded->channels.at(0).secret, "two words");
  EXPECT_EQ(loaded->channels.at(0).url, "smtps://localhost:465");
}

TEST_F(AlertDefinition, ErrorsNameTheSettingButNoCredential) {
  save("one", "hidden");
  save("two", "hidden\nhidden");
  const std::string web = "[channels.a]\nkind = 'webhook'\n", to = "to = 'b@example.org'\n";
  const std::pair<std::string, std::string> cases[] = {
      {"", "[channels.NAME]"},
      {"language = 'fr'\n" + mail + to, "language: expected one of"},
      {"ignore = ['no-backup']\n" + mail + to, "no condition 'no-backup'"},
      {"[channels.a]\nkind = 'sms'", "kind: expected one of"},
      {mail, "a.to: expected 1 to 100"},
      {mail + R"(to = "b@example.org\r\nBcc: c")", "a.to: expected one plain address"},
      {mail + to + "user = 'u'", "set both"},
      {mail + to + "user = 'u'\npassword_file = 'one'\ntls = 'none'", "needs TLS"},
      {web, "set either"},
      {web + "url_file = 'one'", "url_file: expected a URL"},
      {web + "url_file = 'two'", "one line"},
      {web + "url_file = 'absent'", "absent"},
      {web + "url = 'http://localhost/hidden'\nsecret_file = 'one'", "secret_file: unknown field"},
  };
  for (const auto& [text, expected] : cases) {
    const auto loaded = load(text);
    ASSERT_FALSE(loaded) << text;
    EXPECT_THAT(loaded.error().message, ::testing::HasSubstr(expected));
    EXPECT_THAT(loaded.error().message, ::testing::Not(::testing::HasSubstr("hidden")));
  }
}

TEST_F(AlertDefinition, ANodeStartsWithTheValidChannelsAndReportsTheBrokenOne) {
  const std::string broken = "[channels.b]\nkind = 'webhook'\nurl_file = 'b.url'\n";
  const auto next = definition_loader(directory.path());
  save(definition_file, broken + "[channels.c]\nkind = 'heartbeat'\nurl = 'http://localhost'");
  EXPECT_FALSE(next());
  save(definition_file, broken + mail + "to = 'b@example.org'");
  EXPECT_EQ(next().value()->channels.size(), 1U);
  EXPECT_THAT(next().error().message, ::testing::HasSubstr("channels.b.url_file"));
  save("b.url", "http://localhost");
  EXPECT_EQ(next().value()->channels.size(), 2U);
  save("b.url", "");
  EXPECT_FALSE(next()) << "the node keeps the complete definition";
}

}  // namespace
}  // namespace mainstay::alerts
