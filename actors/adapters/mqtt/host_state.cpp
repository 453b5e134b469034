#include "actors/adapters/mqtt/host_state.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "runtime/base/json.hpp"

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
  const auto state = json::parse(payload);
  const json::Value* time = state ? json::find(*state, "/timestamp") : nullptr;
  std::uint64_t time_ms = 0;
  if (time != nullptr && time->is(json::Type::number))
    std::from_chars(time->text().data(), time->text().data() + time->text().size(), time_ms);
  if (time_ms <= time_ms_max) heard_ms_ = std::max(heard_ms_, time_ms);
  const json::Value* online = state ? json::find(*state, "/online") : nullptr;
  return online == nullptr || !(*online == json::Value::boolean(true));
}

}  // namespace mainstay::adapters::mqtt
