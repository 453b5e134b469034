// Tests the commands that take their repository and recovery key from the context.
#include "tests/unit/tool/restore_fixture.hpp"

namespace mainstay::tool::restore_tests {
namespace {

class BackupContextTest : public RestoreTest {
 protected:
  void write_context(const std::string& settings) const {
    store::write_whole(path("context.toml"), settings);
  }
  void write_complete_context() const {
    write_context("repository = \"~/backups\"\nidentity = \"~/key\"\n");
  }
  Ran in_context(const std::vector<std::string>& arguments) const {
    return run_tool(arguments, {{"MAINSTAY_ENDPOINTS", node_now_.address()},
                                {"MAINSTAY_CONTEXT_FILE", path("context.toml")},
                                {"HOME", directory_.path().string()}});
  }
};

TEST_F(BackupContextTest, TheContextSuppliesTheRepositoryAndTheKey) {
  write_complete_context();
  const Ran listed = in_context({"backup", "list"});
  EXPECT_EQ(listed.out, ok({"backup", "list", path("backups")}));
  EXPECT_THAT(listed.err, HasSubstr("using the context's repository " + path("backups")));
  for (const std::vector<std::string>& arguments :
       {std::vector<std::string>{"backup", "verify"},
        {"backup", "verify", path("backups")},
        {"restore", "plan", "--nodes", "1", "--out", "-"},
        {"restore", "open", "--dry-run"}}) {
    const Ran ran = in_context(arguments);
    EXPECT_EQ(ran.code, 0) << testing::PrintToString(arguments) << ran.err;
  }
}

TEST_F(BackupContextTest, TheCommandLineTakesPrecedence) {
  write_context("repository = \"~/other\"\nidentity = \"~/other.key\"\n");
  EXPECT_EQ(in_context({"backup", "verify", path("backups"), "--identity", path("key")}).code, 0);
  write_complete_context();
  EXPECT_NE(in_context({"restore", "open", "--from", "", "--dry-run"}).code, 0);
}

TEST_F(BackupContextTest, TheShortIdOfStatusSelectsTheCluster) {
  const std::string id = to_string(store::test_cluster);
  EXPECT_EQ(entry_of({"--cluster", id.substr(0, 8)}), entry_of({"--cluster", id}));
}

TEST_F(BackupContextTest, PruneAndRetireNeedTheRepository) {
  write_complete_context();
  for (const std::vector<std::string>& arguments :
       {std::vector<std::string>{"backup", "prune", "--keep", "30d"},
        {"backup", "retire", "--cluster", to_string(store::test_cluster)}}) {
    const Ran ran = in_context(arguments);
    EXPECT_EQ(ran.code, 2);
    EXPECT_THAT(ran.err, HasSubstr("the argument REPOSITORY is required"));
  }
}

TEST_F(BackupContextTest, AnOmittedOptionalRepositoryKeepsItsMeaning) {
  write_complete_context();
  std::vector<std::string> restore{"restore", "record", "orders", "A-1", "--entry", "2"};
  EXPECT_EQ(in_context(restore).err, tool(restore).err);
  restore.insert(restore.end(), {"--from", path("backups"), "--dry-run"});
  EXPECT_EQ(in_context(restore).code, 0);
  expect_refused(restore, Errc::invalid_argument, "--identity is required");
}

TEST_F(BackupContextTest, WithoutAContextTheUsageErrorNamesTheSetting) {
  expect_refused({"backup", "list"}, Errc::invalid_argument,
                 "the argument REPOSITORY is required, because the context has no `repository`");
  expect_refused({"drill", "moment", "--at", "2023-11-14T22:13:22Z"}, Errc::invalid_argument,
                 "--from is required");
}

TEST_F(BackupContextTest, TheContextOfADeploymentUsesItsDirectory) {
  std::filesystem::create_directory(path("share"));
  ok({"deploy", "--hosts", "127.0.0.1,127.0.0.2,127.0.0.3", "--output", path("plant"), "--backup",
      path("share")});
  write_context("[plant]\nca = \"~/plant/ca.pem\"\ntoken_file = \"~/plant/token\"\n");
  close();
  const auto key = backup::read_key_file(path("plant/recovery.key")).value().front();
  const Ran rescued = in_context({"--context", "plant", "backup", "rescue", path("node"),
                                  "--recipient", key.recipient().text()});
  open();
  EXPECT_EQ(rescued.code, 0) << rescued.err;
  const Ran verified = in_context({"--context", "plant", "backup", "verify"});
  EXPECT_EQ(verified.code, 0) << verified.err;
  EXPECT_THAT(verified.err, HasSubstr(path("share")));
  EXPECT_EQ(in_context({"backup", "verify"}).code, 2) << "the default context knows neither";
}

}  // namespace
}  // namespace mainstay::tool::restore_tests
