// Finds out which process listens on a port, whether a file is locked, and how many files a process
// may open. Most functions only read /proc, and none disturbs the other processes. If /proc lacks
// the information, they return an empty result.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "runtime/base/config/values.hpp"

namespace mainstay::tool::doctor {

// Returns true if any process holds a lock on this file.
bool is_locked(const std::filesystem::path& file);

// Describes the process that listens on the port, as in "pid 17 (nginx)". Returns "" if there is
// none or it is unknown.
std::string listener_of(std::uint16_t port);

// Returns the name of a process's program, or "" if no process has this id.
std::string program_of(std::uint64_t process);

// Returns the open file limit of a process, or 0 if it is unknown. The id 0 means this process.
std::uint64_t open_files_max(std::uint64_t process);

// Returns true unless another socket already uses the address. An address that does not belong to
// this machine counts as free, because that is a different problem.
bool is_free(const config::Endpoint& endpoint);

// Returns true if a connection to the endpoint succeeds.
bool takes_connections(const config::Endpoint& endpoint);

}  // namespace mainstay::tool::doctor
