// Generates the help of a command, and the reference of all commands in docs/tool.md. The functions
// do no I/O.
#pragma once

#include <string>

namespace CLI {
class App;
}

namespace mainstay::tool {

std::string help_of(const CLI::App& command);

// Returns the reference as Markdown. release/debian/commands.sed converts it to the manual page.
std::string reference_of(const CLI::App& app);

}  // namespace mainstay::tool
