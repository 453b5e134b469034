// How commands and options are described, in the help and in the reference alike. Pure.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace mainstay::tool {

// The visible ones. Commands and options without a group are for tests and for the build.
std::vector<const CLI::App*> children_of(const CLI::App& command);
std::vector<const CLI::Option*> options_of(const CLI::App& command);

// The command that the parser has reached.
const CLI::App& chosen_in(const CLI::App& app);

std::string path_of(const CLI::App& command);     // "backup run"; "" for the program itself
std::string name_of(const CLI::App& command);     // "mainstay backup run"
std::string usage_of(const CLI::App& command);    // "mainstay backup run [OPTIONS] [SERVICE]"
std::string summary_of(const CLI::App& command);  // the first sentence of its description
// The whole description, and the command's alias if it has one.
std::string description_of(const CLI::App& command);

bool takes_value(const CLI::Option& option);
std::vector<std::string> choices_of(const CLI::Option& option);  // empty: any value
// "--file FILE" for an option, "KEY" for an argument.
std::string label_of(const CLI::App& command, const CLI::Option& option);
// With its choices or range, its default, whether it is required, and its alias.
std::string description_of(const CLI::Option& option);

// Breaks `text` at spaces. It starts at column `indent`, and so does each further line.
std::string wrapped(const std::string& text, std::size_t indent, std::size_t columns);

}  // namespace mainstay::tool
