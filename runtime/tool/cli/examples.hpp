// The examples that the help and the reference show. A test checks that each command has one, and
// that each one parses.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace mainstay::tool {

// Whole command lines. `path` names the command: "backup run".
std::vector<std::string> examples_of(std::string_view path);

}  // namespace mainstay::tool
