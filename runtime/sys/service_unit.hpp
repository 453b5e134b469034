// Describes the permissions that the systemd unit `mainstayd` gives a node. Checks that an operator
// runs as root use this information to access files as the node would.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <sys/types.h>

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

struct ServiceUnit {
  std::string user;
  std::vector<std::string> groups;  // The groups in addition to the user's own groups.
  bool read_only = false;           // If true, the node can write only to the `writable` paths.
  std::vector<Path> writable;
};

// Parses the output of `systemctl show`. Returns nothing if the unit does not start a node with
// this configuration file.
std::optional<ServiceUnit> parse_service_unit(std::string_view shown, const Path& configuration);

// Queries systemd for the unit. Returns nullopt on a host without systemd.
std::optional<ServiceUnit> service_unit_of(const Path& configuration);

// If the unit prevents the node from writing to its data directory, returns a message with the
// cause and the remedy. Otherwise returns "".
std::string data_directory_obstacle(const ServiceUnit& unit, const Path& directory);

// While this object exists, a process that runs as root accesses files as the node's user. That is
// the unit's user, or `mainstay` if that user owns the data directory. In all other cases, nothing
// changes. The change affects all threads.
class NodeUser {
 public:
  NodeUser(const std::optional<ServiceUnit>& unit, const Path& data_directory);
  ~NodeUser();
  NodeUser(const NodeUser&) = delete;
  NodeUser& operator=(const NodeUser&) = delete;

  // Returns the user's name, or "" if the user did not change.
  const std::string& name() const { return name_; }

 private:
  // Switches back to root and to the process's original groups.
  void restore() const;

  std::string name_;
  ::gid_t own_group_;
  std::vector<::gid_t> own_groups_;
};

}  // namespace mainstay::sys
