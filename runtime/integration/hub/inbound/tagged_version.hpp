// The version of a message whose source has a tag of its own, such as an ETag, that may stay the
// same when the content changes. It is a state version (see state_version) that also carries the
// tag. Pure.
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
