#include "runtime/operations/backup/storage/storage.hpp"

#include "tests/unit/operations/backup/backup_fixture.hpp"
#include "tests/unit/operations/backup/storage_rules.hpp"

namespace mainstay::backup {
namespace {

using BackupStorageTest = BackupTest;

TEST_F(BackupStorageTest, ADirectoryKeepsTheRules) {
  expect_the_rules(storage_);
  EXPECT_TRUE(std::filesystem::is_empty(directory_.path()));
}

// An unmounted file system must not be mistaken for an empty repository and written to.
TEST_F(BackupStorageTest, AMissingRepositoryIsNotMadeByAccident) {
  const auto missing = open_storage({file("none").string()}).value();
  EXPECT_EQ(missing->list("").error().code, Errc::not_found);
  EXPECT_EQ(missing->list("folder").error().code, Errc::not_found);
  EXPECT_EQ(missing->put("folder/file", "x").error().code, Errc::not_found);
  EXPECT_FALSE(std::filesystem::exists(file("none")));
  ASSERT_TRUE(missing->make() && missing->make());
  EXPECT_TRUE(missing->put("folder/file", "x"));
}

TEST_F(BackupStorageTest, UrlsAreChecked) {
  for (const char* wrong : {"", "ftp://host/dir", "sftp://host/dir", "sftp://user@host/dir",
                            "s3://", "s3:///prefix", "s3://bucket"})
    EXPECT_EQ(open_storage({wrong}).error().code, Errc::invalid_argument) << wrong;
  for (const char* careless :
       {"sftp://user:secret@host/dir", "s3://key:secret@bucket", "ftp://user:secret@host"})
    EXPECT_THAT(open_storage({careless}).error().message, Not(::testing::HasSubstr("secret")));
  StorageOptions options;
  options.url = "s3://bucket/prefix";
  options.credentials_file = "none";
  EXPECT_EQ(open_storage(options).error().code, Errc::invalid_argument) << "no endpoint, no region";
  options.endpoint = "host:9000";
  EXPECT_EQ(open_storage(options).error().code, Errc::invalid_argument);
  options.endpoint = "https://127.0.0.1:1";
  EXPECT_EQ(open_storage(options).value()->list("").error().code, Errc::not_found) << "the file";
}

// Nothing listens on port 1 of the loopback address.
TEST_F(BackupStorageTest, AHostThatIsAwayIsUnavailable) {
  write_whole(file("credentials"), "[default]\naws_access_key_id=a\naws_secret_access_key = b\n");
  StorageOptions s3;
  s3.url = "s3://bucket";
  s3.endpoint = "http://127.0.0.1:1";
  s3.credentials_file = file("credentials").string();
  StorageOptions sftp;
  sftp.url = "sftp://user@127.0.0.1:1/dir";
  sftp.key_file = sftp.known_hosts = "none";
  s3.retry_for = sftp.retry_for = Millis{0};
  for (const StorageOptions& options : {s3, sftp}) {
    const auto storage = open_storage(options).value();
    EXPECT_EQ(storage->make().error().code, Errc::unavailable);
    EXPECT_EQ(storage->list("").error().code, Errc::unavailable);
    EXPECT_EQ(storage->get("a", 1).error().code, Errc::unavailable);
    EXPECT_EQ(storage->put("a/b", "x").error().code, Errc::unavailable);
    EXPECT_EQ(storage->remove("a").error().code, Errc::unavailable);
  }
}

TEST_F(BackupStorageTest, AnEntryThatCannotBeInspectedFailsTheListing) {
  ASSERT_TRUE(storage_.put("log/one", "1"));
  std::filesystem::create_symlink(file("unmounted"), file("foreign"));
  EXPECT_THAT(names_in(storage_, ""), ::testing::ElementsAre("log/"));
  std::filesystem::create_symlink(file("unmounted"), file("log/two"));
  EXPECT_EQ(code_of(storage_.list("log")), Errc::unavailable);
}

TEST_F(BackupStorageTest, OnlyABucketHasEarlierVersions) {
  StorageOptions options{directory_.path().string()};
  options.original_versions = true;
  EXPECT_EQ(code_of(open_storage(options)), Errc::invalid_argument);
}

TEST_F(BackupStorageTest, WhatCannotBeWrittenLeavesNothing) {
  ASSERT_TRUE(storage_.put("file", "x"));
  EXPECT_EQ(storage_.put("file/below", "y").error().code, Errc::unavailable);
  // The name becomes too long once the temporary file's suffix is added.
  const std::string too_long(250, 'n');
  EXPECT_FALSE(storage_.put(too_long, "z"));
  EXPECT_THAT(names_in(storage_, ""), ::testing::ElementsAre("file:1"));
}

}  // namespace
}  // namespace mainstay::backup
