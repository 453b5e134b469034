// Which word of a command line is unknown, and which one was probably meant. Pure.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace mainstay::tool {

// "unknown command 'stauts'. Did you mean 'status'?", of the first word that is neither a command
// nor an option where it stands; "": all are known, something else is wrong.
std::string unknown_word(const CLI::App& app, const std::vector<std::string>& arguments);

// The command that the leading words name; the program itself if they name none.
const CLI::App& command_named(const CLI::App& app, const std::vector<std::string>& words);

}  // namespace mainstay::tool
