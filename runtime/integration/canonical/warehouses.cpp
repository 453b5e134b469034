#include "runtime/integration/canonical/warehouses.hpp"

#include <functional>

#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

namespace {

// The parent and type of a location, merged from all systems that have a record of it.
struct LocationLink {
  std::string parent;
  bool is_warehouse = false;

  void add(const json::Value& location) {
    if (parent.empty()) parent = text_of(location, "parent");
    is_warehouse = is_warehouse || text_of(location, "type") == "warehouse";
  }
};

// Follows the parents of the location `code`, and returns the first warehouse. Returns "" if there
// is none, or if `code` is itself a warehouse.
std::string climb_to_warehouse(std::string code,
                               const std::function<LocationLink(const std::string&)>& link_of) {
  constexpr int levels_max = 16;  // The limit is needed because parents can form a loop.
  for (int level = 0; level < levels_max && !code.empty(); ++level) {
    LocationLink link = link_of(code);
    if (link.is_warehouse) return level == 0 ? "" : code;
    code = std::move(link.parent);
  }
  return "";
}

}  // namespace

std::string warehouse_above(const record::StateReader& view, const std::string& location,
                            const std::vector<std::string>& prefixes) {
  return climb_to_warehouse(location, [&](const std::string& code) {
    LocationLink link;
    for (const std::string& prefix : prefixes)
      if (const auto found = record::find_value(view, "locations", prefix + key_part(code)))
        link.add(*found);
    return link;
  });
}

std::map<std::string, std::string> warehouses_by_location(const record::StateReader& view) {
  std::map<std::string, LocationLink> links;
  record::scan_rows(view, "locations", "", [&links](std::string_view, const json::Value& location) {
    links[text_of(location, "location")].add(location);
    return true;
  });
  const auto link_of = [&links](const std::string& code) {
    return links.contains(code) ? links.at(code) : LocationLink{};
  };
  std::map<std::string, std::string> warehouses;
  for (const auto& [code, link] : links)
    if (std::string warehouse = climb_to_warehouse(code, link_of); !warehouse.empty())
      warehouses.emplace(code, std::move(warehouse));
  return warehouses;
}

}  // namespace mainstay::integration
