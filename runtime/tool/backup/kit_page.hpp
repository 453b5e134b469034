// The page that people hold in their hands when the site is gone. Pure.
#pragma once

#include <string>
#include <vector>

#include "runtime/backup/places/place.hpp"
#include "runtime/config/values.hpp"

namespace mainstay::tool {

// A recipient of backups, and the file that opens them, where it is known here.
struct KitKey {
  std::string recipient, file;
};

// What a service `backup` writes into.
struct KitRepository {
  std::string service;
  backup::PlaceOptions place;
  std::vector<KitKey> keys;
  std::string newest_set, any_moment_until;  // "": unknown
  std::string problem;                       // why it could not be looked at, or is no definition
};

struct Kit {
  std::string made_at, release, cluster_name;
  std::string cluster;  // its id; "": unknown
  std::uint64_t node = 0;
  std::vector<config::Peer> nodes;
  std::string configuration, data_directory;
  std::vector<KitRepository> repositories;
  std::vector<std::string> files;  // of this node: what is not in the backups
};

std::string page_of(const Kit& kit);

// The text as one word of a shell's command.
std::string shell_word(const std::string& text);

}  // namespace mainstay::tool
