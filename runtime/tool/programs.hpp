// The programs of this release that commands start.
#pragma once

#include <filesystem>
#include <string>

#include "runtime/base/result.hpp"
#include "runtime/config/config.hpp"

namespace mainstay::tool {

Result<std::filesystem::path> this_program();
// `mainstayd` beside this program, as in a build and where it is installed; else the one in PATH.
// `given`: another one, for tests. Errors: not_found.
Result<std::filesystem::path> find_daemon(const config::Settings& environment,
                                          const std::string& given = {});
// Another release's `mainstayd`: its path, the name of one of the releases that are installed
// with this program, or "this". Errors: not_found; invalid_argument: it is none.
Result<std::filesystem::path> find_release(const config::Settings& environment,
                                           const std::string& name);

}  // namespace mainstay::tool
