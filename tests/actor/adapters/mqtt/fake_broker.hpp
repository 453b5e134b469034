// A fake MQTT 3.1.1 broker on a loopback port, which serves each client on a thread. It records the
// packets that it receives, and publishes the messages that the test gives it. It neither stores
// nor forwards a client's messages.
#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

namespace mainstay::adapters::mqtt {

struct Published {
  std::string topic;
  std::string payload;
  int qos = 0;
  bool retained = false;
};

// Everything that the broker has received from its clients.
struct Heard {
  std::vector<bool> clean_sessions;  // The clean-session flag of each connection.
  std::string first_bytes;           // The first byte of each connection.
  std::vector<Published> published;
  int acknowledged = 0;  // The number of the broker's messages that clients have acknowledged.
};

class FakeBroker {
 public:
  // `kept` is a retained message. The broker sends it to each client that subscribes to its topic.
  explicit FakeBroker(std::optional<Published> kept = std::nullopt) : kept_{std::move(kept)} {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    auto* const any = reinterpret_cast<sockaddr*>(&address);
    socklen_t size = sizeof address;
    EXPECT_EQ(::bind(listener_, any, size), 0);
    EXPECT_EQ(::listen(listener_, 8), 0);
    EXPECT_EQ(::getsockname(listener_, any, &size), 0);
    port_ = ntohs(address.sin_port);
    thread_ = std::thread{[this] { accept_clients(); }};
  }
  // All clients must have disconnected.
  ~FakeBroker() {
    ::shutdown(listener_, SHUT_RDWR);
    thread_.join();
    for (std::thread& thread : client_threads_) thread.join();
    ::close(listener_);
  }
  FakeBroker(const FakeBroker&) = delete;
  FakeBroker& operator=(const FakeBroker&) = delete;

  int port() const { return port_; }

  // Publishes a message to each client whose subscription begins with the same level.
  void publish(const std::string& topic, const std::string& payload) {
    const std::lock_guard lock{mutex_};
    for (const auto& [client, filters] : filters_)
      if (filters.contains(topic.substr(0, topic.find('/'))))
        send(client, publication({topic, payload}));
  }

  // Waits up to ten seconds until the received packets satisfy the predicate. Returns false on
  // timeout.
  bool hears(const std::function<bool(const Heard&)>& what) {
    std::unique_lock lock{mutex_};
    return news_.wait_for(lock, std::chrono::seconds{10}, [&] { return what(heard_); });
  }
  Heard heard() {
    const std::lock_guard lock{mutex_};
    return heard_;
  }

 private:
  static std::string text(const std::string& value) {
    return std::string{static_cast<char>(value.size() >> 8U), static_cast<char>(value.size())} +
           value;
  }
  static std::string packet(int first, const std::string& body) {
    std::string head{static_cast<char>(first)};
    std::size_t left = body.size();
    do {
      head += static_cast<char>(left % 128 + (left >= 128 ? 128 : 0));
      left /= 128;
    } while (left > 0);
    return head + body;
  }
  // Encodes a PUBLISH packet with QoS 1.
  static std::string publication(const Published& message) {
    return packet(0x32 | (message.retained ? 1 : 0),
                  text(message.topic) + std::string{"\0\1", 2} + message.payload);
  }
  // Removes a length-prefixed string from the front of `body` and returns it.
  static std::string take_text(std::string& body) {
    const std::size_t size =
        static_cast<unsigned char>(body.at(0)) * 256U + static_cast<unsigned char>(body.at(1));
    std::string taken = body.substr(2, size);
    body.erase(0, 2 + size);
    return taken;
  }

  static void send(int client, const std::string& bytes) {
    ::send(client, bytes.data(), bytes.size(), MSG_NOSIGNAL);
  }
  static bool receive(int client, char* to, std::size_t size) {
    return size == 0 || ::recv(client, to, size, MSG_WAITALL) == static_cast<ssize_t>(size);
  }

  void accept_clients() {
    for (int client = ::accept(listener_, nullptr, nullptr); client >= 0;
         client = ::accept(listener_, nullptr, nullptr))
      client_threads_.emplace_back([this, client] { serve(client); });
  }

  // Closes the connection at once unless it begins with a CONNECT packet.
  void serve(int client) {
    char first = 0;
    if (::recv(client, &first, 1, MSG_PEEK) == 1) {
      const std::lock_guard lock{mutex_};
      heard_.first_bytes += first;
      news_.notify_all();
    }
    const bool is_mqtt = first == 0x10;
    while (is_mqtt && receive(client, &first, 1)) {
      std::size_t size = 0;
      char digit = 0;
      for (unsigned shift = 0; receive(client, &digit, 1); shift += 7) {
        size |= static_cast<std::size_t>(digit & 0x7F) << shift;
        if ((digit & 0x80) == 0) break;
      }
      std::string body(size, '\0');
      if (!receive(client, body.data(), size)) break;
      const std::lock_guard lock{mutex_};
      take(client, static_cast<unsigned char>(first), std::move(body));
      news_.notify_all();
    }
    const std::lock_guard lock{mutex_};
    filters_.erase(client);
    ::close(client);
  }

  void take(int client, unsigned first, std::string body) {
    switch (first >> 4U) {
      case 1:  // CONNECT
        heard_.clean_sessions.push_back((body.at(7) & 2) != 0);
        return send(client, packet(0x20, std::string(2, '\0')));
      case 3: {  // PUBLISH
        Published message{take_text(body), "", static_cast<int>(first >> 1U & 3U),
                          (first & 1U) != 0};
        if (message.qos > 0) {
          send(client, packet(0x40, body.substr(0, 2)));
          body.erase(0, 2);
        }
        message.payload = std::move(body);
        heard_.published.push_back(std::move(message));
        return;
      }
      case 4:  // PUBACK
        ++heard_.acknowledged;
        return;
      case 8:  // SUBSCRIBE, which must have only one topic filter
        filters_[client].insert(body.substr(4, std::min(body.find('/', 4), body.size() - 1) - 4));
        send(client, packet(0x90, body.substr(0, 2) + '\1'));
        if (kept_ && body.find(kept_->topic) != std::string::npos)
          send(client, publication(*kept_));
        return;
      case 12:  // PINGREQ
        return send(client, packet(0xD0, ""));
      default:
        return;
    }
  }

  const std::optional<Published> kept_;
  const int listener_ = ::socket(AF_INET, SOCK_STREAM, 0);
  int port_ = 0;
  std::mutex mutex_;
  std::condition_variable news_;
  Heard heard_;
  std::map<int, std::set<std::string>> filters_;  // The first levels of each client's filters.
  std::vector<std::thread> client_threads_;
  std::thread thread_;
};

}  // namespace mainstay::adapters::mqtt
