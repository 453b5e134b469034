// Produces the descriptions of commands and options that the help and the reference share. The
// functions do no I/O.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace mainstay::tool {

// These two functions return only the visible subcommands and options. The hidden ones have an
// empty CLI11 group name, and exist for tests and for the build.
std::vector<const CLI::App*> children_of(const CLI::App& command);
std::vector<const CLI::Option*> options_of(const CLI::App& command);

// Returns the innermost command that the parser has reached.
const CLI::App& chosen_in(const CLI::App& app);

// Returns the command's words, such as "backup run", or "" for the program itself.
std::string path_of(const CLI::App& command);
std::string name_of(const CLI::App& command);     // "mainstay backup run"
std::string usage_of(const CLI::App& command);    // "mainstay backup run [OPTIONS] [SERVICE]"
std::string summary_of(const CLI::App& command);  // The first sentence of the description.
// Returns the whole description, followed by the command's aliases.
std::string description_of(const CLI::App& command);

bool takes_value(const CLI::Option& option);
std::vector<std::string> choices_of(const CLI::Option& option);  // Empty if any value is allowed.
// Returns a label such as "--file FILE" for an option, or "KEY" for an argument.
std::string label_of(const CLI::App& command, const CLI::Option& option);
// Returns the option's description, followed by its choices or range, its default, whether it is
// required, and its aliases.
std::string description_of(const CLI::Option& option);

// Wraps `text` at spaces to a width of `columns`. The first line is assumed to start at column
// `indent`, and further lines are indented to that column.
std::string wrapped(const std::string& text, std::size_t indent, std::size_t columns);

}  // namespace mainstay::tool
