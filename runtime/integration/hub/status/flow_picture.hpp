// What flows between Mainstay and each external system, how fast, and what waits. The shape comes
// from the definitions, and the figures come from the replicated rows, so every node agrees.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/integration/hub/letters/letter_groups.hpp"
#include "runtime/integration/hub/status/adapter_health.hpp"
#include "runtime/integration/hub/status/backlog.hpp"

namespace mainstay::integration {

// What the hub's views are computed from.
struct HubSnapshot {
  const record::StateReader& view;
  const Definitions& definitions;  // of this node
  LetterIndex& letters;
  WallTime now;
  std::map<std::string, AdapterHealth> adapters;
};

// Bounds the work of one request during an outage, for each adapter.
inline constexpr std::uint64_t counted_operations_max = 1'000;

struct FlowDirection {
  std::vector<std::string> types, collections;
  std::uint64_t passed = 0;  // messages received or operations acknowledged within the window
  std::uint64_t pending = 0;
  std::uint64_t unknown = 0;  // pending operations that may already have been carried out
  std::uint64_t parked = 0;
  std::string oldest_pending;  // "" if the count is not complete
  bool is_complete = true;     // otherwise, more is pending than was counted
  Backlog backlog = {};
};

struct AdapterFlow {
  std::string name;
  AdapterHealth health;
  bool is_defined_here = false;
  std::optional<FlowDirection> in, out;
  std::optional<std::uint64_t> discrepancies;  // empty if no reconciliation has run
  std::string verified_through;                // "" unless all its reconciliations have passed
};

struct FlowPicture {
  std::vector<AdapterFlow> adapters;
  Millis window{};  // a minute, or less if the cluster commits very often
  std::string verified_through;
};

FlowPicture flow_picture(const HubSnapshot& hub);

}  // namespace mainstay::integration
