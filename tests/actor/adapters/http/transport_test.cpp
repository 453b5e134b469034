#include "actors/adapters/web/transport.hpp"

#include <cstdlib>
#include <thread>

#include <netinet/in.h>
#include <sys/socket.h>

#include "tests/actor/adapters/http/http_fixture.hpp"

namespace mainstay::adapters {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

constexpr Millis transport_patience{60'000};

// A server that responds to the first request on each connection. At the second request, it closes
// the connection without a response.
class ForgetfulServer {
 public:
  ForgetfulServer() {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    auto* any = reinterpret_cast<sockaddr*>(&address);
    EXPECT_EQ(::bind(listener_, any, size), 0);
    EXPECT_EQ(::listen(listener_, 8), 0);
    EXPECT_EQ(::getsockname(listener_, any, &size), 0);
    endpoint = {"127.0.0.1", ntohs(address.sin_port)};
    acceptor_ = std::thread{[this] {
      for (int line = 0; (line = ::accept(listener_, nullptr, nullptr)) >= 0;)
        lines_.emplace_back([this, line] { serve(line); });
    }};
  }
  // REQUIRES: the clients have closed their connections.
  ~ForgetfulServer() {
    ::shutdown(listener_, SHUT_RDWR);
    acceptor_.join();
    for (std::thread& line : lines_) line.join();
    ::close(listener_);
  }

  config::Endpoint endpoint;
  std::atomic<int> requests = 0;
  std::atomic<bool> answers = true;

 private:
  bool read_head(int line) {
    std::string head;
    for (char c = 0; !head.ends_with("\r\n\r\n"); head += c)
      if (::read(line, &c, 1) != 1) return false;
    ++requests;
    return true;
  }
  void serve(int line) {
    constexpr std::string_view response = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
    if (read_head(line) && answers &&
        ::send(line, response.data(), response.size(), MSG_NOSIGNAL) > 0)
      read_head(line);
    ::close(line);
  }

  const int listener_ = ::socket(AF_INET, SOCK_STREAM, 0);
  std::thread acceptor_;
  std::vector<std::thread> lines_;
};

TEST(HttpTransport, AWriteIsNeverSentTwice) {
  for (const http::Method method : {http::Method::post, http::Method::put, http::Method::patch}) {
    ForgetfulServer server;
    HttpTransport transport{{}};
    ASSERT_TRUE(transport.send(false, server.endpoint, {.target = "/"}, transport_patience));
    server.answers = false;
    const auto lost = transport.send(false, server.endpoint, {.method = method, .target = "/"},
                                     transport_patience);
    ASSERT_FALSE(lost);
    EXPECT_EQ(lost.error().code, Errc::io_error) << "the outcome is unknown";
    EXPECT_EQ(server.requests, 2);
  }
}

TEST(HttpTransport, AReadSurvivesAConnectionThatTheServerCloses) {
  ForgetfulServer server;
  HttpTransport transport{{}};
  for (int i = 0; i < 3; ++i)
    EXPECT_TRUE(transport.send(false, server.endpoint, {.target = "/"}, transport_patience));
}

TEST(HttpTransport, AFailedHandshakeSentNothing) {
  Counterpart plain{[](const http::Request&) { return http::Response{}; }};
  HttpTransport transport{{}};
  const auto reply =
      transport.send(true, parse_url(plain.url())->endpoint,
                     {.method = http::Method::post, .target = "/?token=hush"}, Millis{500});
  ASSERT_FALSE(reply);
  EXPECT_EQ(reply.error().code, Errc::unavailable);
  EXPECT_THAT(reply.error().message, testing::Not(HasSubstr("hush")));
}

TEST(HttpTransport, OnlyTheSettingChoosesAProxy) {
  ForgetfulServer server;
  ForgetfulServer proxy;
  const std::string proxy_url = "http://" + to_string(proxy.endpoint);
  ::setenv("http_proxy", proxy_url.c_str(), 1);
  ::setenv("no_proxy", "", 1);
  EXPECT_TRUE(HttpTransport{{}}.send(false, server.endpoint, {.target = "/"}, transport_patience));
  EXPECT_EQ(proxy.requests, 0);
  ::setenv("no_proxy", "*", 1);
  EXPECT_TRUE(HttpTransport{{.proxy = proxy_url}}.send(false, server.endpoint, {.target = "/"},
                                                       transport_patience));
  EXPECT_EQ(proxy.requests, 1);
  EXPECT_EQ(server.requests, 1);
  ::unsetenv("http_proxy");
  ::unsetenv("no_proxy");
}

// A target can come from a read position that an operator has set.
TEST(HttpTransport, ATargetCannotChooseTheServer) {
  Counterpart own{[](const http::Request&) { return http::Response{}; }};
  ForgetfulServer other;
  const std::string target = "@" + to_string(other.endpoint) + "/orders";
  EXPECT_TRUE(HttpTransport{{}}.send(false, parse_url(own.url())->endpoint, {.target = target},
                                     transport_patience));
  EXPECT_THAT(own.targets(), ElementsAre("/" + target));
  EXPECT_EQ(other.requests, 0);
}

TEST(HttpTransport, TargetsAreEncodedOnce) {
  EXPECT_EQ(valid_target("/A('1')?$filter=a eq 'b'&c=%20"), "/A('1')?$filter=a%20eq%20'b'&c=%20");
  EXPECT_EQ(valid_target(R"(/x?f=[["a","5%"]]#)"), "/x?f=%5B%5B%22a%22,%225%25%22%5D%5D%23");
  EXPECT_EQ(valid_target("/订\r\n%4"), "/%E8%AE%A2%0D%0A%254");
}

TEST_F(HttpAdapterTest, FiltersMayBeWrittenAsInTheVendorsManual) {
  Counterpart erp{[](const http::Request&) { return http::json_response(200, "[]"); }};
  const auto adapter = make(erp, R"("poll":[{"type":"a","path":"/A?$filter=At ge {since}",
    "since_field":"/At","since_first":"2020-01-01"}],
    "out":[{"type":"a","path":"/A","lookup":"/A?filters={\"name\": \"{key}\"}"}])");
  ASSERT_TRUE(adapter->fetch("", 10));
  EXPECT_THAT(erp.targets(), ElementsAre("/api/A?$filter=At%20ge%202020-01-01"));
  ASSERT_TRUE(adapter->lookup({"6\" pipe", "a", "", {}}));
  EXPECT_EQ(query_value(erp.last(), "filters"), R"({"name": "6\" pipe"})");
}

TEST_F(HttpAdapterTest, WrongConnectionSettingsAreNamed) {
  const auto with = [this](const std::string& more) {
    return error_for(R"({"url":"http://x","poll":[{"type":"a","path":"/a"}],)" + more + "}");
  };
  EXPECT_THAT(with(R"("proxy":"http://me:pw@p:1")"), HasSubstr("must not contain credentials"));
  EXPECT_THAT(with(R"("proxy":"p:3128")"), HasSubstr("settings.proxy: expected http://"));
  EXPECT_THAT(with(R"("client_key":"k")"), HasSubstr("settings.client_certificate: is required"));
  EXPECT_THAT(with(R"("headers":{"A b":"c"})"), HasSubstr("not a valid header name"));
  EXPECT_THAT(with(R"("headers":{"A":"c\nB: d"})"), HasSubstr("line break"));
  EXPECT_THAT(with(R"("token_parameter":"t")"), HasSubstr("needs a token"));
  EXPECT_THAT(with(R"("oauth":{"token_url":"http://y/t","client_id":"c"})"),
              HasSubstr("settings.oauth.client_secret_file: is required"));
}

}  // namespace
}  // namespace mainstay::adapters
