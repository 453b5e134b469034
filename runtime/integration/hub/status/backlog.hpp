// The work that an adapter has not reached yet, so that it does not count as pending. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/integration/hub/status/adapter_health.hpp"

namespace mainstay::integration {

struct Backlog {
  std::uint64_t count = 0;
  bool is_complete = true;  // Otherwise, more may be waiting than was counted.

  bool operator==(const Backlog&) const = default;
};

// The files that wait to be read. Other sources, and adapters that do not run, cannot count.
Backlog inbound_backlog(const AdapterHealth& health);
// The changed records that the export has not examined. `definition` may be null.
Backlog outbound_backlog(const record::StateReader& view, const std::string& adapter,
                         const AdapterHealth& health, const AdapterDefinition* definition);

// Adds the field "backlog" to an object, unless nothing waits.
void add_backlog(json::Value& direction, const Backlog& backlog);

}  // namespace mainstay::integration
