// Helpers for trying a mapping on sample messages, shared by `mainstay adapter check` and `mainstay
// map test`.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "runtime/daemon/file_trial.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Returns the contents of a file. The name "-" means standard input.
Result<std::string> read_sample(const Run& run, const std::string& file);

// For each path that a mapping reads, whether it was found in any sample document.
// integration::note_paths() fills this map.
using FoundPaths = std::map<std::string, bool>;
// Returns a warning that names the paths which were never found, or "" if all were found.
std::string empty_paths_text(const FoundPaths& paths);

struct ShownMessage {
  std::string lines;
  bool is_rejected = false;
};
// Applies the mapping to one message, and returns the result as text for the user. Updates `paths`.
ShownMessage show_message(const integration::Mapping& mapping, const std::string& adapter,
                          const daemon::TriedMessage& message, FoundPaths& paths);

}  // namespace mainstay::tool
