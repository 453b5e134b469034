// Storage is the interface to the location of a backup repository, such as a directory, an SFTP
// server or an S3 bucket. Each file is written once and atomically, and is never changed. A folder
// exists as long as it contains a file. Names are relative paths with '/' as the separator. A
// Storage is not thread-safe.
//
// All functions can fail with these errors:
// - not_found, if the repository itself is missing.
// - unavailable or deadline_exceeded, if a later retry may succeed.
// - unauthorized, if access is denied.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::backup {

// One entry of a folder's listing.
struct StorageEntry {
  std::string name;
  std::uint64_t bytes = 0;
  bool is_folder = false;

  bool operator==(const StorageEntry&) const = default;
};

class Storage {
 public:
  virtual ~Storage() = default;

  // Returns the storage's location for messages, without secrets.
  virtual std::string text() const = 0;
  // Creates the repository if it is missing. No other function does that, because an unmounted file
  // system must not be mistaken for an empty repository.
  virtual Result<void> make() = 0;

  // Returns the direct entries of a folder, such as "" or "<cluster>/log", sorted by name. The
  // result is empty if there is no such folder. A listing is never partial. It may contain unknown
  // names, which are unrelated files or partial uploads from a crash.
  virtual Result<std::vector<StorageEntry>> list(const std::string& folder) = 0;
  // Returns the file's content. Additional errors: not_found if there is no such file, and
  // too_large.
  virtual Result<std::string> get(const std::string& name, std::size_t bytes_max) = 0;
  // Creates the file and any missing folders. On success, the file is durable, and a partial file
  // is never visible under this name. Additional errors: already_exists, storage_full. Remote
  // storage reports success if the file exists with the same content, because an attempt whose
  // response was lost may have written it.
  virtual Result<void> put(const std::string& name, std::string_view content) = 0;
  // Returns true if the file has the size `bytes`, which must not be 0. Additional error: not_found
  // if there is no such file.
  virtual Result<bool> has_size(const std::string& name, std::size_t bytes);
  // Deletes a file. It also succeeds if the file does not exist.
  virtual Result<void> remove(const std::string& name) = 0;

  // If this storage keeps earlier versions of its files, returns a hint to append to an error about
  // missing or damaged backups. The hint has no final period. Otherwise, returns "".
  virtual std::string recovery_hint() { return ""; }
};

struct StorageOptions {
  // The location, such as "/mnt/backups", "s3://bucket/prefix" or "sftp://user@host:port/dir". In
  // an SFTP URL, the path "/~/dir" is relative to the user's home directory.
  std::string url = {};
  // For SFTP, the user's private key file (without a passphrase) and the known hosts file.
  std::string key_file = {};
  std::string known_hosts = {};
  // For S3, `endpoint` is "https://host:port", and defaults to Amazon's endpoint for `region`.
  // `ca_file` holds the certificate authorities for the server, and defaults to those of the
  // system.
  std::string endpoint = {};
  std::string region = {};
  std::string ca_file = {};
  std::string credentials_file = {};
  // For remote storage, the timeout of one request, and the additional time for each MiB that it
  // transfers.
  Millis call_timeout{10'000};
  Millis more_for_a_mib{8'000};  // This corresponds to 128 KiB per second.
  // How long a request to remote storage is retried after throttling or a broken connection.
  Millis retry_for{45'000};
  // For S3, the profile in the credentials file, the addressing style ("auto" or empty, "path", or
  // "virtual"), and the URL of a proxy.
  std::string profile = {};
  std::string addressing = {};
  std::string proxy = {};
  // These open a versioned S3 bucket read-only. `as_of` shows the objects as they were at that
  // time. `original_versions` shows the first version of each object, even if it was later deleted
  // or overwritten.
  std::optional<WallTime> as_of = {};
  bool original_versions = false;
};

// Creates the Storage for `options.url`, without contacting the storage. Errors: invalid_argument.
Result<std::unique_ptr<Storage>> open_storage(const StorageOptions& options);

}  // namespace mainstay::backup
