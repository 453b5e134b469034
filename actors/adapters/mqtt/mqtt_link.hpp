// One connection to an MQTT broker. Only this class uses libmosquitto.
//
// Use it from one thread, whose calls drive the network I/O and return within their time limits.
// Between calls, a background thread keeps the connection alive, because a broker disconnects a
// silent client.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::adapters::mqtt {

struct MqttMessage {
  std::string topic;
  std::string payload;
};

struct LinkOptions {
  std::string host;
  int port = 1883;
  std::string client_id;
  bool clean_session = true;
  std::string username;
  std::string password;
  bool tls = false;
  std::string ca_file;  // If this is "", TLS trusts the system's CAs.
  std::string certificate_file;
  std::string key_file;
  int keepalive_seconds = 10;
  Millis connect_timeout{};
  std::vector<std::string> subscriptions;  // The topic filters to subscribe to, with QoS 1.
  std::optional<MqttMessage> will;         // The will is retained and has QoS 1.
};

class MqttLink {
 public:
  explicit MqttLink(LinkOptions options);
  ~MqttLink();
  MqttLink(const MqttLink&) = delete;
  MqttLink& operator=(const MqttLink&) = delete;

  // Connects and subscribes within the connect timeout. Returns true if it made a connection, and
  // false if one was already open. Errors: unavailable, unauthorized.
  Result<bool> connect();
  bool connected() const;

  // Sends and receives until `stop` returns true, checking it before and after each step. Returns
  // false if the connection broke or the deadline passed. A deadline in the past still allows one
  // step.
  bool run(MonotonicTime deadline, const std::function<bool()>& stop);

  // Receives the available data without waiting. Returns false if no message arrived.
  bool receive_more();

  // Queues a message with the QoS for its topic, and returns the message's ID. The next run() sends
  // it, and delivered() reports when the broker has it. Errors: unavailable.
  Result<int> publish(const std::string& topic, const std::string& payload, bool retain = false);
  bool delivered(int message) const;

  // Returns the queue of received messages. The caller removes them from its front. If the queue is
  // empty, this call first refills it with the messages that have arrived in the meantime.
  std::deque<MqttMessage>& received();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace mainstay::adapters::mqtt
