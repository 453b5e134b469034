// Tests the files and checks of `deploy --backup`, `--join` and `--restore`.
// tests/system/deploy/pair_test.py runs these commands against real hosts.
#include "runtime/tool/deploy/deploy_backup.hpp"
#include "runtime/tool/deploy/deploy_data.hpp"
#include "runtime/tool/deploy/deploy_definitions.hpp"
#include "runtime/tool/deploy/toml_edit.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class DeployPairTest : public ToolTest {
 protected:
  void write_north() {
    std::filesystem::create_directory(path("share"));
    ok({"deploy", "--hosts", "127.0.0.1,127.0.0.2,127.0.0.3", "--output", path("north"), "--backup",
        path("share")});
  }
};

TEST_F(DeployPairTest, NoParcelHasARecoveryKey) {
  write_north();
  const SiteBackup first = backup_in(path("north")).value();
  EXPECT_EQ(first.recipients.size(), 2U);
  EXPECT_EQ(read_file(path("north/node-1/share")), path("share"));
  EXPECT_THAT(read_file(path("north/node-1/etc/services/backup.toml")), HasSubstr("age1"));
  for (const auto& file : std::filesystem::recursive_directory_iterator{path("north/node-1")}) {
    if (!file.is_regular_file()) continue;
    EXPECT_THAT(read_file(file.path()), testing::Not(HasSubstr("AGE-SECRET-KEY"))) << file.path();
  }

  std::filesystem::remove(path("north/recovery.key"));
  write_north();
  EXPECT_EQ(backup_in(path("north")).value().recipients, first.recipients);
  EXPECT_EQ(find_recovery_key("", {path("north")}, first).value(), path("north/spare.key"));
}

TEST_F(DeployPairTest, TheCredentialsOfTheRepositoryServeTheHostsAndThisMachine) {
  write_north();
  backup::StorageOptions storage{"s3://plant/backups"};
  storage.credentials_file = write_file("credentials", "secret");
  ASSERT_TRUE(define_backup(storage, path("north"), {}));
  EXPECT_THAT(read_file(path("north/services/backup.toml")),
              HasSubstr("s3_credentials = \"/etc/mainstay/services/backup.s3_credentials\""));
  std::filesystem::rename(path("north"), path("moved"));
  EXPECT_EQ(read_file(backup_in(path("moved")).value().storage.credentials_file), "secret");
  EXPECT_THAT(define_backup(storage, path("moved"), {}).value(), testing::IsEmpty());
}

TEST_F(DeployPairTest, ACredentialFileThatIsDeployedAnywayIsNotCopied) {
  write_north();
  backup::StorageOptions storage{"s3://plant/backups"};
  storage.credentials_file = write_file("north/services/key", "old");
  std::filesystem::copy(path("north"), path("draft"), std::filesystem::copy_options::recursive);
  for (const char* name : {"north", "draft"}) {
    const std::filesystem::path folder = path(name);
    EXPECT_THAT(define_backup(storage, folder, {}, path("north")).value(),
                testing::ElementsAre("services/backup.toml"));
    EXPECT_EQ(backup_in(folder).value().storage.credentials_file,
              (folder / "services/key").string());
  }
}

TEST_F(DeployPairTest, ARegionReplacesOnlyWhatItsDirectoryNames) {
  write_north();
  std::filesystem::create_directories(path("south/adapters"));
  const std::string shared =
      "kind = 'http'\n[[export]]\nfactor = 1.5\n'a.b' = ['仓\"库\\']\n[settings]\ntries = 3\n";
  write_file("north/adapters/wms.toml", shared + "url = 'north'\n");
  write_file("south/adapters/wms.toml", "settings.url = 'south'\n");
  write_file("north/adapters/order.json", "mapping");
  write_file("north/adapters/password", "of north");
  write_file("south/adapters/password", "of south");
  write_file("north/services/nightly.toml",
             "kind = 'drill'\nsettings.identity = '/etc/mainstay/services/drill.key'\n");
  write_file("north/services/drill.key", "key");
  ASSERT_TRUE(gather_definitions(path("south"), path("north"), path("all")));
  EXPECT_EQ(read_toml_file(path("all/adapters/wms.toml")).value(),
            read_toml_file(write_file("expected", shared + "url = 'south'\n")).value());
  EXPECT_EQ(read_file(path("all/adapters/order.json")), "mapping");
  EXPECT_EQ(read_file(path("all/adapters/password")), "of south");
  EXPECT_TRUE(std::filesystem::is_empty(path("all/services")));
  EXPECT_FALSE(gather_definitions(path("south"), path("lost"), path("none")));
}

TEST_F(DeployPairTest, HostsCanChangePlaces) {
  write_north();
  ASSERT_TRUE(move_folder_to(path("north"), hosts_of({"127.0.0.2", "127.0.0.1", "::1"}).value()));
  EXPECT_THAT(api_addresses_in(path("north")).value(),
              testing::ElementsAre("127.0.0.2:7400", "127.0.0.1:7400", "[::1]:7400"));
  EXPECT_FALSE(std::filesystem::exists(path("north/api.pem")));
}

TEST_F(DeployPairTest, ClocksAndPortsAreChecked) {
  write_north();
  HostSurveys found;
  const auto all = hosts_of({"a", "b", "c"}).value();
  for (const DeployHost& host : all)
    found.push_back({host, configuration_in(path("north"), host.node).value()});
  found[0].ports = {{"127.0.0.1:7400", "closed"}, {"127.0.0.2:7401", "open"}};
  // A high upper bound alone may be due to a slow connection, and does not prove clock skew.
  found[1].ahead_max = Millis{9000};
  EXPECT_TRUE(check_clocks_and_ports(found));
  found[1].ahead_min = Millis{8000};
  found[0].ports = {{"127.0.0.1:7400", "open"}, {"127.0.0.2:7401", "blocked"}};
  EXPECT_THAT(check_clocks_and_ports(found).error().message,
              AllOf(HasSubstr("the clock of b is 8 s ahead of that of a"),
                    HasSubstr("another program listens on 127.0.0.1:7400"),
                    HasSubstr("a cannot connect to 127.0.0.2:7401")));
}

TEST_F(DeployPairTest, OptionsThatWouldBeIgnoredAreRejected) {
  for (const char* option : {"--replace", "--resume", "--accept-loss", "--entry=5", "--s3-region=x",
                             "--arbiter=127.0.0.4", "--backup=relative"})
    EXPECT_EQ(tool({"deploy", "--hosts", "a,b,c", "--output", path("out"), option}).code, 2)
        << option;
  EXPECT_FALSE(std::filesystem::exists(path("out")));
}

}  // namespace
}  // namespace mainstay::tool
