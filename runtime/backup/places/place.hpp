// Where a repository of backups lies. Files are written once, whole, and never changed; a folder is
// there as long as it holds any. Names are relative, with '/' between folders. One thread.
//
// Errors of all functions: not_found: the repository itself is missing; unavailable,
// deadline_exceeded: later, perhaps; unauthorized: not before somebody allows it.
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

struct PlacedFile {
  std::string name;
  std::uint64_t bytes = 0;
  bool is_folder = false;

  bool operator==(const PlacedFile&) const = default;
};

class Place {
 public:
  virtual ~Place() = default;

  // For people, without secrets.
  virtual std::string text() const = 0;
  // Makes the repository itself where it is missing. Nothing else does: a file system that is not
  // mounted must not be taken for an empty repository.
  virtual Result<void> make() = 0;

  // What is directly in a folder ("", "<cluster>/log"), sorted by name; nothing if there is no such
  // folder. The listing is complete, or it fails. Names that nobody knows are files of others, or
  // parts that a crash left.
  virtual Result<std::vector<PlacedFile>> list(const std::string& folder) = 0;
  // Errors: also not_found: there is no such file; too_large.
  virtual Result<std::string> get(const std::string& name, std::size_t bytes_max) = 0;
  // Durable when it returns ok, and nobody sees a part of it; folders are made. Errors: also
  // already_exists; storage_full. Remote storage accepts a file that is there with the same
  // content, because an attempt whose response was lost may have written it.
  virtual Result<void> put(const std::string& name, std::string_view content) = 0;
  // Whether a file has this size, which is not 0. Errors: also not_found: there is no such file.
  virtual Result<bool> has_size(const std::string& name, std::size_t bytes);
  // A file; fine if it has gone.
  virtual Result<void> remove(const std::string& name) = 0;

  // Sentences to add to an error about missing or damaged backups if this storage still has earlier
  // versions of its files, without a final period. Otherwise "".
  virtual std::string recovery_hint() { return ""; }
};

struct PlaceOptions {
  // "/mnt/backups", "sftp://user@host:port/dir" ("/~/dir": below the user's home),
  // "s3://bucket/prefix"
  std::string url = {};
  // For SFTP: the user's key, without passphrase, and the hosts whose keys are known.
  std::string key_file = {};
  std::string known_hosts = {};
  // For S3: "https://host:port", Amazon's own if there is none; its region; whose word counts for
  // the server's certificate, the system's authorities if there is none.
  std::string endpoint = {};
  std::string region = {};
  std::string ca_file = {};
  std::string credentials_file = {};
  // Of other hosts: how long one that does not answer is waited for, and what large files get more.
  Millis call_timeout{10'000};
  Millis more_for_a_mib{8'000};  // 128 KiB a second
  // For how long a request to another host is repeated after throttling or a broken connection.
  Millis retry_for{45'000};
  // For S3: the profile in the credentials file; "auto" (or empty), "path" or "virtual"; the URL of
  // a proxy.
  std::string profile = {};
  std::string addressing = {};
  std::string proxy = {};
  // For a versioned S3 bucket, read-only: the objects as they were at this time, or the first
  // version of each object, whatever was deleted or overwritten later.
  std::optional<WallTime> as_of = {};
  bool original_versions = false;
};

// Asks nobody yet. Errors: invalid_argument.
Result<std::unique_ptr<Place>> open_place(const PlaceOptions& options);

}  // namespace mainstay::backup
