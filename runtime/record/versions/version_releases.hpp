// Maps each cluster version to the release that introduced it.
#pragma once

#include <span>
#include <string_view>

namespace mainstay::record {

// Returns the first release that supports each cluster version, starting with version 2. There is
// one element for each of known_forms().
std::span<const std::string_view> version_releases();

}  // namespace mainstay::record
