// Merges the service and adapter definitions of two paired regions. One deployment directory holds
// the shared definitions, and the other holds only the differences of its site. A site's file
// replaces the shared file of the same name, but a .toml file replaces only the settings that it
// contains.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "runtime/base/result.hpp"

namespace mainstay::tool {

// Writes the merged services/ and adapters/ of the deployment directory `own` to `to`. `shared` may
// be empty. The backup, drill and region services of `shared` are omitted, and so are the files
// that only those services refer to.
Result<void> gather_definitions(const std::filesystem::path& own,
                                const std::filesystem::path& shared,
                                const std::filesystem::path& to);

// Returns the paths below /etc/mainstay to which the merged definitions refer.
std::set<std::string> paths_named_in(const std::filesystem::path& definitions);

}  // namespace mainstay::tool
