#include "runtime/cluster/placement/quarantine.hpp"

#include <utility>

#include "runtime/record/rows.hpp"

namespace mainstay::placement {

Placement find_placement(const record::StateReader& view, const Tables& tables,
                         const std::string& name) {
  if (const auto value = record::find_value(view, tables.placed, name))
    if (auto row = placement_of(tables, *value)) return *std::move(row);
  Placement row;
  row.name = name;
  return row;
}

std::optional<std::string> quarantine_of(const Placement& row) {
  if (!row.paused || row.paused_by != by_quarantine) return std::nullopt;
  // A leader of release 0.5 drops the reason when it rewrites the row.
  return row.quarantine.empty() ? "its code crashed a node" : row.quarantine;
}

Placement quarantined(Placement row, std::string reason) {
  row.paused = true;
  row.paused_by = by_quarantine;
  row.quarantine = std::move(reason);
  return row;
}

json::Value pause_patch(const Placement& row, bool paused) {
  json::Value patch = json::Value::object({{"paused", json::Value::boolean(paused)}});
  const bool is_quarantined = quarantine_of(row).has_value();
  if (paused && is_quarantined) return patch;
  // In a merge patch, null ({}) removes a field. An operator's pause has no "paused_by".
  patch.set("paused_by", {});
  if (!is_quarantined) return patch;
  patch.set("quarantine", {});
  // "releases" counts how often an operator has ended a quarantine.
  patch.set("releases", json::Value::number(row.releases + 1));
  return patch;
}

}  // namespace mainstay::placement
