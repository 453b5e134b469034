// Detects that an adapter's definition file was renamed. An adapter is identified by its name, so
// under another name it would read and send everything again. Such an adapter therefore starts
// paused. The functions only read the view and return writes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/heartbeat.hpp"

namespace mainstay::integration {

// The value of Placement::paused_by for such an adapter.
inline constexpr const char* by_rename = "rename";

// Returns a hash of the adapter's kind and of its external system's address. The hash is called the
// adapter's target.
std::string target_of(const AdapterDefinition& definition);

// Returns an adapter whose definition has disappeared, and which has exchanged data with the same
// target on one of these paths. A path is an adapter's inbound or outbound side, and its heartbeat
// row stores the target. Returns "" if there is no such adapter.
std::string predecessor_of(const record::StateReader& view, const std::vector<PathRow>& paths);

// Returns the writes that pause the adapter if it has never started and has a predecessor.
std::vector<record::Action> pause_if_renamed(const record::StateReader& view,
                                             const AdapterDefinition& definition);

}  // namespace mainstay::integration
