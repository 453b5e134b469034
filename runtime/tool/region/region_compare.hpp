// Compares the replicated data of two regions while both keep taking writes.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/tool/region/region_pair.hpp"

namespace mainstay::tool {

struct RegionDifference {
  std::string kind;  // "declaration", "record", "entry" or "balance"
  std::string collection;
  std::string key;      // of a balance: its dimensions as a JSON object
  std::string only_in;  // the region that has the item; empty if both have it
};

struct RegionComparison {
  std::uint64_t collections = 0;
  std::uint64_t items = 0;
  // These stayed different and unchanged although replication had caught up.
  std::vector<RegionDifference> differences;
  // These were written again during every check, so nothing is known about them.
  std::vector<RegionDifference> changing;
  std::uint64_t unchecked = 0;  // further candidates, which a long list of differences leaves out
};

// An empty `collections` means all replicated collections. Errors: forbidden if a token may read
// only some of them.
Result<RegionComparison> compare_regions(const RegionPair& pair,
                                         const std::vector<std::string>& collections);

void add_region_compare_command(CLI::App& region, Run& run);

}  // namespace mainstay::tool
