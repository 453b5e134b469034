// Estimates an adapter's backlog: the input that it has not read yet, and that therefore does not
// appear among its pending work. The functions only read the view.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/integration/hub/status/adapter_health.hpp"

namespace mainstay::integration {

struct Backlog {
  std::uint64_t count = 0;
  bool is_complete = true;  // If false, the backlog may be larger than `count`.

  bool operator==(const Backlog&) const = default;
};

// Returns the number of files that wait to be read. The count is incomplete for other kinds of
// source, and for an adapter that is not reading.
Backlog inbound_backlog(const AdapterHealth& health);
// Returns the number of changed records that the exporter has not examined. `definition` may be
// null.
Backlog outbound_backlog(const record::StateReader& view, const std::string& adapter,
                         const AdapterHealth& health, const AdapterDefinition* definition);

// Adds the field "backlog" to an object, unless the backlog is known to be empty.
void add_backlog(json::Value& direction, const Backlog& backlog);

}  // namespace mainstay::integration
