// Formats the recovery kit, a printable page with the instructions for a restore after the loss of
// a site. The code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "runtime/base/config/values.hpp"
#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::tool {

// A public key with which backups are encrypted, and the file with its private key if this node has
// one.
struct KitKey {
  std::string recipient, file;
};

// The repository to which one backup service writes.
struct KitRepository {
  std::string service;
  backup::StorageOptions storage;
  std::vector<KitKey> keys;
  // The newest backup and its latest restorable time, or "" if they are unknown.
  std::string newest_set, any_moment_until;
  // The error if the repository could not be read or the service's settings are invalid.
  std::string problem;
};

struct Kit {
  std::string made_at, release, cluster_name;
  std::string cluster;  // The cluster's id, or "" if it is unknown.
  std::uint64_t node = 0;
  std::vector<config::Peer> nodes;
  std::string configuration, data_directory;
  std::vector<KitRepository> repositories;
  // The files that this node needs but that backups do not contain.
  std::vector<std::string> files;
};

// Returns the whole page as plain text.
std::string page_of(const Kit& kit);

// Quotes the text, if necessary, so that a shell reads it as one word.
std::string shell_word(const std::string& text);

}  // namespace mainstay::tool
