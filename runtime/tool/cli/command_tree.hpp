// Generates shell completion scripts from the tree of commands. The functions do no I/O.
#pragma once

#include <string>

namespace CLI {
class App;
}

namespace mainstay::tool {

std::string bash_completion(const CLI::App& app);
std::string zsh_completion(const CLI::App& app);

}  // namespace mainstay::tool
