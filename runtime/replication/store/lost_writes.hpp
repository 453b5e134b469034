// The file lost-writes.txt marks a data directory that holds acknowledged writes which the rest of
// the cluster has lost. A node does not serve or replace such data. The first line names the
// incarnation (the ID of the directory's data), so that a forgotten file does not affect new data.
// The rest, the evidence, explains what happened.
#pragma once

#include <filesystem>
#include <string>

#include "runtime/base/ids.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::store {

inline constexpr const char* lost_writes_name = "lost-writes.txt";

Result<void> mark_lost_writes(const std::filesystem::path& directory, Incarnation incarnation,
                              const std::string& evidence);

// Returns the explanation stored in lost-writes.txt, or "" if no such file marks this incarnation.
// An unreadable file counts as a mark.
std::string read_lost_writes(const std::filesystem::path& directory, Incarnation incarnation);

// Returns instructions that explain to an operator how to handle a marked directory.
std::string lost_writes_advice(const std::string& directory);

}  // namespace mainstay::store
