// The examples that the help and the reference show. A test checks that each command has one, and
// that each one parses.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace mainstay::tool {

// Returns complete command lines for the command `path`, such as "backup run".
std::vector<std::string> examples_of(std::string_view path);

}  // namespace mainstay::tool
