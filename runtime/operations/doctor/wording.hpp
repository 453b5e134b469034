// Formats the values and phrases that the doctor's findings share with the tool's output.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/base/time.hpp"
#include "runtime/cluster/cluster_view.hpp"

namespace mainstay::doctor {

// The largest tolerated difference between the cluster time and the clock of the machine that runs
// the tool. It is generous, because that clock may be less accurate than the clocks of the nodes.
inline constexpr std::chrono::minutes host_clock_error_max{5};

std::string size_text(std::uint64_t bytes);        // For example "1.5 GiB".
std::string time_text(std::int64_t unix_seconds);  // For example "2026-11-22T22:47:05Z".
std::string time_text(WallTime time);
// Returns the time as a JSON string, or null for 0.
json::Value time_value(std::int64_t unix_seconds);
// Formats the absolute value of a duration, rounded to one unit, such as "3 days".
std::string clock_span_text(Millis span);

std::string node_name(NodeId id);                 // For example "node 2".
std::string host_of(const std::string& address);  // For example "10.0.0.2" for "10.0.0.2:7400".

// Returns true if an actor in this state is not working.
bool is_trouble(std::string_view actor_state);

// Returns "if `mainstay can-stop ID` agrees, " followed by `step`. Use it for advice that stops a
// node, because the quorum may depend on that node.
std::string if_node_can_stop(NodeId id, const std::string& step);

// Returns `advice`, or advice to wait if the cluster has a learner. A learner becomes a voter
// automatically, and blocks other membership changes until then.
std::string unless_learner_joins(const cluster::ClusterView& view, const std::string& advice);

}  // namespace mainstay::doctor
