// The status that a node's alert notifier (runtime/operations/alerts) reports to the doctor and to
// the other nodes. The structs are plain values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"

namespace mainstay::doctor {

struct ChannelStatus {
  std::string problem;  // The problem of the last delivery, or empty if it had none.
  // If the last delivery reached no receiver, this is its time in Unix milliseconds. Otherwise it
  // is 0.
  std::uint64_t failed_ms = 0;
  bool sending = false;
  // A hash that identifies the channel's receiver (its URL), so that the nodes can compare
  // receivers. It is empty for a heartbeat channel, whose URL
  // may differ between nodes.
  std::string receiver = {};
};

// Faults that only the node itself can detect. Each text is empty if there is no such fault.
struct LocalFaults {
  std::string repair;  // Why the node has discarded its data within the last day.
  std::uint64_t repair_time_ms = 0;
  std::string sign_in;  // Why users cannot sign in.
  // Why the node would fail to start with its current certificate files.
  std::string certificate = {};
};

struct AlertStatus {
  std::string definition_hash;  // Empty if no alert definition is in use.
  std::string definition_error;
  bool settled = false;  // The node has been running long enough to evaluate all checks.
  std::map<std::string, ChannelStatus> channels;
  std::optional<std::uint64_t> disk_seconds_left;
  // The alerts that were sent to the channels, as alerts::Tracker serializes them.
  json::Value sent;
  std::uint64_t crashes = 0;  // The number of crashes within the last day.
  // The Unix time at which each adapter or service stopped. A key is, for example, "adapter erp".
  std::map<std::string, std::uint64_t> stopped_since_ms;
  LocalFaults faults;
};

std::string encode(const AlertStatus& status);
// Returns nullopt if the node reported no status.
std::optional<AlertStatus> decode_alert_status(std::string_view text);

}  // namespace mainstay::doctor
