// Tests backup storage in S3. s3_test.py starts the servers and runs this program, passing their
// addresses in environment variables.
#include <chrono>
#include <cstdlib>
#include <fstream>

#include <gmock/gmock.h>

#include "runtime/operations/backup/format/set.hpp"
#include "tests/unit/operations/backup/manifest_fixture.hpp"
#include "tests/unit/operations/backup/storage_rules.hpp"

namespace mainstay::backup {
namespace {

using ::testing::HasSubstr;

std::string env(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

StorageOptions options_of(const std::string& url) {
  StorageOptions options;
  options.url = url;
  options.endpoint = env("S3_ENDPOINT");
  options.region = env("S3_REGION");
  options.credentials_file = env("S3_CREDENTIALS");
  options.call_timeout = Millis{5'000};
  return options;
}

std::unique_ptr<Storage> bucket(const std::string& url) {
  return open_storage(options_of(url)).value();
}

std::unique_ptr<Storage> impatient(const std::string& url) {
  StorageOptions options = options_of(url);
  options.retry_for = Millis{200};
  return open_storage(options).value();
}

// Writes `count` files, and returns their names and sizes in the format of names_in().
std::vector<std::string> fill(Storage& storage, int count) {
  std::vector<std::string> names;
  for (int i = 10; i < 10 + count; ++i) {
    EXPECT_EQ(code_of(storage.put("many/" + std::to_string(i), "x")), std::nullopt) << i;
    names.push_back(std::to_string(i) + ":1");
  }
  return names;
}

// The tests of the S3 suite run against every server.
TEST(S3, ABucketKeepsTheRules) {
  const bool has_conditions = env("S3_WITHOUT_CONDITIONS").empty();
  expect_the_rules(*bucket("s3://plain"), has_conditions);
  expect_the_rules(*bucket("s3://plain/a prefix/with+signs&more/"), has_conditions);
}

TEST(S3, WhoeverHasNoRightIsRefused) {
  StorageOptions options = options_of("s3://plain");
  options.credentials_file = env("S3_OTHER_CREDENTIALS");
  EXPECT_EQ(code_of(open_storage(options).value()->list("")), Errc::unauthorized);
  EXPECT_EQ(code_of(bucket("s3://missing")->make()), Errc::not_found);
}

// The S3StandIn tests run only against the project's own mock server. The s3rver emulator does not
// list a folder that contains only folders.
TEST(S3StandIn, HoldsABackup) {
  const auto storage = bucket("s3://v1/backups");
  const SecretKey key = SecretKey::generate();
  {
    const auto writer = SetWriter::create(*storage, some_manifest(), {key.recipient()}).value();
    ASSERT_TRUE(writer->add({0, "key", "value"}) && writer->finish());
  }
  const auto sets = list_sets(*storage).value();
  ASSERT_EQ(sets.size(), 1U);
  SetReader reader = SetReader::open(*storage, sets.front(), {key}).value();
  EXPECT_EQ(reader.next().value()->value, "value");
}

TEST(S3StandIn, TheServersWordsReachPeople) {
  StorageOptions options = options_of("s3://plain");
  options.region = "elsewhere-1";
  const auto listed = open_storage(options).value()->list("");
  EXPECT_EQ(code_of(listed), Errc::unauthorized);
  EXPECT_THAT(listed.error().message, HasSubstr("expecting 'here-1'"));
}

TEST(S3StandIn, ALockedBucketKeepsWhatItHas) {
  const auto storage = bucket("s3://locked");
  ASSERT_EQ(code_of(storage->put("file", "x")), std::nullopt);
  EXPECT_EQ(code_of(storage->remove("file")), Errc::unauthorized);
  EXPECT_EQ(storage->get("file", 1).value(), "x");
  EXPECT_EQ(code_of(storage->put("file", "y")), Errc::already_exists);
}

TEST(S3StandIn, AServerWithoutConditionsIsWrittenToAnyway) {
  const auto storage = bucket("s3://old");
  EXPECT_EQ(code_of(storage->put("one", "1")), std::nullopt);
  EXPECT_EQ(code_of(storage->put("two", "2")), std::nullopt);
  EXPECT_EQ(code_of(storage->put("two", "3")), Errc::already_exists);
  EXPECT_EQ(storage->get("two", 1).value(), "2");
}

TEST(S3StandIn, LaterAndNeverAreDifferent) {
  EXPECT_EQ(code_of(bucket("s3://full")->put("file", "x")), Errc::storage_full);
  EXPECT_EQ(code_of(impatient("s3://busy")->put("file", "x")), Errc::unavailable);
  StorageOptions options = options_of("s3://silent");
  options.retry_for = Millis{0};
  options.call_timeout = Millis{300};
  const auto begin = std::chrono::steady_clock::now();
  EXPECT_EQ(code_of(open_storage(options).value()->put("file", "x")), Errc::deadline_exceeded);
  EXPECT_LT(std::chrono::steady_clock::now() - begin, std::chrono::seconds{10});
}

TEST(S3StandIn, ThrottlingAndBrokenConnectionsAreRetried) {
  const auto storage = bucket("s3://flaky");
  expect_the_rules(*storage);
  // The listing needs more pages than the server serves between two injected faults.
  const std::vector<std::string> names = fill(*storage, 14);
  EXPECT_EQ(names_in(*storage, "many"), names);
}

TEST(S3StandIn, AServerThatListsByMarkersIsListedCompletely) {
  const auto storage = bucket("s3://v1");
  const std::vector<std::string> names = fill(*storage, 10);
  EXPECT_EQ(names_in(*storage, "many"), names);
}

TEST(S3StandIn, AnErrorWithStatus200IsNotAWrite) {
  const auto done = impatient("s3://lying")->put("file", "x");
  ASSERT_EQ(code_of(done), Errc::unavailable);
  EXPECT_THAT(done.error().message, HasSubstr("nothing was stored"));
}

TEST(S3StandIn, AListingThatStallsFails) {
  StorageOptions options = options_of("s3://silent");
  options.call_timeout = Millis{300};
  options.retry_for = Millis{0};
  const auto listed = open_storage(options).value()->list("");
  ASSERT_EQ(code_of(listed), Errc::deadline_exceeded);
  EXPECT_THAT(listed.error().message, HasSubstr("stalled"));
}

TEST(S3StandIn, RedirectsAreFollowedOrExplained) {
  expect_the_rules(*bucket("s3://moved/prefix"));
  const auto listed = bucket("s3://far")->list("");
  ASSERT_EQ(code_of(listed), Errc::invalid_argument);
  EXPECT_THAT(listed.error().message, HasSubstr("the region far-1"));
}

TEST(S3StandIn, AVirtualHostIsReachedThroughAProxyWithANamedProfile) {
  StorageOptions options = options_of("s3://plain/virtual");
  options.proxy = options.endpoint;
  options.endpoint = "http://localhost:1";  // Nothing listens there.
  options.addressing = "virtual";
  const auto refused = open_storage(options).value()->list("");
  ASSERT_EQ(code_of(refused), Errc::unauthorized);
  EXPECT_THAT(refused.error().message, HasSubstr("proxy_password"));

  options.profile = "backup";
  options.credentials_file = env("S3_SCRATCH") + "/profiles";
  std::ofstream{options.credentials_file}
      << std::ifstream{env("S3_OTHER_CREDENTIALS")}.rdbuf()
      << "[backup]\naws_access_key_id = KEYID\naws_secret_access_key = secret/with+signs\n"
         "proxy_user = user\nproxy_password = pass word";
  expect_the_rules(*open_storage(options).value());
}

TEST(S3StandIn, MissingCredentialsAreNotAMissingFile) {
  StorageOptions options = options_of("s3://plain");
  options.credentials_file = env("S3_SCRATCH") + "/none";
  EXPECT_EQ(code_of(open_storage(options).value()->get("file", 1)), Errc::unauthorized);
}

TEST(S3StandIn, EarlierVersionsAreReadOnly) {
  StorageOptions options = options_of("s3://plain");
  options.original_versions = true;
  const auto storage = open_storage(options).value();
  EXPECT_EQ(code_of(storage->put("file", "x")), Errc::invalid_argument);
  EXPECT_EQ(code_of(storage->remove("file")), Errc::invalid_argument);
}

TEST(S3StandIn, OnlyATrustedServerIsAsked) {
  StorageOptions options = options_of("s3://plain");
  options.endpoint = env("S3_TLS_ENDPOINT");
  EXPECT_EQ(code_of(open_storage(options).value()->list("")), Errc::unauthorized);
  options.ca_file = env("S3_CA");
  expect_the_rules(*open_storage(options).value());
}

}  // namespace
}  // namespace mainstay::backup
