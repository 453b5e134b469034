#include "actors/adapters/mqtt/host_state.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"

namespace mainstay::adapters::mqtt {

namespace {

// The end of the year 9999. Later timestamps are invalid.
constexpr std::uint64_t time_ms_max = 253'402'300'799'999;

std::string state_payload(bool online, std::uint64_t time_ms) {
  return fmt::format(R"({{"online":{},"timestamp":{}}})", online, time_ms);
}

}  // namespace

MqttMessage HostState::will(std::uint64_t now_ms) {
  announced_ms_ = std::max({now_ms, heard_ms_ + 1, announced_ms_ + 1});
  return {topic_, state_payload(false, announced_ms_)};
}

MqttMessage HostState::online() const {
  return {topic_, state_payload(true, announced_ms_)};
}

MqttMessage HostState::offline(std::uint64_t now_ms) const {
  return {topic_, state_payload(false, std::max(now_ms, announced_ms_))};
}

bool HostState::contradicted_by(const std::string& payload) {
  const json::Value state = json::parse(payload).value_or(json::Value{});
  const std::uint64_t time_ms = json::number_at(state, "timestamp");
  if (time_ms <= time_ms_max) heard_ms_ = std::max(heard_ms_, time_ms);
  return !json::flag_at(state, "online");
}

}  // namespace mainstay::adapters::mqtt
