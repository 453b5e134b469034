// What `adapter check` shares with `map test`.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "runtime/daemon/file_trial.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// "-" is standard input.
Result<std::string> read_sample(const Run& run, const std::string& file);

// By path, as integration::note_paths() fills it.
using FoundPaths = std::map<std::string, bool>;
// Names the paths that have found nothing, or returns "".
std::string empty_paths_text(const FoundPaths& paths);

struct ShownMessage {
  std::string lines;
  bool is_rejected = false;
};
ShownMessage show_message(const integration::Mapping& mapping, const std::string& adapter,
                          const daemon::TriedMessage& message, FoundPaths& paths);

}  // namespace mainstay::tool
