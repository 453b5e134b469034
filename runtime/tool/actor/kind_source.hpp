// Collects the kinds of actors that a path on the programmer's machine holds, with their files.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::tool {

struct SourceFile {
  std::string content;
  std::filesystem::perms permissions;
};
using SourceFiles = std::map<std::string, SourceFile>;  // The key is a relative path.

struct KindSource {
  std::string kind;
  json::Value definition;            // The table of KIND.toml, or null if there is no such file.
  std::vector<std::string> command;  // It runs in a directory that holds `files`.
  SourceFiles files;
};

struct SourceRequest {
  sys::Path path;    // A program, a definition or a directory.
  std::string kind;  // If it is not empty, only this kind is collected.
  // The canonical paths of directories that are never collected, such as the nodes' own.
  std::set<sys::Path> excluded;
  std::string search_path;   // The variable PATH for starting a program.
  sys::Path installed = {};  // The directory with the installed definitions of the kinds.
};

// Returns at least one kind. A program without a definition is started to learn its kinds.
Result<std::vector<KindSource>> collect_kinds(const SourceRequest& request);

// Returns the table of the file KIND.toml that belongs to a program, or null if there is none. It
// lies next to the program, or next to the program's CMake build directory.
Result<json::Value> definition_beside(const sys::Path& program, const std::string& kind);
// Returns the words of settings.program, if the definition has them.
std::vector<std::string> command_in_definition(const json::Value& definition);

}  // namespace mainstay::tool
