// The list of hosts in a connection string, from which single hosts can be removed. libpq tries the
// next host by itself if a connection is rejected, but not if a host does not respond. The caller
// must detect that and connect again without the host.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace mainstay::adapters::postgres {

class Hosts {
 public:
  Hosts() = default;
  // The arguments are comma-separated lists, as in libpq ("a,b"). A single port applies to all
  // hosts.
  Hosts(std::string_view names, std::string_view addresses, std::string_view ports);

  // Removes the host with this name and port. A host without a name is matched by its address.
  // Returns false if no other host remains, or if there is no such host.
  bool leave_out(std::string_view name, std::string_view port);

  bool empty() const { return names_.empty() && addresses_.empty(); }
  std::string names() const;
  std::string addresses() const;
  std::string ports() const;

 private:
  std::vector<std::string> names_;
  std::vector<std::string> addresses_;
  std::vector<std::string> ports_;
};

}  // namespace mainstay::adapters::postgres
