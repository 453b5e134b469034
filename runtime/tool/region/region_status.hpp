// Fetches and parses the response to GET /v1/region, and formats it for the user.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// The fields of the response that the commands need for their decisions.
struct RegionStatus {
  // A home is the right to write a collection. `home` is the region that normally has this right,
  // and `holder` is the region that has it at present.
  struct Home {
    std::string collection;  // Empty for the default home, which covers all other collections.
    std::string home, holder;
  };

  // True if the cluster is one of two regions that replicate to each other.
  bool paired = false;
  // True if this region is the primary, which is the region that holds the default home.
  bool is_primary = false;
  // A region may use its homes only while it has a valid lease, which it must renew regularly.
  bool has_lease = false;
  // This region's name and its cluster ID.
  std::string name, cluster;
  std::string peer, peer_cluster;  // `peer_cluster` is empty until the peer has joined.
  // The state of the replication link between the regions, and the reason for that state, if any.
  std::string link, link_reason;
  // This region's latest revision.
  std::uint64_t revision = 0;
  std::uint64_t merged = 0;  // The peer's latest revision that this region has merged.
  std::vector<Home> homes;
};

RegionStatus region_status_of(const json::Value& document);
// Sends GET /v1/region. `query` is empty, or starts with "?".
Result<json::Value> get_region(Run& run, const std::string& query = {});

// Returns a one-line summary of a paired cluster, followed by two lines for each problem.
std::string region_summary(const json::Value& document);
// The output of `mainstay region status`.
std::string region_screen(const json::Value& document);

}  // namespace mainstay::tool
