// Describes how the nodes of a torture run are spread over sites (zones or regions), and the
// network delays between the sites. Nodes are numbered from 1, and sites from 0.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "runtime/base/time.hpp"

namespace mainstay::torture {

enum class Layout : std::uint8_t {
  one_site,
  zones,    // One cluster spans three sites. Consecutive nodes are in different zones.
  regions,  // Two clusters of equal size replicate to each other.
};

// The site numbers of the two regions.
inline constexpr std::uint32_t north = 0, south = 1;
// The zone whose nodes have the highest priority to become the leader.
inline constexpr std::uint32_t preferred_zone = 0;

constexpr std::uint32_t peer_of(std::uint32_t region) {
  return 1 - region;
}
std::string_view region_name(std::uint32_t region);

struct Sites {
  Layout layout = Layout::one_site;
  std::uint32_t nodes = 3;  // The total number of nodes in all sites.

  std::uint32_t count() const;
  std::uint32_t site_of(std::uint32_t node) const;
  std::vector<std::uint32_t> nodes_of(std::uint32_t site) const;
  // Returns all members of the cluster that this node belongs to.
  std::vector<std::uint32_t> cluster_of(std::uint32_t node) const;
  std::string_view name_of(std::uint32_t site) const;
  // Returns the setting `node.priority` for a node, which depends on its zone.
  std::uint32_t priority_of(std::uint32_t node) const;
  // Returns the one-way network delay between two nodes.
  Millis delay_between(std::uint32_t from, std::uint32_t to) const;
};

}  // namespace mainstay::torture
