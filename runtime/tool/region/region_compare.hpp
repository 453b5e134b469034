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
  std::string key;      // For a balance, its dimensions as a JSON object.
  std::string only_in;  // The only region that has the item. It is empty if both regions have it.
};

struct RegionComparison {
  std::uint64_t collections = 0;
  std::uint64_t items = 0;
  // The items that stayed different, without being written, after replication had caught up.
  std::vector<RegionDifference> differences;
  // The items that were written again during every check, so that they could not be compared.
  std::vector<RegionDifference> changing;
  // The number of possible differences that were not checked, because there were too many.
  std::uint64_t unchecked = 0;
};

// Compares the named collections, or all replicated collections if `collections` is empty. Fails
// with `forbidden` if a token may read only some of them.
Result<RegionComparison> compare_regions(const RegionPair& pair,
                                         const std::vector<std::string>& collections);

void add_region_compare_command(CLI::App& region, Run& run);

}  // namespace mainstay::tool
