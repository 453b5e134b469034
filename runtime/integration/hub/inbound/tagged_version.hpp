// The version of a message whose source has a tag of its own, such as an ETag, that may stay the
// same when the content changes. It is a state version (see state_version) that also carries the
// tag. Pure.
#pragma once

#include <string>
#include <string_view>

namespace mainstay::integration {

// "=<hash>=<tag>". REQUIRES: the hash has no '='.
inline std::string tagged_version(std::string_view hash, std::string_view tag) {
  return std::string{"="}.append(hash).append("=").append(tag);
}

// The version as the source names it: the tag of a tagged version, and any other version as it is.
inline std::string source_version(const std::string& version) {
  const std::size_t mark = version.starts_with('=') ? version.find('=', 1) : std::string::npos;
  return mark == std::string::npos ? version : version.substr(mark + 1);
}

}  // namespace mainstay::integration
