// The layout in which `mainstay actor deploy` installs a kind of actors:
//
//   actors/KIND.toml              program = ["env", "-C", "KIND.program/HASH", "python3", "a.py"]
//   actors/KIND.program/HASH/     The files of one version. HASH is the hash of these files.
//
// The definition thus states which files are the program, and replacing it switches all of them at
// once. Earlier releases run such a definition too. Does no I/O.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace mainstay::actor {

// The extension of the directory that holds a kind's versions.
inline constexpr const char* versions_extension = ".program";

// Returns the command that runs `command` in the directory of a version.
inline std::vector<std::string> deployed_command(const std::filesystem::path& version,
                                                 std::vector<std::string> command) {
  command.insert(command.begin(), {"env", "-C", version.string()});
  return command;
}

// Returns the `version` of a deployed_command(), or an empty path for any other command.
inline std::filesystem::path deployed_version(const std::vector<std::string>& command) {
  if (command.size() < 4 || command[0] != "env" || command[1] != "-C") return {};
  const std::filesystem::path version = command[2], versions = version.parent_path();
  const bool is_deployed =
      versions.extension() == versions_extension && !versions.has_parent_path();
  return is_deployed ? version : std::filesystem::path{};
}

}  // namespace mainstay::actor
