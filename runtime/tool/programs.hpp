// Locates the Mainstay executables that commands start.
#pragma once

#include <filesystem>
#include <string>

#include "runtime/base/config/config.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::tool {

Result<std::filesystem::path> this_program();
// Finds `mainstayd` next to this program, as in a build tree or an installation, or else in PATH.
// Tests can override the path with `given`. Fails with `not_found`.
Result<std::filesystem::path> find_daemon(const config::Settings& environment,
                                          const std::string& given = {});
// Finds the `mainstayd` of a release. `name` is a path, the name of a release that is installed
// with this program, or "this". Fails with `not_found`, or with `invalid_argument` if the file is
// not a `mainstayd` executable.
Result<std::filesystem::path> find_release(const config::Settings& environment,
                                           const std::string& name);

}  // namespace mainstay::tool
