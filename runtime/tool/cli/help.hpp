// The help of a command, and the reference of all commands in docs/tool.md. Pure.
#pragma once

#include <string>

namespace CLI {
class App;
}

namespace mainstay::tool {

std::string help_of(const CLI::App& command);

// Markdown. release/debian/commands.sed makes the manual page of it.
std::string reference_of(const CLI::App& app);

}  // namespace mainstay::tool
