// Asks an actor's program which kinds it serves. docs/formats/actors.md describes the messages.
#pragma once

#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::tool {

// With this setting in its environment, a program names its kinds before it waits for its start.
inline constexpr const char* tool_variable = "MAINSTAY_ACTOR_TOOL=1";

// Returns the message that starts a program. One that has named its kinds takes only the message
// with `is_answer`. One that was built with an earlier library takes the first message.
std::string start_message(const std::string& kind, const json::Value& values, bool is_answer);
// Returns the strings in a list of a program's message.
std::vector<std::string> strings_at(const json::Value& message, std::string_view field);

// Returns the directory of the installed module mainstay_actor.py. Errors: not_found.
Result<sys::Path> python_library_directory();
// Returns `path` followed by the directory of the Python that a release archive includes.
std::string with_included_python(const std::string& path);

struct ProbedProgram {
  std::vector<std::string> kinds;  // Empty if the program was built with an earlier library.
  std::vector<std::string> files;  // The modules and data that a Python program has loaded.
};
// Starts the command in `directory`, and stops it before any turn. Errors: conflict.
Result<ProbedProgram> probe_program(const sys::Path& directory, std::vector<std::string> command,
                                    const std::string& path);

}  // namespace mainstay::tool
