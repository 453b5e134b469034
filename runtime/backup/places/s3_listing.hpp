// Collects the pages of an S3 listing. A listing counts as complete only when the server has said
// that no page follows. Private to runtime/backup. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/backup/places/place.hpp"

namespace mainstay::backup {

using S3Query = std::map<std::string, std::string>;

// The query of the next request, for both kinds of listing.
class S3Pages {
 public:
  bool is_complete() const { return is_complete_; }
  const S3Query& query() const { return query_; }

 protected:
  explicit S3Pages(S3Query first) : query_{std::move(first)} {}
  // Nothing: the last page was read. Errors: unavailable if that page was requested before.
  Result<void> continue_with(std::optional<S3Query> next);

 private:
  S3Query query_;
  std::set<S3Query> requested_;
  bool is_complete_ = false;
};

// One folder, by ListObjectsV2. Falls back to ListObjects if the server sends no continuation
// token.
class S3FolderListing : public S3Pages {
 public:
  // `prefix` is empty or ends with '/'.
  explicit S3FolderListing(std::string prefix);

  // Errors: unavailable if the page is invalid or cannot be continued. It may be requested again.
  Result<void> add_page(std::string_view xml);
  std::vector<PlacedFile> files() const;

 private:
  const std::string prefix_;
  std::map<std::string, std::uint64_t> sizes_;  // By name after the prefix. Folders end with '/'.
};

// All versions below a prefix, by ListObjectVersions. Chooses one version of each object: the one
// that was current at `as_of`, or without a time the first that was written.
class S3VersionListing : public S3Pages {
 public:
  struct Version {
    std::string id;
    WallTime written_at;
    std::uint64_t bytes = 0;
    bool is_delete_marker = false;
  };

  S3VersionListing(std::string prefix, std::optional<WallTime> as_of);

  // Errors: as S3FolderListing::add_page().
  Result<void> add_page(std::string_view xml);
  // `folder` is relative to the prefix, and is empty or ends with '/'.
  std::vector<PlacedFile> files_in(const std::string& folder) const;
  // Null if the object did not exist.
  const Version* find(const std::string& name) const;
  // When an object was last deleted or overwritten, according to the pages so far.
  std::optional<WallTime> last_replaced_at() const { return last_replaced_at_; }

 private:
  void consider(const std::string& name, Version version, bool is_latest);

  const std::string prefix_;
  const std::optional<WallTime> as_of_;
  std::map<std::string, Version> chosen_;
  std::optional<WallTime> last_replaced_at_;
};

}  // namespace mainstay::backup
