// Builds the error message for a command line that does not parse. It does no I/O.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace mainstay::tool {

// `app` must be in the state in which the parser left it. `reported` is the parser's own message.
std::string usage_error(const CLI::App& app, const std::vector<std::string>& arguments,
                        std::string reported);

}  // namespace mainstay::tool
