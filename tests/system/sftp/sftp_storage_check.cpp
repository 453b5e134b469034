// Tests backup storage on an SFTP server. sftp_server.py runs this program.
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "tests/unit/operations/backup/storage_rules.hpp"

namespace mainstay::backup {
namespace {

std::string variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

StorageOptions options_at(const std::string& directory) {
  StorageOptions options;
  options.url = variable("SFTP_URL") + variable("SFTP_ROOT") + directory;
  options.key_file = variable("SFTP_KEY");
  options.known_hosts = variable("SFTP_KNOWN_HOSTS");
  return options;
}

TEST(SftpStorage, KeepsTheRules) {
  expect_the_rules(*open_storage(options_at("/some/backups")).value());
}

TEST(SftpStorage, AMissingRepositoryIsNotMadeByAccident) {
  const auto storage = open_storage(options_at("/missing")).value();
  EXPECT_EQ(code_of(storage->list("")), Errc::not_found);
  EXPECT_EQ(code_of(storage->list("folder")), Errc::not_found);
  EXPECT_EQ(code_of(storage->put("folder/file", "x")), Errc::not_found);
  EXPECT_FALSE(std::filesystem::exists(variable("SFTP_ROOT") + "/missing"));
}

TEST(SftpStorage, AFolderThatSomebodyRemovedIsMadeAgain) {
  const auto storage = open_storage(options_at("/again")).value();
  ASSERT_TRUE(storage->make() && storage->put("a/b/one", "1"));
  std::filesystem::remove_all(variable("SFTP_ROOT") + "/again/a");
  EXPECT_EQ(code_of(storage->put("a/b/two", "2")), std::nullopt);
  EXPECT_THAT(names_in(*storage, "a/b"), ::testing::ElementsAre("two:1"));
}

StorageOptions relayed_options(const char* relay, const std::string& directory) {
  StorageOptions options = options_at(directory);
  options.url = variable(relay) + variable("SFTP_ROOT") + directory;
  options.known_hosts = variable("SFTP_RELAYED_HOSTS");
  return options;
}

TEST(SftpStorage, BrokenConnectionsAreRetriedAndHideNoFile) {
  const auto storage = open_storage(relayed_options("SFTP_BREAKING_URL", "/breaking")).value();
  ASSERT_EQ(code_of(storage->make()), std::nullopt);
  const std::string content(2'000, 'x');
  std::vector<std::string> names;
  for (int i = 10; i < 30; ++i) {
    const std::string name = std::to_string(i);
    ASSERT_EQ(code_of(storage->put("log/" + name, content)), std::nullopt) << name;
    names.push_back(name + ":2000");
    ASSERT_EQ(code_of(storage->get("log/none", 1)), Errc::not_found);
    ASSERT_EQ(names_in(*storage, "log"), names);
    ASSERT_EQ(storage->get("log/" + name, content.size()).value_or(""), content);
  }
}

// Each connection breaks a few bytes later than the one before, so every step of the call is hit.
TEST(SftpStorage, ABrokenConnectionDoesNotMakeAFileLookEmpty) {
  const auto direct = open_storage(options_at("/sweeping")).value();
  ASSERT_TRUE(direct->make() && direct->put("full", "123") && direct->put("empty", ""));
  EXPECT_TRUE(direct->has_size("empty", 0).value());
  const auto storage = open_storage(relayed_options("SFTP_SWEEPING_URL", "/sweeping")).value();
  for (int i = 0; i < 300; ++i) ASSERT_TRUE(storage->has_size("full", 3).value()) << i;
}

TEST(SftpStorage, AListingThatHangsFails) {
  const std::filesystem::path root = variable("SFTP_ROOT") + "/hanging";
  std::filesystem::create_directories(root);
  for (int i = 0; i < 400; ++i) std::ofstream{root / std::to_string(i)} << "x";
  StorageOptions options = relayed_options("SFTP_HANGING_URL", "/hanging");
  options.call_timeout = Millis{2'000};
  options.retry_for = Millis{0};
  EXPECT_EQ(code_of(open_storage(options).value()->list("")), Errc::deadline_exceeded);
}

TEST(SftpStorage, AFileThatFindsNoRoomLeavesNothing) {
  const auto storage = open_storage(options_at("/full")).value();
  ASSERT_TRUE(storage->make());
  EXPECT_EQ(code_of(storage->put("large", std::string(5'000'000, 'x'))), Errc::storage_full);
  EXPECT_EQ(code_of(storage->put("small", "x")), std::nullopt);
  EXPECT_THAT(names_in(*storage, ""), ::testing::ElementsAre("small:1"));
}

TEST(SftpStorage, LinksAreListedOrFailTheListing) {
  const auto storage = open_storage(options_at("/links")).value();
  ASSERT_TRUE(storage->make() && storage->put("moved/file", "123") && storage->put("log/own", "1"));
  const std::filesystem::path root = variable("SFTP_ROOT") + "/links";
  std::filesystem::create_symlink(root / "moved", root / "log/day");
  std::filesystem::create_symlink(root / "moved/file", root / "log/file");
  std::filesystem::create_symlink(root / "none", root / "foreign");
  EXPECT_THAT(names_in(*storage, ""), ::testing::ElementsAre("log/", "moved/"));
  EXPECT_THAT(names_in(*storage, "log"), ::testing::ElementsAre("day/", "file:3", "own:1"));
  std::filesystem::remove_all(root / "moved");
  EXPECT_FALSE(storage->list("log"));
}

TEST(SftpStorage, RsaKeysWorkOrAreNamedAsTheReason) {
  StorageOptions options = options_at("");
  options.known_hosts = variable("SFTP_RSA_FIRST_HOSTS");
  EXPECT_EQ(code_of(open_storage(options).value()->list("")), std::nullopt);
  options.known_hosts = variable("SFTP_ONLY_RSA_HOSTS");
  EXPECT_THAT(names_in(*open_storage(options).value(), ""),
              ::testing::ElementsAre(::testing::HasSubstr("only an RSA key")));
  options = options_at("");
  options.key_file = variable("SFTP_RSA_KEY");
  const auto listed = open_storage(options).value()->list("");
  // Newer releases of libssh2 can log in with it.
  EXPECT_TRUE(listed || listed.error().message.find("is an RSA key") != std::string::npos);
}

TEST(SftpStorage, OnlyWhoIsTrustedIsAsked) {
  StorageOptions options = options_at("/any");
  options.key_file = variable("SFTP_OTHER_KEY");
  EXPECT_EQ(code_of(open_storage(options).value()->make()), Errc::unauthorized);
  options = options_at("/any");
  options.known_hosts = variable("SFTP_OTHER_HOSTS");
  EXPECT_EQ(code_of(open_storage(options).value()->put("file", "x")), Errc::unauthorized);
}

}  // namespace
}  // namespace mainstay::backup
