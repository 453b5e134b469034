// Summarizes the health of each adapter as one state, which is computed from the replicated rows. A
// path is one stage of an adapter: its source, its exporter or a delivery worker. Each path
// regularly records a heartbeat, which shows that data gets through and how long that takes.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/cluster/placement/health.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/heartbeat.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// The states, in ascending order of severity. In the states from `overdue` to `quarantined`, the
// adapter makes no progress.
enum class AdapterState : std::uint8_t {
  running,
  standby,        // It runs in the other region.
  starting,       // A data path has not had its first heartbeat.
  misconfigured,  // Its files on some node, or its setup, are invalid.
  verifying,      // It is under verification after a restore or a take-over.
  overdue,        // Heartbeats are missing.
  failing,        // Its workers or its calls to the external system fail.
  breaker_open,
  no_node,
  not_defined,
  paused,
  quarantined,
  unknown,  // This node's data may be out of date.
};
std::string_view to_string(AdapterState state);
inline bool is_stalled(AdapterState state) {
  return state >= AdapterState::overdue && state != AdapterState::unknown;
}

struct AdapterHealth {
  std::string kind;
  std::uint64_t node = 0;  // The node that runs it, or 0.
  AdapterState state = AdapterState::running;
  std::string detail;
  // The delay of its slowest path. It is empty until every path has a heartbeat.
  std::optional<Millis> delay;
  std::string definition_hash;  // The hash of the definition on its node.
  // All changes before this time have been mapped to outbound operations.
  std::string exported_until;
  placement::Health hosting;
  std::string cause = "none";        // A machine-readable code for `detail`.
  std::optional<Millis> report_age;  // The age of its oldest heartbeat or of its node's report.
  struct Path {
    PathRow row;
    Millis age;
    bool is_overdue = false;
  };
  std::vector<Path> paths;  // Empty if no heartbeats are expected.
};

// Returns the health of all adapters, by name.
std::map<std::string, AdapterHealth> adapter_health(const record::StateReader& view, WallTime now,
                                                    const placement::Freshness& freshness);

// Returns null if this node has no usable definition of the adapter.
const AdapterDefinition* definition_named(const Definitions& definitions, std::string_view name);
// Returns the adapters that export the collection.
std::vector<const AdapterDefinition*> exporters_of(const Definitions& definitions,
                                                   std::string_view collection);

}  // namespace mainstay::integration
