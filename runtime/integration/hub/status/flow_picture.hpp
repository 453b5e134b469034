// Computes an overview of the traffic between Mainstay and each external system: message types,
// rates and queue lengths. The structure comes from the definitions, and the figures come from the
// replicated rows, so all nodes agree.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/integration/hub/letters/letter_groups.hpp"
#include "runtime/integration/hub/status/adapter_health.hpp"
#include "runtime/integration/hub/status/backlog.hpp"

namespace mainstay::integration {

// The inputs from which the hub's status views are computed.
struct HubSnapshot {
  const record::StateReader& view;
  const Definitions& definitions;  // The definitions on this node.
  LetterIndex& letters;
  WallTime now;
  std::map<std::string, AdapterHealth> adapters;
};

// The maximum number of pending operations to count per adapter. It bounds the work of one request
// during an outage.
inline constexpr std::uint64_t counted_operations_max = 1'000;

struct FlowDirection {
  std::vector<std::string> types, collections;
  std::uint64_t passed = 0;  // Messages received or operations acknowledged within the window.
  std::uint64_t pending = 0;
  std::uint64_t unknown = 0;  // Pending operations that may already have been applied.
  // Dead letters that wait for an operator.
  std::uint64_t parked = 0;
  std::string oldest_pending;  // Empty if the count is incomplete.
  bool is_complete = true;     // If false, more is pending than was counted.
  Backlog backlog = {};
};

struct AdapterFlow {
  std::string name;
  AdapterHealth health;
  bool is_defined_here = false;
  std::optional<FlowDirection> in, out;
  std::optional<std::uint64_t> discrepancies;  // Empty if no reconciliation has run.
  std::string verified_through;                // Empty unless all its reconciliations have passed.
};

struct FlowPicture {
  std::vector<AdapterFlow> adapters;
  Millis window{};  // The period of the rates: a minute, or less on a very busy cluster.
  std::string verified_through;
};

FlowPicture flow_picture(const HubSnapshot& hub);

}  // namespace mainstay::integration
