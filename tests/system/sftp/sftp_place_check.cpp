// Tests backup storage on an SFTP server. sftp_server.py runs this program.
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "tests/unit/backup/place_rules.hpp"

namespace mainstay::backup {
namespace {

std::string variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

PlaceOptions options_at(const std::string& directory) {
  PlaceOptions options;
  options.url = variable("SFTP_URL") + variable("SFTP_ROOT") + directory;
  options.key_file = variable("SFTP_KEY");
  options.known_hosts = variable("SFTP_KNOWN_HOSTS");
  return options;
}

TEST(SftpPlace, KeepsTheRules) {
  expect_the_rules(*open_place(options_at("/some/backups")).value());
}

TEST(SftpPlace, AMissingRepositoryIsNotMadeByAccident) {
  const auto place = open_place(options_at("/missing")).value();
  EXPECT_EQ(code_of(place->list("")), Errc::not_found);
  EXPECT_EQ(code_of(place->list("folder")), Errc::not_found);
  EXPECT_EQ(code_of(place->put("folder/file", "x")), Errc::not_found);
  EXPECT_FALSE(std::filesystem::exists(variable("SFTP_ROOT") + "/missing"));
}

TEST(SftpPlace, AFolderThatSomebodyRemovedIsMadeAgain) {
  const auto place = open_place(options_at("/again")).value();
  ASSERT_TRUE(place->make() && place->put("a/b/one", "1"));
  std::filesystem::remove_all(variable("SFTP_ROOT") + "/again/a");
  EXPECT_EQ(code_of(place->put("a/b/two", "2")), std::nullopt);
  EXPECT_THAT(names_in(*place, "a/b"), ::testing::ElementsAre("two:1"));
}

PlaceOptions relayed_options(const char* relay, const std::string& directory) {
  PlaceOptions options = options_at(directory);
  options.url = variable(relay) + variable("SFTP_ROOT") + directory;
  options.known_hosts = variable("SFTP_RELAYED_HOSTS");
  return options;
}

TEST(SftpPlace, BrokenConnectionsAreRetriedAndHideNoFile) {
  const auto place = open_place(relayed_options("SFTP_BREAKING_URL", "/breaking")).value();
  ASSERT_EQ(code_of(place->make()), std::nullopt);
  const std::string content(2'000, 'x');
  std::vector<std::string> names;
  for (int i = 10; i < 30; ++i) {
    const std::string name = std::to_string(i);
    ASSERT_EQ(code_of(place->put("log/" + name, content)), std::nullopt) << name;
    names.push_back(name + ":2000");
    ASSERT_EQ(code_of(place->get("log/none", 1)), Errc::not_found);
    ASSERT_EQ(names_in(*place, "log"), names);
    ASSERT_EQ(place->get("log/" + name, content.size()).value_or(""), content);
  }
}

// Each connection breaks a few bytes later than the one before, so every step of the call is hit.
TEST(SftpPlace, ABrokenConnectionDoesNotMakeAFileLookEmpty) {
  const auto direct = open_place(options_at("/sweeping")).value();
  ASSERT_TRUE(direct->make() && direct->put("full", "123") && direct->put("empty", ""));
  EXPECT_TRUE(direct->has_size("empty", 0).value());
  const auto place = open_place(relayed_options("SFTP_SWEEPING_URL", "/sweeping")).value();
  for (int i = 0; i < 300; ++i) ASSERT_TRUE(place->has_size("full", 3).value()) << i;
}

TEST(SftpPlace, AListingThatHangsFails) {
  const std::filesystem::path root = variable("SFTP_ROOT") + "/hanging";
  std::filesystem::create_directories(root);
  for (int i = 0; i < 400; ++i) std::ofstream{root / std::to_string(i)} << "x";
  PlaceOptions options = relayed_options("SFTP_HANGING_URL", "/hanging");
  options.call_timeout = Millis{2'000};
  options.retry_for = Millis{0};
  EXPECT_EQ(code_of(open_place(options).value()->list("")), Errc::deadline_exceeded);
}

TEST(SftpPlace, AFileThatFindsNoRoomLeavesNothing) {
  const auto place = open_place(options_at("/full")).value();
  ASSERT_TRUE(place->make());
  EXPECT_EQ(code_of(place->put("large", std::string(5'000'000, 'x'))), Errc::storage_full);
  EXPECT_EQ(code_of(place->put("small", "x")), std::nullopt);
  EXPECT_THAT(names_in(*place, ""), ::testing::ElementsAre("small:1"));
}

TEST(SftpPlace, LinksAreListedOrFailTheListing) {
  const auto place = open_place(options_at("/links")).value();
  ASSERT_TRUE(place->make() && place->put("moved/file", "123") && place->put("log/own", "1"));
  const std::filesystem::path root = variable("SFTP_ROOT") + "/links";
  std::filesystem::create_symlink(root / "moved", root / "log/day");
  std::filesystem::create_symlink(root / "moved/file", root / "log/file");
  std::filesystem::create_symlink(root / "none", root / "foreign");
  EXPECT_THAT(names_in(*place, ""), ::testing::ElementsAre("log/", "moved/"));
  EXPECT_THAT(names_in(*place, "log"), ::testing::ElementsAre("day/", "file:3", "own:1"));
  std::filesystem::remove_all(root / "moved");
  EXPECT_FALSE(place->list("log"));
}

TEST(SftpPlace, RsaKeysWorkOrAreNamedAsTheReason) {
  PlaceOptions options = options_at("");
  options.known_hosts = variable("SFTP_RSA_FIRST_HOSTS");
  EXPECT_EQ(code_of(open_place(options).value()->list("")), std::nullopt);
  options.known_hosts = variable("SFTP_ONLY_RSA_HOSTS");
  EXPECT_THAT(names_in(*open_place(options).value(), ""),
              ::testing::ElementsAre(::testing::HasSubstr("only an RSA key")));
  options = options_at("");
  options.key_file = variable("SFTP_RSA_KEY");
  const auto listed = open_place(options).value()->list("");
  // Newer releases of libssh2 can log in with it.
  EXPECT_TRUE(listed || listed.error().message.find("is an RSA key") != std::string::npos);
}

TEST(SftpPlace, OnlyWhoIsTrustedIsAsked) {
  PlaceOptions options = options_at("/any");
  options.key_file = variable("SFTP_OTHER_KEY");
  EXPECT_EQ(code_of(open_place(options).value()->make()), Errc::unauthorized);
  options = options_at("/any");
  options.known_hosts = variable("SFTP_OTHER_HOSTS");
  EXPECT_EQ(code_of(open_place(options).value()->put("file", "x")), Errc::unauthorized);
}

}  // namespace
}  // namespace mainstay::backup
