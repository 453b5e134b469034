// A fixture for the HTTP server's tests. It has a server on a free port, a clock that the test
// advances, and a raw socket as the client.
#pragma once

#include <atomic>
#include <chrono>
#include <mutex>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <arpa/inet.h>
#include <gmock/gmock.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "runtime/net/http/server.hpp"

namespace mainstay::http {

// A clock that changes only when the test calls advance().
class ManualClock final : public sys::Clock {
 public:
  MonotonicTime monotonic() const override { return MonotonicTime{} + Millis{millis_}; }
  WallTime wall() const override { return WallTime{} + Millis{784111777000}; }
  void advance(Millis by) { millis_ += by.count(); }

 private:
  std::atomic<std::int64_t> millis_{1};
};

// A raw TCP client that sends exactly the bytes that the test passes to it.
class Socket {
 public:
  explicit Socket(const config::Endpoint& endpoint) { EXPECT_TRUE(connect(endpoint)); }
  ~Socket() { ::close(fd_); }
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;

  // Returns whether a connection to `endpoint` succeeds.
  static bool reaches(const config::Endpoint& endpoint) { return Socket{}.connect(endpoint); }

  std::uint16_t port() const {
    sockaddr_in address{};
    socklen_t size = sizeof address;
    EXPECT_EQ(::getsockname(fd_, reinterpret_cast<sockaddr*>(&address), &size), 0);
    return ntohs(address.sin_port);
  }

  void send(std::string_view text) {
    while (!text.empty()) {
      const auto sent = ::send(fd_, text.data(), text.size(), MSG_NOSIGNAL);
      if (sent <= 0) return;
      text.remove_prefix(static_cast<std::size_t>(sent));
    }
  }
  // Reads until `mark` has occurred `count` times, the connection closes, or nothing arrives for 10
  // s. Returns all data received so far.
  std::string hear(std::string_view mark, int count = 1) {
    while (occurrences(mark) < count && read_some()) {
    }
    return heard_;
  }
  // Discards the next `bytes` bytes, starting with the data already received. Returns false if they
  // do not all arrive.
  bool skip(std::size_t bytes) {
    while (heard_.size() < bytes) {
      bytes -= heard_.size();
      heard_.clear();
      if (!read_some()) return false;
    }
    heard_.erase(0, bytes);
    return true;
  }
  // Reads until the server closes the connection. Returns false if nothing arrives for 10 s.
  bool hear_end() {
    while (read_some()) {
    }
    return ended_;
  }
  const std::string& heard() const { return heard_; }

 private:
  Socket() = default;

  bool connect(const config::Endpoint& endpoint) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(endpoint.port);
    ::inet_pton(AF_INET, endpoint.host.c_str(), &address.sin_addr);
    return ::connect(fd_, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
  }
  bool read_some() {
    pollfd waiting{fd_, POLLIN, 0};
    if (::poll(&waiting, 1, 10'000) <= 0) return false;
    char buffer[16384];
    const auto size = ::recv(fd_, buffer, sizeof buffer, 0);
    ended_ = size <= 0;
    if (size > 0) heard_.append(buffer, static_cast<std::size_t>(size));
    return size > 0;
  }
  int occurrences(std::string_view mark) const {
    int found = 0;
    for (auto at = heard_.find(mark); at != std::string::npos; at = heard_.find(mark, at + 1))
      ++found;
    return found;
  }

  int fd_ = ::socket(AF_INET, SOCK_STREAM, 0);
  std::string heard_;
  bool ended_ = false;
};

inline MonotonicTime soon() {
  return std::chrono::steady_clock::now() + Millis{10'000};
}

// Waits up to 10 s for another thread to make `condition` true.
template <class Condition>
bool eventually(Condition condition) {
  for (const auto end = soon(); std::chrono::steady_clock::now() < end; std::this_thread::yield())
    if (condition()) return true;
  return condition();
}

// By default, the handler echoes the request's method, target and body. Some paths are special:
//
//   /later   is held until the test responds.
//   /stream  is streamed from `source_`.
//   /drop    is dropped by the handler without a response.
//   /throw   throws an exception.
//   /page    may be compressed.
class ServerTest : public testing::Test {
 protected:
  void start() {
    options_.listen = {"127.0.0.1", 0};
    options_.sweep_interval = Millis{5};
    auto started =
        Server::start(options_, clock_, [this](Request request, const Responder& responder) {
          handle(std::move(request), responder);
        });
    ASSERT_TRUE(started) << started.error().message;
    server_ = std::move(*started);
  }

  void handle(Request request, const Responder& responder) {
    if (request.path() == "/drop") return;
    if (request.path() == "/throw") throw std::runtime_error{"planted"};
    if (request.path() == "/stream") {
      const std::lock_guard lock{mutex_};
      responder.stream(head_, source_);
      return;
    }
    if (request.path() == "/later") {
      const std::lock_guard lock{mutex_};
      held_.push_back(responder);
      return;
    }
    Response response;
    response.content_type = "text/plain";
    response.body = Bytes{std::string{to_string(request.method)} + " " + request.target + " " +
                          std::string{request.body.view()}};
    response.compressible = request.path() == "/page";
    if (auto echo = request.headers.find("x-echo"))
      response.headers.emplace_back("X-Echo", std::string{*echo});
    if (request.path() == "/from") response.headers.emplace_back("X-From", request.from);
    if (request.path() == "/inject") response.headers.emplace_back("X-Bad", "a\r\nX-Evil: b");
    responder.answer(std::move(response));
  }

  std::size_t held() {
    const std::lock_guard lock{mutex_};
    return held_.size();
  }
  Responder take_held() {
    const std::lock_guard lock{mutex_};
    Responder responder = held_.back();
    held_.pop_back();
    return responder;
  }

  // Sets the source of the response body for "/stream".
  void set_source(std::shared_ptr<BodySource> source) {
    const std::lock_guard lock{mutex_};
    source_ = std::move(source);
  }

  ServerOptions options_;
  ManualClock clock_;
  std::mutex mutex_;
  std::vector<Responder> held_;
  std::shared_ptr<BodySource> source_;
  Response head_;
  std::unique_ptr<Server> server_;
};

}  // namespace mainstay::http
