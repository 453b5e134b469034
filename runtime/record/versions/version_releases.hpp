// Maps each cluster version to the release that introduced it.
#pragma once

#include <span>
#include <string_view>

namespace mainstay::record {

// Returns the first release that supports each cluster version. Element 0 belongs to version 2,
// element 1 to version 3, and so on up to the newest version that this release supports.
std::span<const std::string_view> version_releases();

}  // namespace mainstay::record
