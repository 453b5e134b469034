// Where the requests for an S3 repository go. Private to runtime/backup. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/backup/places/place.hpp"

namespace mainstay::backup {

struct S3Address {
  std::string scheme;       // "https://"
  std::string host;         // With the port, unless it is the scheme's default.
  std::string bucket_path;  // "/bucket", or "" if the bucket is part of the host name.
  std::string prefix;       // "" or "plant/"
  std::string region;

  // Errors: invalid_argument, which names the setting to correct.
  static Result<S3Address> of(const PlaceOptions& options);

  // The percent-encoded path of a file of the repository, or of the bucket if `name` is empty.
  std::string path_of(const std::string& name) const;
  // The address that a redirect of the request for `name` leads to. Nothing if `location` is not
  // the same object on another server, or if it would drop TLS.
  std::optional<S3Address> redirected(std::string_view location, const std::string& name) const;
};

}  // namespace mainstay::backup
