#include "runtime/backup/places/place.hpp"

#include "tests/unit/backup/backup_fixture.hpp"
#include "tests/unit/backup/place_rules.hpp"

namespace mainstay::backup {
namespace {

using PlaceTest = BackupTest;

TEST_F(PlaceTest, ADirectoryKeepsTheRules) {
  expect_the_rules(place_);
  EXPECT_TRUE(std::filesystem::is_empty(directory_.path()));
}

// An unmounted file system must not be mistaken for an empty repository and written to.
TEST_F(PlaceTest, AMissingRepositoryIsNotMadeByAccident) {
  const auto missing = open_place({file("none").string()}).value();
  EXPECT_EQ(missing->list("").error().code, Errc::not_found);
  EXPECT_EQ(missing->list("folder").error().code, Errc::not_found);
  EXPECT_EQ(missing->put("folder/file", "x").error().code, Errc::not_found);
  EXPECT_FALSE(std::filesystem::exists(file("none")));
  ASSERT_TRUE(missing->make() && missing->make());
  EXPECT_TRUE(missing->put("folder/file", "x"));
}

TEST_F(PlaceTest, UrlsAreChecked) {
  for (const char* wrong : {"", "ftp://host/dir", "sftp://host/dir", "sftp://user@host/dir",
                            "s3://", "s3:///prefix", "s3://bucket"})
    EXPECT_EQ(open_place({wrong}).error().code, Errc::invalid_argument) << wrong;
  for (const char* careless :
       {"sftp://user:secret@host/dir", "s3://key:secret@bucket", "ftp://user:secret@host"})
    EXPECT_THAT(open_place({careless}).error().message, Not(::testing::HasSubstr("secret")));
  PlaceOptions options;
  options.url = "s3://bucket/prefix";
  options.credentials_file = "none";
  EXPECT_EQ(open_place(options).error().code, Errc::invalid_argument) << "no endpoint, no region";
  options.endpoint = "host:9000";
  EXPECT_EQ(open_place(options).error().code, Errc::invalid_argument);
  options.endpoint = "https://127.0.0.1:1";
  EXPECT_EQ(open_place(options).value()->list("").error().code, Errc::not_found) << "the file";
}

// Nothing listens on port 1 of the loopback address.
TEST_F(PlaceTest, AHostThatIsAwayIsUnavailable) {
  write_whole(file("credentials"), "[default]\naws_access_key_id=a\naws_secret_access_key = b\n");
  PlaceOptions s3;
  s3.url = "s3://bucket";
  s3.endpoint = "http://127.0.0.1:1";
  s3.credentials_file = file("credentials").string();
  PlaceOptions sftp;
  sftp.url = "sftp://user@127.0.0.1:1/dir";
  sftp.key_file = sftp.known_hosts = "none";
  s3.retry_for = sftp.retry_for = Millis{0};
  for (const PlaceOptions& options : {s3, sftp}) {
    const auto place = open_place(options).value();
    EXPECT_EQ(place->make().error().code, Errc::unavailable);
    EXPECT_EQ(place->list("").error().code, Errc::unavailable);
    EXPECT_EQ(place->get("a", 1).error().code, Errc::unavailable);
    EXPECT_EQ(place->put("a/b", "x").error().code, Errc::unavailable);
    EXPECT_EQ(place->remove("a").error().code, Errc::unavailable);
  }
}

TEST_F(PlaceTest, AnEntryThatCannotBeInspectedFailsTheListing) {
  ASSERT_TRUE(place_.put("log/one", "1"));
  std::filesystem::create_symlink(file("unmounted"), file("foreign"));
  EXPECT_THAT(names_in(place_, ""), ::testing::ElementsAre("log/"));
  std::filesystem::create_symlink(file("unmounted"), file("log/two"));
  EXPECT_EQ(code_of(place_.list("log")), Errc::unavailable);
}

TEST_F(PlaceTest, OnlyABucketHasEarlierVersions) {
  PlaceOptions options{directory_.path().string()};
  options.original_versions = true;
  EXPECT_EQ(code_of(open_place(options)), Errc::invalid_argument);
}

TEST_F(PlaceTest, WhatCannotBeWrittenLeavesNothing) {
  ASSERT_TRUE(place_.put("file", "x"));
  EXPECT_EQ(place_.put("file/below", "y").error().code, Errc::unavailable);
  // The name becomes too long once the temporary file's suffix is added.
  const std::string too_long(250, 'n');
  EXPECT_FALSE(place_.put(too_long, "z"));
  EXPECT_THAT(names_in(place_, ""), ::testing::ElementsAre("file:1"));
}

}  // namespace
}  // namespace mainstay::backup
