// Stores backups in an S3 bucket, by implementing Storage (the backup storage interface). All
// object names begin with the prefix from the URL. In a versioned bucket, remove() only adds a
// delete marker. StorageOptions::as_of and StorageOptions::original_versions give a read-only view
// of earlier versions.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "runtime/operations/backup/storage/s3_signature.hpp"
#include "runtime/operations/backup/storage/storage.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::backup {

class S3Client;
class S3VersionListing;

class S3Storage final : public Storage {
 public:
  // Fails with `invalid_argument` if an option is invalid.
  static Result<std::unique_ptr<Storage>> open(const StorageOptions& options,
                                               const sys::Clock& clock = sys::system_clock());
  ~S3Storage() override;

  std::string text() const override { return url_; }
  // Only checks that the bucket exists. Creating buckets is left to the server's administrators.
  Result<void> make() override;
  Result<std::vector<StorageEntry>> list(const std::string& folder) override;
  Result<std::string> get(const std::string& name, std::size_t bytes_max) override;
  Result<void> put(const std::string& name, std::string_view content) override;
  Result<bool> has_size(const std::string& name, std::size_t bytes) override;
  Result<void> remove(const std::string& name) override;
  std::string recovery_hint() override;

 private:
  S3Storage(const StorageOptions& options, std::unique_ptr<S3Client> client);
  // Requests the next page of `listing`, with retries, and adds it to the listing.
  template <class Listing>
  Result<void> read_page(Listing& listing);
  // Lists all versions on first use, so that every later call sees the same repository.
  Result<const S3VersionListing*> versions();
  Result<void> check_writable() const;
  // Makes one attempt to create the object. Fails with `already_exists` instead of overwriting it.
  Result<void> put_once(const std::string& name, S3Request request);

  const std::string url_;
  const std::optional<WallTime> as_of_;
  // True if `as_of` or `original_versions` is set, which makes the storage read-only.
  const bool reads_versions_;
  const std::unique_ptr<S3Client> client_;
  std::unique_ptr<S3VersionListing> versions_;
  bool has_conditions_ = true;  // Whether the server supports If-None-Match on PUT.
};

// Reads `aws_access_key_id`, `aws_secret_access_key` and optionally `aws_session_token`,
// `proxy_user` and `proxy_password` from `file`. If `profile` is empty, it uses the profile
// "default", or the first profile if none has that name. Fails with `not_found` if the file is
// missing, and with `unauthorized` if it has no matching access key.
Result<S3Credentials> read_s3_credentials(const sys::Path& file, const std::string& profile = "");

}  // namespace mainstay::backup
