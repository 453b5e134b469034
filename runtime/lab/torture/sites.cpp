#include "runtime/lab/torture/sites.hpp"

#include <algorithm>
#include <array>
#include <numeric>

namespace mainstay::torture {

namespace {

struct ZoneRow {
  std::string_view name;
  std::uint32_t priority = 0;
  Millis delay{};  // A link uses the larger delay of its two zones.
};

constexpr std::array<ZoneRow, 3> zone_rows{
    {{"east", 100, Millis{5}}, {"west", 50, Millis{5}}, {"third", 0, Millis{10}}}};
constexpr Millis region_delay{40};

}  // namespace

std::string_view region_name(std::uint32_t region) {
  return region == north ? "north" : "south";
}

std::uint32_t Sites::count() const {
  if (layout == Layout::one_site) return 1;
  return layout == Layout::zones ? 3 : 2;
}

std::uint32_t Sites::site_of(std::uint32_t node) const {
  // With six nodes, the regions have the nodes 1-3 and 4-6. The zones have 1 and 4, 2 and 5, 3 and
  // 6.
  return layout == Layout::regions ? (node - 1) / (nodes / 2) : (node - 1) % count();
}

std::vector<std::uint32_t> Sites::nodes_of(std::uint32_t site) const {
  std::vector<std::uint32_t> found;
  for (std::uint32_t node = 1; node <= nodes; ++node)
    if (site_of(node) == site) found.push_back(node);
  return found;
}

std::vector<std::uint32_t> Sites::cluster_of(std::uint32_t node) const {
  if (layout == Layout::regions) return nodes_of(site_of(node));
  std::vector<std::uint32_t> all(nodes);
  std::iota(all.begin(), all.end(), 1U);
  return all;
}

std::string_view Sites::name_of(std::uint32_t site) const {
  return layout == Layout::regions ? region_name(site) : zone_rows.at(site).name;
}

std::uint32_t Sites::priority_of(std::uint32_t node) const {
  return zone_rows.at(site_of(node)).priority;
}

Millis Sites::delay_between(std::uint32_t from, std::uint32_t to) const {
  if (site_of(from) == site_of(to)) return Millis{0};
  if (layout == Layout::regions) return region_delay;
  return std::max(zone_rows.at(site_of(from)).delay, zone_rows.at(site_of(to)).delay);
}

}  // namespace mainstay::torture
