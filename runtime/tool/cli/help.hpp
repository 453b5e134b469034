// Generates the help of a command, and the reference of all commands in docs/tool.md. The functions
// do no I/O.
#pragma once

#include <string>

namespace CLI {
class App;
}

namespace mainstay::tool {

// The help of the program itself lists only the everyday commands.
std::string help_of(const CLI::App& command);
// Returns the help of the program with all commands.
std::string complete_help_of(const CLI::App& app);

// Returns the reference as Markdown. release/debian/commands.sed converts it to the manual page.
std::string reference_of(const CLI::App& app);

}  // namespace mainstay::tool
