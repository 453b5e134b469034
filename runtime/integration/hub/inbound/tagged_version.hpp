// Builds and parses the version of a message whose source has a tag of its own, such as an ETag,
// that may stay the same when the content changes. The version combines a hash of the content with
// that tag, so that the hub notices every change. The functions are pure.
#pragma once

#include <string>
#include <string_view>

namespace mainstay::integration {

// Returns "=<hash>=<tag>". The hash must not contain '='.
inline std::string tagged_version(std::string_view hash, std::string_view tag) {
  return std::string{"="}.append(hash).append("=").append(tag);
}

// Returns the source's own version: the tag of a tagged version, or any other version unchanged.
inline std::string source_version(const std::string& version) {
  const std::size_t mark = version.starts_with('=') ? version.find('=', 1) : std::string::npos;
  return mark == std::string::npos ? version : version.substr(mark + 1);
}

}  // namespace mainstay::integration
