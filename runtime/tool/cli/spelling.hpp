// Finds a misspelled command or option on the command line, and suggests a correction. The
// functions do no I/O.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace mainstay::tool {

// Returns a message for the first word that is not a valid command or option at its position, such
// as "unknown command 'stauts'. Did you mean 'status'?". Returns "" if all words are known.
std::string unknown_word(const CLI::App& app, const std::vector<std::string>& arguments);

// Returns the command that the leading words name, or the program itself if they name none.
const CLI::App& command_named(const CLI::App& app, const std::vector<std::string>& words);

}  // namespace mainstay::tool
