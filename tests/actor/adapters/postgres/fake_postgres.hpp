// A scripted PostgreSQL server on a loopback port. It implements as much of the wire protocol
// (PostgreSQL 15 manual, chapter 55) as libpq needs. The test supplies the rows for each statement,
// and the server responds without delay.
#pragma once

#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

namespace mainstay::adapters::postgres {

// A listening socket. Unless accept() is called, clients can connect but never get a response.
class Listener {
 public:
  Listener() {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    auto* const any = reinterpret_cast<sockaddr*>(&address);
    socklen_t size = sizeof address;
    EXPECT_EQ(::bind(fd_, any, size), 0);
    EXPECT_EQ(::listen(fd_, 8), 0);
    EXPECT_EQ(::getsockname(fd_, any, &size), 0);
    port_ = std::to_string(ntohs(address.sin_port));
  }
  ~Listener() { ::close(fd_); }
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;

  const std::string& port() const { return port_; }
  int accept() const { return ::accept(fd_, nullptr, nullptr); }
  void stop() const { ::shutdown(fd_, SHUT_RDWR); }

 private:
  const int fd_ = ::socket(AF_INET, SOCK_STREAM, 0);
  std::string port_;
};

class FakePostgres {
 public:
  using Rows = std::vector<std::vector<std::string>>;
  using Script = std::function<Rows(const std::string& sql)>;

  explicit FakePostgres(Script script) : script_{std::move(script)}, thread_{[this] { serve(); }} {}
  ~FakePostgres() {
    listener_.stop();
    thread_.join();
  }
  FakePostgres(const FakePostgres&) = delete;
  FakePostgres& operator=(const FakePostgres&) = delete;

  const std::string& port() const { return listener_.port(); }
  std::vector<std::string> statements() {
    const std::lock_guard lock{mutex_};
    return statements_;
  }

 private:
  static std::string number(std::uint32_t value, int bytes = 4) {
    std::string text;
    for (int i = bytes - 1; i >= 0; --i) text += static_cast<char>(value >> (8 * i) & 0xFFU);
    return text;
  }
  static std::string message(char type, const std::string& body) {
    return type + number(static_cast<std::uint32_t>(body.size()) + 4) + body;
  }
  static std::optional<std::string> take(int fd, std::size_t size) {
    std::string bytes(size, '\0');
    if (size > 0 && ::recv(fd, bytes.data(), size, MSG_WAITALL) != static_cast<ssize_t>(size))
      return std::nullopt;
    return bytes;
  }
  static std::optional<std::string> take_body(int fd) {
    const auto size = take(fd, 4);
    if (!size) return std::nullopt;
    std::size_t bytes = 0;
    for (const char c : *size) bytes = bytes << 8U | static_cast<unsigned char>(c);
    return take(fd, bytes - 4);
  }

  // Serves one connection at a time.
  void serve() {
    for (int fd = listener_.accept(); fd >= 0; fd = listener_.accept()) {
      if (take_body(fd)) send(fd, message('R', number(0)) + message('Z', "I"));
      while (const auto type = take(fd, 1)) {
        const auto body = take_body(fd);
        if (!body || *type == "X") break;
        if (*type == "Q") send(fd, message('C', std::string{"SET"} + '\0') + message('Z', "I"));
        if (*type == "P") send(fd, answer(body->substr(1, body->find('\0', 1) - 1)));
      }
      ::close(fd);
    }
  }
  static void send(int fd, const std::string& bytes) {
    ::send(fd, bytes.data(), bytes.size(), MSG_NOSIGNAL);
  }

  // Returns the responses to all messages of one statement: Parse, Bind, Describe, Execute and
  // Sync.
  std::string answer(const std::string& sql) {
    const std::lock_guard lock{mutex_};
    statements_.push_back(sql);
    const Rows rows = script_(sql);
    const std::size_t columns = rows.empty() ? 1 : rows[0].size();
    std::string response = message('1', "") + message('2', "");
    std::string about = number(static_cast<std::uint32_t>(columns), 2);
    for (std::size_t i = 0; i < columns; ++i)
      about += std::string{"c"} + '\0' + number(0) + number(0, 2) + number(25) + number(0xFFFF, 2) +
               number(0xFFFFFFFF) + number(0, 2);
    response += message('T', about);
    for (const auto& row : rows) {
      std::string cells = number(static_cast<std::uint32_t>(columns), 2);
      for (const std::string& cell : row)
        cells += number(static_cast<std::uint32_t>(cell.size())) + cell;
      response += message('D', cells);
    }
    if (sql == "begin") open_ = true;
    if (sql == "commit" || sql == "rollback") open_ = false;
    const std::string tag = sql == "commit" ? "COMMIT" : "SELECT";
    return response + message('C', tag + '\0') + message('Z', open_ ? "T" : "I");
  }

  const Script script_;
  std::mutex mutex_;
  std::vector<std::string> statements_;
  bool open_ = false;  // True while a transaction is open.
  Listener listener_;
  std::thread thread_;
};

}  // namespace mainstay::adapters::postgres
