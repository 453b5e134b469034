// Computes the host and the paths for the requests to an S3 repository. Private to
// runtime/operations/backup. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::backup {

struct S3Address {
  std::string scheme;       // "https://" or "http://".
  std::string host;         // It includes the port, unless that is the scheme's default.
  std::string bucket_path;  // "/bucket", or "" if the bucket is part of the host name.
  std::string prefix;       // The key prefix, such as "plant/", or "".
  std::string region;

  // Errors: invalid_argument, with a message that names the setting to correct.
  static Result<S3Address> of(const StorageOptions& options);

  // Returns the percent-encoded path of a file in the repository, or of the bucket if `name` is
  // empty.
  std::string path_of(const std::string& name) const;
  // Returns the address to use after the request for `name` was redirected to `location`. Returns
  // nullopt if `location` is not the same object on another server, or if it would downgrade HTTPS
  // to HTTP.
  std::optional<S3Address> redirected(std::string_view location, const std::string& name) const;
};

}  // namespace mainstay::backup
