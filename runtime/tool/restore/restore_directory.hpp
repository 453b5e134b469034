// Prepares a node's data directory for `mainstay restore cluster`. These functions check that the
// backup fits into the directory, and make sure that the node's user owns the restored files.
#pragma once

#include <filesystem>

#include "runtime/base/config/config.hpp"
#include "runtime/tool/restore/restore_source.hpp"

namespace mainstay::tool {

// Checks, before anything is written, that the data directory is unused, empty and large enough.
Result<void> check_target(const config::Config& config, const backup::Manifest& manifest);

// Prints a notice if the free space is less than a generous estimate of the restored size.
// It only warns, because the exact size depends on how full the pages get and on the replayed log.
void warn_of_little_room(const Run& run, const config::Config& config,
                         const backup::Manifest& manifest);

// If root runs the restore and the data directory is missing, creates the directory and makes the
// node's user its owner. `configuration` is the node's configuration file, whose owner helps to
// guess that user.
Result<void> make_data_directory(const Run& run, const std::filesystem::path& directory,
                                 const std::filesystem::path& configuration);

// When root runs the restore, gives all files to the owner of the data directory.
Result<void> give_to_owner(const std::filesystem::path& directory);

}  // namespace mainstay::tool
