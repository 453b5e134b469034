// Compares repositories by their names in hub-backups and hub-drills: "URL" or "URL at ENDPOINT".
#pragma once

#include <string>
#include <string_view>

namespace mainstay::cluster::backups {

// Returns true if both names refer to the same repository. Repeated and trailing slashes are
// ignored. The endpoint is compared only for S3 storage.
inline bool is_same_repository(std::string_view one, std::string_view other) {
  // Removes the endpoint from a name that is not an S3 URL. It then drops each slash that ends the
  // name, precedes another slash or precedes " at ".
  const auto plain = [](std::string_view name) {
    if (!name.starts_with("s3://")) name = name.substr(0, name.rfind(" at http"));
    std::string text;
    for (; !name.empty(); name.remove_prefix(1))
      if (name != "/" && !name.starts_with("//") && !name.starts_with("/ at "))
        text += name.front();
    return text;
  };
  return plain(one) == plain(other);
}

}  // namespace mainstay::cluster::backups
