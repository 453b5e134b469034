// Both regions of a pair get their definitions from one directory. The other directory has only
// what differs at its site: its files replace the shared ones, and a .toml file replaces only the
// settings that it contains.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "runtime/base/result.hpp"

namespace mainstay::tool {

// Writes services/ and adapters/ of the site in `own` to `to`. `shared` may be empty. The backup,
// drill and region services of `shared` are left out, with the files that only they name.
Result<void> gather_definitions(const std::filesystem::path& own,
                                const std::filesystem::path& shared,
                                const std::filesystem::path& to);

// The paths below /etc/mainstay that the gathered definitions name.
std::set<std::string> paths_named_in(const std::filesystem::path& definitions);

}  // namespace mainstay::tool
