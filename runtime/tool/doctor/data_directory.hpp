// Inspects a node's data directory without opening its stores. This changes nothing, and works for
// both a stopped and a running node.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "runtime/tool/doctor/evidence.hpp"

namespace mainstay::tool::doctor {

// Returns an error such as "cannot read '…': Permission denied" if the current user may not read
// the path. Returns "" if the path is readable or does not exist.
std::string denial_of(const std::filesystem::path& path);

DirectorySeen inspect_directory(const std::filesystem::path& directory);

// The contents of the more recent of an LMDB environment's two header pages.
struct EnvironmentHeader {
  std::uint32_t page_bytes = 0;
  std::uint64_t map_bytes = 0;
  std::uint64_t pages = 0;  // The number of pages from the start of the file, both used and free.
  std::uint64_t transaction = 0;
  std::uint64_t file_bytes = 0;
  std::string problem;  // A description of any detected problem, or "".
};
// Reads the header of the LMDB file data.mdb. A failure is reported in `problem`.
EnvironmentHeader read_environment(const std::filesystem::path& data_file);

}  // namespace mainstay::tool::doctor
