// Builds the online and offline messages that a Sparkplug host application publishes on
// spBv1.0/STATE/<host_id> (Sparkplug 3.0, chapters 4 and 5).
//
// Edge nodes ignore a state message that is older than the last one they received, from any sender.
// The published timestamps therefore never decrease, even if our clock is slow. The class does no
// I/O and is not thread-safe.
#pragma once

#include <cstdint>
#include <string>

#include "actors/adapters/mqtt/mqtt_link.hpp"

namespace mainstay::adapters::mqtt {

class HostState {
 public:
  explicit HostState(const std::string& host_id) : topic_{"spBv1.0/STATE/" + host_id} {}

  const std::string& topic() const { return topic_; }

  // Returns the MQTT will for the next connection. The online message on that connection has the
  // same timestamp.
  MqttMessage will(std::uint64_t now_ms);
  MqttMessage online() const;
  // Returns the message to publish before a clean disconnect.
  MqttMessage offline(std::uint64_t now_ms) const;

  // Records a state message that was received on our topic. Returns true if it does not report us
  // as online.
  bool contradicted_by(const std::string& payload);
  // Returns true if a received state message is newer than ours, so that edge nodes ignore ours.
  // The online message must have the timestamp of the will, which is fixed when connecting. The
  // caller must therefore reconnect.
  bool is_outdated() const { return heard_ms_ > announced_ms_; }

 private:
  std::string topic_;
  // The timestamp of our current will.
  std::uint64_t announced_ms_ = 0;
  std::uint64_t heard_ms_ = 0;  // The latest timestamp that was received.
};

}  // namespace mainstay::adapters::mqtt
