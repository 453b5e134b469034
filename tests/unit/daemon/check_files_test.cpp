#include "runtime/daemon/check_files.hpp"

#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "runtime/net/tls/certificates.hpp"
#include "runtime/sys/clock.hpp"
#include "tests/unit/net/tls/temporary_directory.hpp"

namespace mainstay::daemon {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

TEST(CheckFiles, NamesEachFileThatAStartWouldRefuse) {
  const fixtures::TemporaryDirectory directory;
  const auto file = [&directory](const char* name) { return (directory.path() / name).string(); };
  const WallTime now = sys::system_clock().wall();
  ASSERT_TRUE(tls::make_authority(directory.path(), "plant", now));
  ASSERT_TRUE(tls::make_node_certificate(directory.path(), {"plant", NodeId{1}}, {}, now));
  ASSERT_TRUE(tls::make_api_certificate(directory.path(), "api", {"localhost"}, now));
  config::Config config;
  config.node_id = 1;
  config.cluster_name = "plant";
  config.tls_ca = file("ca.pem");
  config.tls_certificate = file("node-1.pem");
  config.tls_key = file("node-1.key");
  config.api_tls_certificate = file("api.pem");
  config.api_tls_key = file("api.key");
  EXPECT_THAT(check_files(config), IsEmpty());

  config.cluster_name = "mainstay";
  config.api_tls_key = file("node-1.key");
  std::filesystem::create_directory(directory.path() / "adapters");
  config.adapters_directory = file("adapters");
  std::ofstream{file("adapters/erp.toml")} << "kind = ";
  EXPECT_THAT(check_files(config), ElementsAre(HasSubstr("node-1.pem' is for"), HasSubstr("api"),
                                               HasSubstr("erp.toml:1")));
}

TEST(CheckFiles, TypesOfFilesWithoutAMappingAreNamed) {
  const fixtures::TemporaryDirectory directory;
  config::Config config;
  config.adapters_directory = directory.path().string();
  std::ofstream{directory.path() / "m.json"}
      << R"({"mapping":"m","version":1,"records":[{"collection":"c","key":"/a","value":"."}]})";
  const auto check = [&](const char* type) {
    std::ofstream{directory.path() / "shop.toml"}
        << "kind = \"file\"\n[settings]\ndirectory = \"shop\"\narrival = \"rename\"\n"
           "[[settings.in]]\ntype = \"order\"\npattern = \"*\"\nformat = \"json\"\n"
           "[source]\ntypes = {"
        << type << " = {mapping = \"m.json\", messages = \"events\"}}\n";
    return check_files(config);
  };
  EXPECT_THAT(check("order"), IsEmpty());
  EXPECT_THAT(check("orders"),
              ElementsAre(HasSubstr("type 'order', but this type has no mapping")));
}

TEST(CheckFiles, OnlyAMissingDeclarationStopsTheRehearsal) {
  const fixtures::TemporaryDirectory directory;
  config::Config config;
  config.adapters_directory = directory.path().string();
  std::ofstream{directory.path() / "m.json"}
      << R"({"mapping":"m","version":1,"records":[{"collection":"c","key":"/a","value":"."}]})";
  std::ofstream{directory.path() / "broken.toml"} << "kind = 1\n";
  EXPECT_THAT(missing_declarations(config), IsEmpty());
  std::ofstream{directory.path() / "shop.toml"}
      << "kind = 'file'\nsource.types.order = 'm.json'\n[settings]\ndirectory = 'shop'\n"
         "arrival = 'rename'\nin = [{type = 'order', pattern = '*', format = 'json'}]\n";
  const auto lacks_contract = HasSubstr("[source.types.order]\nmapping = \"m.json\"");
  EXPECT_THAT(missing_declarations(config), ElementsAre(lacks_contract));
  EXPECT_THAT(check_files(config), ElementsAre(HasSubstr("broken"), lacks_contract));
}

TEST(CheckFiles, ASettingThatOnlyAnEventNeedsIsANote) {
  const fixtures::TemporaryDirectory directory;
  config::Config config;
  config.adapters_directory = directory.path().string();
  std::ofstream{directory.path() / "m.json"}
      << R"({"mapping":"m","version":1,"records":[{"collection":"c","key":"/a","value":"."}]})";
  std::ofstream{directory.path() / "shop.toml"}
      << "kind = 'file'\nsource.types.order = {mapping = 'm.json', messages = 'events'}\n"
         "[settings]\ndirectory = 'shop'\narrival = 'settled'\n"
         "in = [{type = 'order', pattern = '*', format = 'csv'}]\n";
  std::vector<std::string> notes;
  EXPECT_THAT(check_files(config, &notes), IsEmpty());
  EXPECT_THAT(notes, ElementsAre(HasSubstr("settings.in.final_line_break")));
  std::ofstream{directory.path() / "shop.toml"}
      << "kind = 'mqtt'\nsource.types.order = {mapping = 'm.json', messages = 'events'}\n"
         "[settings]\nhost = '127.0.0.1'\nusername = 'hub'\n"
         "reports = [{type = 'order', topic = 'r', acknowledge_topic = 'a'}]\n";
  notes.clear();
  EXPECT_THAT(check_files(config, &notes), IsEmpty());
  EXPECT_THAT(notes, ElementsAre(HasSubstr("add ca_file")));
}

TEST(CheckFiles, PlainHttpOutsideLoopbackMustBeDeclared) {
  config::Config config = config::default_config(NodeId{1});
  for (const char* local : {"127.0.0.1:1", "127.1.2.3:1", "[::1]:1", "localhost:1"}) {
    config.api_listen = local;
    EXPECT_TRUE(check_api_encryption(config)) << local;
  }
  for (const char* open : {"0.0.0.0:1", "[::]:1", "192.0.2.1:1", "127.example.org:1"}) {
    config::Config plain = config;
    plain.api_listen = open;
    EXPECT_THAT(check_as_node(plain, ""), testing::Contains(HasSubstr("api.plain_http"))) << open;
    config::Config declared = plain, encrypted = plain;
    declared.api_plain_http = true;
    encrypted.api_tls_certificate = "api.pem";
    EXPECT_TRUE(check_api_encryption(declared) && check_api_encryption(encrypted)) << open;
  }
}

TEST(CheckFiles, AFileThatMayNotBeReadIsNotMissing) {
  const fixtures::TemporaryDirectory directory;
  const std::string file = (directory.path() / "api.pem").string();
  std::ofstream{file} << "x";
  std::filesystem::permissions(file, std::filesystem::perms::none);
  config::Config config;
  config.api_tls_certificate = config.api_tls_key = file;
  const ::uid_t before = ::geteuid();
  if (before == 0) {
    ASSERT_EQ(::seteuid(65534), 0);
  }
  const auto problems = check_files(config);
  if (before == 0) {
    ASSERT_EQ(::seteuid(before), 0);
  }
  EXPECT_THAT(problems, ElementsAre(HasSubstr("Permission denied")));
}

TEST(CheckFiles, WhatIsNotNamedIsNotRead) {
  EXPECT_THAT(check_files(config::Config{}), IsEmpty());
}

}  // namespace
}  // namespace mainstay::daemon
