#include "runtime/net/http/client.hpp"

#include <future>
#include <string>

#include <gmock/gmock.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "runtime/net/http/gzip.hpp"

namespace mainstay::http {
namespace {

using testing::HasSubstr;

MonotonicTime in_time() {
  return std::chrono::steady_clock::now() + Millis{10'000};
}

// The server's end of one connection from the client under test. It sends exactly the bytes that
// the test passes to it.
class Line {
 public:
  explicit Line(int fd) : fd_{fd} {}
  ~Line() { ::close(fd_); }
  Line(const Line&) = delete;
  Line& operator=(const Line&) = delete;

  // Reads and returns the next request, including its body.
  std::string hear() const {
    std::string heard;
    char buffer[4096];
    while (heard.find("\r\n\r\n") == std::string::npos) {
      const auto size = ::recv(fd_, buffer, sizeof buffer, 0);
      if (size <= 0) return heard;
      heard.append(buffer, static_cast<std::size_t>(size));
    }
    return heard;
  }
  void send(std::string_view text) const {
    EXPECT_EQ(::send(fd_, text.data(), text.size(), MSG_NOSIGNAL),
              static_cast<ssize_t>(text.size()));
  }
  void answer(const std::string& body, const std::string& fields = "") const {
    send("HTTP/1.1 200 OK\r\n" + fields + "Content-Length: " + std::to_string(body.size()) +
         "\r\n\r\n" + body);
  }

 private:
  const int fd_;
};

class HttpClientTest : public testing::Test {
 protected:
  HttpClientTest() {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    auto* const any = reinterpret_cast<sockaddr*>(&address);
    socklen_t size = sizeof address;
    EXPECT_EQ(::bind(fd_, any, size), 0);
    EXPECT_EQ(::listen(fd_, 8), 0);
    EXPECT_EQ(::getsockname(fd_, any, &size), 0);
    endpoint_ = {"127.0.0.1", ntohs(address.sin_port)};
  }
  ~HttpClientTest() override { ::close(fd_); }

  std::unique_ptr<Line> accept() const {
    pollfd waiting{fd_, POLLIN, 0};
    EXPECT_EQ(::poll(&waiting, 1, 10'000), 1) << "the client opened no connection";
    return std::make_unique<Line>(::accept(fd_, nullptr, nullptr));
  }
  std::future<Result<Reply>> call(Client& client, Call call) const {
    return std::async(std::launch::async, [this, &client, call = std::move(call)] {
      return client.call(endpoint_, call, in_time());
    });
  }

  const int fd_ = ::socket(AF_INET, SOCK_STREAM, 0);
  config::Endpoint endpoint_;
};

TEST_F(HttpClientTest, InterimAnswersArePassedOver) {
  Client client;
  auto first = call(client, {.target = "/1"});
  const auto line = accept();
  line->hear();
  line->send(
      "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 1");
  line->send("02 Processing\r\n\r\n");
  line->answer("first");
  EXPECT_EQ(first.get().value().body, "first");
  // No part of those responses may be mistaken for the response to the next call.
  auto second = call(client, {.target = "/2"});
  EXPECT_THAT(line->hear(), HasSubstr("GET /2"));
  line->answer("second");
  EXPECT_EQ(second.get().value().body, "second");
}

TEST_F(HttpClientTest, ASwitchOfProtocolsNobodyAskedForIsAnError) {
  Client client;
  auto reply = call(client, {.target = "/"});
  const auto line = accept();
  line->hear();
  line->send("HTTP/1.1 101 Switching Protocols\r\nUpgrade: x\r\nConnection: Upgrade\r\n\r\n");
  EXPECT_THAT(reply.get().error().message, HasSubstr("101 Switching Protocols"));
}

TEST_F(HttpClientTest, AConnectionThatSpokeUnaskedIsNotUsedAgain) {
  Client client;
  auto first = call(client, {.target = "/1"});
  const auto old = accept();
  old->hear();
  old->answer("first");
  EXPECT_EQ(first.get().value().body, "first");
  old->answer("of nobody");
  auto second = call(client, {.target = "/2"});
  const auto line = accept();
  EXPECT_THAT(line->hear(), HasSubstr("GET /2"));
  line->answer("second");
  EXPECT_EQ(second.get().value().body, "second");
}

TEST_F(HttpClientTest, WhatMustNotBeRepeatedGetsANewConnection) {
  Client client;
  auto first = call(client, {.target = "/1"});
  const auto old = accept();
  old->hear();
  old->answer("first");
  first.wait();
  for (const Method method : {Method::post, Method::patch}) {
    auto second = call(client, {.method = method, .target = "/2"});
    const auto line = accept();
    line->hear();
    line->answer("second");
    EXPECT_EQ(second.get().value().body, "second");
  }
  // A POST that is marked as repeatable reuses the idle connection. Only one is left, because each
  // new connection above has replaced the previous one.
  auto third = call(client, {.method = Method::post, .target = "/3"});
  const auto line = accept();
  line->hear();
  line->answer("third");
  third.wait();
  auto reading = call(client, {.method = Method::post, .target = "/4", .repeatable = true});
  EXPECT_THAT(line->hear(), HasSubstr("POST /4"));
  line->answer("fourth");
  EXPECT_EQ(reading.get().value().body, "fourth");
}

TEST_F(HttpClientTest, AConnectionThatRestedTooLongIsNotUsedAgain) {
  Client client{{.idle_max = Millis{0}}};
  for (int i = 0; i < 2; ++i) {
    auto reply = call(client, {.target = "/"});
    const auto line = accept();
    line->hear();
    line->answer("good");
    EXPECT_EQ(reply.get().value().body, "good");
  }
}

TEST_F(HttpClientTest, WhatComesPackedUnaskedIsUnpacked) {
  Client client{{.body_bytes_max = 100'000}};
  const auto answered = [&](const std::string& body, const Call& asked) {
    auto reply = call(client, asked);
    const auto line = accept();
    line->hear();
    line->answer(body, "Connection: close\r\nContent-Encoding: GZIP\r\n");
    return reply.get();
  };
  const std::string text(100'000, 'x');
  EXPECT_EQ(answered(gzip(text), {.target = "/"}).value().body, text);
  // A caller that sets Accept-Encoding itself receives the body still compressed.
  const std::string packed = gzip("text");
  EXPECT_EQ(answered(packed, {.target = "/", .headers = {{"accept-encoding", "gzip"}}})->body,
            packed);
  EXPECT_THAT(answered(gzip(text + "x"), {.target = "/"}).error().message,
              HasSubstr("larger than"));
  EXPECT_THAT(answered(packed.substr(0, 12), {.target = "/"}).error().message,
              HasSubstr("corrupted or truncated"));
}

}  // namespace
}  // namespace mainstay::http
