#include "runtime/operations/backup/storage/s3_listing.hpp"

#include <gmock/gmock.h>

#include "runtime/base/time_text.hpp"

namespace mainstay::backup {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::Pair;

std::string element(const std::string& name, const std::string& content) {
  return "<" + name + ">" + content + "</" + name + ">";
}

std::string object(const std::string& key) {
  return element("Contents", element("Key", key) + element("Size", "1"));
}

std::string folder_page(const std::string& truncated, const std::string& content) {
  return element("ListBucketResult", element("IsTruncated", truncated) + content);
}

TEST(S3FolderListing, ContinuesByTokenByMarkerOrAfterTheLastKey) {
  S3FolderListing listing{"p/"};
  ASSERT_TRUE(listing.add_page(
      folder_page("true", object("p/") + object("p/a") + element("NextContinuationToken", "T"))));
  EXPECT_THAT(listing.query(), Contains(Pair("continuation-token", "T")));
  ASSERT_TRUE(listing.add_page(folder_page("true", object("p/b") + element("NextMarker", "M"))));
  ASSERT_FALSE(listing.is_complete());
  EXPECT_EQ(listing.query(), (S3Query{{"delimiter", "/"}, {"marker", "M"}, {"prefix", "p/"}}));
  ASSERT_TRUE(listing.add_page(
      folder_page("true", element("CommonPrefixes", element("Prefix", "p/d/")) + object("p/c"))));
  EXPECT_THAT(listing.query(), Contains(Pair("marker", "p/d/")));
  ASSERT_TRUE(listing.add_page(folder_page("false", object("p/d/deeper"))));
  EXPECT_TRUE(listing.is_complete());
  EXPECT_THAT(listing.files(), ElementsAre(StorageEntry{"a", 1}, StorageEntry{"b", 1},
                                           StorageEntry{"c", 1}, StorageEntry{"d", 0, true}));
}

TEST(S3FolderListing, AFullPageThatDoesNotSayIsNotTheLast) {
  S3FolderListing listing{""};
  ASSERT_TRUE(listing.add_page(folder_page("", element("MaxKeys", "1") + object("a"))));
  EXPECT_FALSE(listing.is_complete());
}

TEST(S3FolderListing, APageThatCannotBeTrustedFails) {
  const std::string whole = folder_page("false", object("p/a"));
  for (const std::string& page :
       {std::string{}, std::string{"<html></html>"}, whole.substr(0, whole.size() - 19),
        folder_page("true", ""), folder_page("false", object("p%2Fa")),
        folder_page("false", element("Contents", element("Key", "p/a")))}) {
    S3FolderListing listing{"p/"};
    EXPECT_FALSE(listing.add_page(page)) << page;
    EXPECT_FALSE(listing.is_complete());
  }
}

TEST(S3FolderListing, AServerThatRepeatsPagesFails) {
  S3FolderListing listing{""};
  ASSERT_TRUE(listing.add_page(folder_page("true", object("a"))));
  EXPECT_FALSE(listing.add_page(folder_page("true", object("a"))));
  ASSERT_TRUE(listing.add_page(folder_page("true", object("b"))));
  EXPECT_FALSE(listing.add_page(folder_page("true", object("a"))));
}

// Returns the XML of one object version. Its version ID is `hour` followed by `suffix`.
std::string version(const char* kind, const std::string& name, const std::string& hour,
                    const std::string& suffix = "") {
  return element(kind, element("Key", "p/" + name) + element("VersionId", hour + suffix) +
                           element("LastModified", "2030-01-01T" + hour + ":00:00Z") +
                           element("Size", "1"));
}

S3VersionListing attacked_bucket(std::optional<WallTime> as_of) {
  S3VersionListing listing{"p/", as_of};
  EXPECT_TRUE(listing.add_page(element(
      "ListVersionsResult",
      element("IsTruncated", "true") + element("NextKeyMarker", "p/log/overwritten") +
          element("NextVersionIdMarker", "12") + version("DeleteMarker", "log/deleted", "12") +
          version("Version", "log/deleted", "10") + version("Version", "log/overwritten", "12"))));
  EXPECT_THAT(listing.query(), Contains(Pair("version-id-marker", "12")));
  EXPECT_TRUE(listing.add_page(
      element("ListVersionsResult",
              element("IsTruncated", "false") + version("Version", "log/overwritten", "10") +
                  version("Version", "new/later", "13") + version("Version", "old/pruned", "08") +
                  version("Version", "same", "10", "b") + version("Version", "same", "10", "a") +
                  version("DeleteMarker", "old/pruned", "09"))));
  EXPECT_TRUE(listing.is_complete());
  return listing;
}

TEST(S3VersionListing, ShowsTheBucketAsOfATime) {
  const S3VersionListing listing = attacked_bucket(time_of("2030-01-01T11:00:00.000Z"));
  EXPECT_THAT(listing.files_in(""),
              ElementsAre(StorageEntry{"log", 0, true}, StorageEntry{"same", 1}));
  EXPECT_THAT(listing.files_in("log/"),
              ElementsAre(StorageEntry{"deleted", 1}, StorageEntry{"overwritten", 1}));
  EXPECT_EQ(listing.find("log/overwritten")->id, "10");
  EXPECT_EQ(listing.find("same")->id, "10b");
  EXPECT_EQ(listing.find("old/pruned"), nullptr);
  EXPECT_EQ(listing.find("new/later"), nullptr);
}

TEST(S3VersionListing, ShowsTheFirstVersionOfEveryObject) {
  const S3VersionListing listing = attacked_bucket(std::nullopt);
  EXPECT_EQ(listing.files_in("").size(), 4U);
  EXPECT_EQ(listing.find("log/deleted")->id, "10");
  EXPECT_EQ(listing.find("log/overwritten")->id, "10");
  EXPECT_EQ(listing.find("same")->id, "10a");
  EXPECT_EQ(listing.last_replaced_at(), time_of("2030-01-01T12:00:00.000Z"));
}

TEST(S3VersionListing, AnIncompleteOrUnversionedListingFails) {
  S3VersionListing listing{"", std::nullopt};
  EXPECT_FALSE(listing.add_page(element("ListVersionsResult", element("IsTruncated", "true"))));
  EXPECT_FALSE(listing.add_page(folder_page("false", object("a"))));
}

}  // namespace
}  // namespace mainstay::backup
