// The message for a command line that does not parse. Pure.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace mainstay::tool {

// `app` is as the parser left it, and `reported` is the parser's own message.
std::string usage_error(const CLI::App& app, const std::vector<std::string>& arguments,
                        std::string reported);

}  // namespace mainstay::tool
