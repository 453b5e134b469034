// Words and phrases that the findings share with the tool's output. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/base/time.hpp"
#include "runtime/cluster/cluster_view.hpp"

namespace mainstay::doctor {

// The machine that runs the tool need not be synchronized as well as the nodes are.
inline constexpr std::chrono::minutes host_clock_error_max{5};

std::string size_text(std::uint64_t bytes);        // "1.5 GiB"
std::string time_text(std::int64_t unix_seconds);  // "2026-11-22T22:47:05Z"
std::string time_text(WallTime time);
// The time as a JSON string, or null for 0.
json::Value time_value(std::int64_t unix_seconds);
// "3 days", rounded and without the sign.
std::string clock_span_text(Millis span);

std::string node_name(NodeId id);                 // "node 2"
std::string host_of(const std::string& address);  // "10.0.0.2" for "10.0.0.2:7400"

// True if an actor in this state does not do its work.
bool is_trouble(std::string_view actor_state);

// Makes a step that stops a running node conditional, because the quorum may depend on that node.
std::string if_node_can_stop(NodeId id, const std::string& step);

// A learner becomes a voter by itself, and blocks other membership changes until then.
std::string unless_learner_joins(const cluster::ClusterView& view, const std::string& advice);

}  // namespace mainstay::doctor
