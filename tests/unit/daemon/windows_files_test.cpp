// Tests that configuration files keep their meaning when a Windows editor has saved them.
#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "actors/adapters/http/signature.hpp"
#include "actors/adapters/mqtt/mqtt_settings.hpp"
#include "actors/adapters/tryton/tryton_adapter.hpp"
#include "actors/adapters/web/transport.hpp"
#include "runtime/base/config/toml.hpp"
#include "runtime/daemon/adapters.hpp"
#include "runtime/daemon/file_trial.hpp"
#include "runtime/integration/edi/charset.hpp"
#include "runtime/integration/edi/guide.hpp"
#include "runtime/integration/text/encoding.hpp"
#include "runtime/net/remote/ssh_keys.hpp"
#include "runtime/operations/backup/format/keys.hpp"
#include "tests/actor/adapters/tryton/fake_tryton.hpp"
#include "tests/unit/net/tls/temporary_directory.hpp"

namespace mainstay::daemon {
namespace {

namespace fs = std::filesystem;

std::string content_of(const fs::path& file) {
  return sys::read_file(file, limits::mib).value();
}

std::vector<fs::path> files_below(const fs::path& folder, const std::string& extension) {
  std::vector<fs::path> files;
  for (const auto& entry : fs::recursive_directory_iterator{folder})
    if (entry.path().extension() == extension) files.push_back(entry.path());
  EXPECT_FALSE(files.empty()) << folder;
  return files;
}

// The parameter is the files' encoding, and the files get a byte order mark. An empty string means
// UTF-8 without a mark.
class WindowsFiles : public ::testing::TestWithParam<std::string> {
 protected:
  static std::string from_windows(std::string_view text) {
    std::string lines;
    for (const char c : text) {
      if (c == '\n') lines += '\r';
      if (c != '\r') lines += c;
    }
    return GetParam().empty() ? lines : text::from_utf8("\xEF\xBB\xBF" + lines, GetParam()).value();
  }
  fs::path save(const fs::path& name, std::string_view text) const {
    std::ofstream{folder.path() / name} << from_windows(text);
    return folder.path() / name;
  }
  void convert(const std::string& extension) const {
    for (const fs::path& file : files_below(folder.path(), extension)) save(file, content_of(file));
  }

  fixtures::TemporaryDirectory folder;
};

INSTANTIATE_TEST_SUITE_P(Notepad, WindowsFiles,
                         ::testing::Values("", "utf-8", "utf-16le", "utf-16be"));

TEST_P(WindowsFiles, ConfigurationsAndDefinitionsHaveTheSameSettings) {
  for (const char* shipped : {"config", "clients/actor"})
    for (const fs::path& file : files_below(shipped, ".toml"))
      EXPECT_EQ(config::read_table(file, from_windows(content_of(file))).value(),
                config::read_table(file, content_of(file)).value())
          << file;
}

TEST_P(WindowsFiles, TheExampleAdaptersLoadWithTheSameMappings) {
  fs::copy("config/examples/adapters", folder.path(), fs::copy_options::recursive);
  fs::copy("config/examples/plant", folder.path() / "plant", fs::copy_options::recursive);
  const auto load = [this] {
    std::map<fs::path, std::string> shown;
    for (const auto& entry : fs::directory_iterator{folder.path()}) {
      const fs::path& example = entry.path();
      if (!fs::is_directory(example)) continue;
      for (const char* secret : {"secret", "shopify.secret", "erp.password", "mes.password"})
        save(example / secret, "hush\n");
      const auto files = AdapterFiles::open(example, sys::system_clock()).value();
      EXPECT_THAT(files->current()->mistakes, ::testing::IsEmpty());
      for (const auto& definition : files->current()->usable) {
        json::Value source = files->shown(definition->name);
        // The hash differs, because it covers the line endings of mapping files, as in earlier
        // releases.
        source.erase("hash");
        shown[example / definition->name] = json::to_text(source);
      }
    }
    return shown;
  };
  const auto expected = load();
  ASSERT_GT(expected.size(), 20U);
  convert(".toml");
  convert(".json");
  EXPECT_EQ(load(), expected);
}

TEST_P(WindowsFiles, GuidesAndInterchangesGiveTheSameDocuments) {
  OneAdapter usual = read_adapter("config/examples/adapters/edi/partner.toml").value();
  usual.definition.settings = json::Value::object();
  OneAdapter custom = usual;
  custom.definition.settings.set(
      "guides", json::Value::array(
                    {json::Value::string(save("x12.guide", edi::usual_x12_guides())),
                     json::Value::string(save("edifact.guide", edi::usual_edifact_guides()))}));
  const auto documents = [](const OneAdapter& adapter, const std::string& content) {
    return try_file(adapter, "", "a.edi", content).value().at(0).documents.value();
  };
  for (const fs::path& file : files_below("config/examples/adapters/edi", ".edi")) {
    // Without a byte order mark, a file must keep the character set that it states.
    const std::string bytes = content_of(file);
    const std::string saved = GetParam().empty() ? bytes : edi::text_of(bytes, "").value();
    EXPECT_EQ(documents(custom, from_windows(saved)), documents(usual, bytes)) << file;
  }
}

TEST_P(WindowsFiles, SecretsAreTheSame) {
  EXPECT_EQ(adapters::read_secret(save("password", "secret\n")).value(), "secret");
  EXPECT_THAT(adapters::keys_in(from_windows("secret\n")), ::testing::Contains("secret"));
  const auto key = backup::SecretKey::generate();
  EXPECT_EQ(backup::read_key_file(save("key", "# a key\n\n" + key.text() + "\n")).value().at(0),
            key);

  save("mes.password", "secret\n");
  json::Value settings =
      read_adapter("config/examples/adapters/mqtt/mes.toml").value().definition.settings;
  EXPECT_EQ(adapters::mqtt::read_settings({"mes", settings, Millis{1}, folder.path()})
                .value()
                .link.password,
            "secret");

  adapters::tryton::FakeTryton erp;
  settings =
      json::parse(R"({"user":"hub","password_file":"password","models":["sale.sale"]})").value();
  settings.set("url", json::Value::string(erp.url()));
  std::ignore = adapters::make_tryton_adapter({"erp", settings, Millis{20'000}, folder.path()})
                    .value()
                    ->fetch("", 1);
  EXPECT_THAT(erp.calls, ::testing::Contains("model.res.user.get_preferences"))
      << "the login failed";
}

TEST_P(WindowsFiles, TheAdviceForAnSshKeyNamesTheMark) {
  const std::string problem =
      remote::private_key_problem(from_windows("-----BEGIN PRIVATE KEY-----\n"));
  EXPECT_EQ(problem.find("byte order mark") == problem.npos, GetParam().empty()) << problem;
}

}  // namespace
}  // namespace mainstay::daemon
