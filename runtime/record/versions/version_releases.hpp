// Which release brought which version of the cluster.
#pragma once

#include <span>
#include <string_view>

namespace mainstay::record {

// The first that knows version 2, 3 … in order: one for each of known_forms().
std::span<const std::string_view> version_releases();

}  // namespace mainstay::record
