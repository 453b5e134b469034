// The response to GET /v1/region, and how the tool shows it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// The fields that commands act on.
struct RegionStatus {
  struct Home {
    std::string collection;  // empty for the default home
    std::string home, holder;
  };

  bool paired = false;
  bool is_primary = false;
  bool has_lease = false;
  std::string name, cluster;
  std::string peer, peer_cluster;  // `peer_cluster` is empty until the peer has joined
  std::string link, link_reason;
  std::uint64_t revision = 0;
  std::uint64_t merged = 0;  // a revision of the peer
  std::vector<Home> homes;
};

RegionStatus region_status_of(const json::Value& document);
// Errors: not_found if the nodes' release has no regions.
Result<json::Value> get_region(Run& run, const std::string& query = {});

// One line about a paired cluster, and two lines for each problem.
std::string region_summary(const json::Value& document);
// The output of `mainstay region status`.
std::string region_screen(const json::Value& document);

}  // namespace mainstay::tool
