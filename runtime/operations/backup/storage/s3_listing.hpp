// Collects the pages of an S3 listing. A listing is complete only when a response shows that no
// page follows. This header is private to runtime/operations/backup. The classes do no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::backup {

using S3Query = std::map<std::string, std::string>;

// The base class of both kinds of listing. It holds the query that requests the next page.
class S3Pages {
 public:
  bool is_complete() const { return is_complete_; }
  const S3Query& query() const { return query_; }

 protected:
  explicit S3Pages(S3Query first) : query_{std::move(first)} {}
  // Sets the query for the next page. An empty `next` means that the last page was read. Fails with
  // `unavailable` if the same page was requested before.
  Result<void> continue_with(std::optional<S3Query> next);

 private:
  S3Query query_;
  std::set<S3Query> requested_;
  bool is_complete_ = false;
};

// Lists one folder with ListObjectsV2. It falls back to ListObjects if the server sends no
// continuation token.
class S3FolderListing : public S3Pages {
 public:
  // `prefix` is empty or ends with '/'.
  explicit S3FolderListing(std::string prefix);

  // Adds a response to the listing. Fails with `unavailable` if the page is invalid or gives no way
  // to continue. The caller may then request the page again.
  Result<void> add_page(std::string_view xml);
  std::vector<StorageEntry> files() const;

 private:
  const std::string prefix_;
  // File sizes, keyed by the name without the prefix. Folder names end with '/'.
  std::map<std::string, std::uint64_t> sizes_;
};

// Lists all object versions under a prefix with ListObjectVersions, and chooses one version of each
// object. If `as_of` is set, it chooses the version that was current at that time. Otherwise it
// chooses the first version that was written.
class S3VersionListing : public S3Pages {
 public:
  struct Version {
    std::string id;
    WallTime written_at;
    std::uint64_t bytes = 0;
    bool is_delete_marker = false;
  };

  S3VersionListing(std::string prefix, std::optional<WallTime> as_of);

  // Adds a response to the listing. The errors are those of S3FolderListing::add_page().
  Result<void> add_page(std::string_view xml);
  // `folder` is relative to the prefix, and is empty or ends with '/'.
  std::vector<StorageEntry> files_in(const std::string& folder) const;
  // Returns the chosen version of an object, or null if the object did not exist.
  const Version* find(const std::string& name) const;
  // Returns the last time at which an object was deleted or overwritten, according to the pages
  // added so far.
  std::optional<WallTime> last_replaced_at() const { return last_replaced_at_; }

 private:
  // Records one listed version of the object `name`, and chooses it if it fits best so far.
  // `is_latest` is the server's flag for the object's current version.
  void consider(const std::string& name, Version version, bool is_latest);

  const std::string prefix_;
  const std::optional<WallTime> as_of_;
  std::map<std::string, Version> chosen_;
  std::optional<WallTime> last_replaced_at_;
};

}  // namespace mainstay::backup
