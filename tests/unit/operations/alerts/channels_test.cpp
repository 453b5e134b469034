// Tests the delivery of alerts to scripted web and mail servers on the loopback interface.
#include <cstdlib>
#include <future>
#include <map>

#include <gmock/gmock.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "runtime/net/http/server.hpp"
#include "runtime/operations/alerts/delivery.hpp"

namespace mainstay::alerts {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

// The response to each SMTP command. Any other command gets the response 250.
using MailScript = std::map<std::string, std::string>;

// Serves one SMTP session, and returns all that the client has sent.
std::string serve_mail(int listener, MailScript script) {
  script.insert({{"DATA", "354 go on"}, {"QUIT", "221 bye"}});
  const int peer = ::accept(listener, nullptr, nullptr);
  if (peer < 0) return {};
  std::string all, line, response;
  const auto respond = [&](const std::string& text) {
    response = text + "\r\n";
    ::send(peer, response.data(), response.size(), MSG_NOSIGNAL);
  };
  respond("220 ready");
  for (char c = 0; ::read(peer, &c, 1) == 1;) {
    all += c;
    line += c;
    if (!line.ends_with("\r\n")) continue;
    line.resize(line.starts_with("EHLO") ? 4 : line.size() - 2);
    if (!response.starts_with("354") || line == ".")
      respond(script.contains(line) ? script.at(line) : "250 ok");
    line.clear();
  }
  ::close(peer);
  return all;
}

class Channels : public ::testing::Test {
 protected:
  Channels() {
    ::setenv("no_proxy", "*", 1);
    message_.cluster = "plant";
    message_.node = NodeId{2};
    message_.time = WallTime{} + Millis{1'700'000'000'999};
    channel_.secret = "SECret";
    channel_.requires_tls = false;
    channel_.from = "hub@example.org";
    channel_.to = {"a@example.org", "b@example.org", "c@example.org"};
  }

  Delivery post(ChannelKind kind, int status, const std::string& body) {
    http::ServerOptions options;
    options.listen = {.host = "127.0.0.1", .port = 0};
    const auto handle = [&](http::Request request, const http::Responder& responder) {
      request_ = std::move(request);
      responder.answer(http::json_response(status, body));
    };
    const auto server = http::Server::start(options, sys::system_clock(), handle).value();
    const std::string address = "127.0.0.1:" + std::to_string(server->endpoint().port);
    channel_.kind = kind;
    channel_.url = "http://" + address + "/hook?key=K";
    if (!proxy_prefix_.empty()) channel_.proxy = proxy_prefix_ + address;
    return deliver(channel_, message_, stop_.get_token());
  }
  std::string posted(std::string_view pointer) const {
    const json::Value body = json::parse(request_.body.view()).value();
    const json::Value* found = json::find(body, pointer);
    return found == nullptr ? "" : json::to_text(*found);
  }

  Delivery mail(const MailScript& script) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    auto* generic = reinterpret_cast<sockaddr*>(&address);
    const int listener = ::socket(AF_INET, SOCK_STREAM, 0);
    EXPECT_TRUE(::bind(listener, generic, size) == 0 && ::listen(listener, 1) == 0 &&
                ::getsockname(listener, generic, &size) == 0);
    auto session = std::async(std::launch::async, serve_mail, listener, script);
    channel_.kind = ChannelKind::email;
    channel_.url = "smtp://127.0.0.1:" + std::to_string(ntohs(address.sin_port));
    Delivery result = deliver(channel_, message_, {});
    ::shutdown(listener, SHUT_RDWR);
    session_ = session.get();
    ::close(listener);
    return result;
  }

  Channel channel_;
  Message message_;
  std::stop_source stop_;
  http::Request request_;
  std::string session_, proxy_prefix_;
};

TEST_F(Channels, AWebhookGetsTheDocumentedFields) {
  Notice notice{Notice::Status::reminder, "7", "full", {}};
  notice.problem.code = "disk-low";
  notice.problem.severity = doctor::Severity::critical;
  notice.problem.subject = "a\"\xff";
  message_.notices = {notice};
  message_.console_url = "https://plant.example";
  EXPECT_TRUE(post(ChannelKind::webhook, 202, R"({"errcode":1})").delivered);
  EXPECT_EQ(request_.method, http::Method::post);
  EXPECT_EQ(request_.headers.find("Authorization"), "Bearer SECret");
  for (const auto& [pointer, expected] :
       std::map<std::string, std::string>{{"/cluster", R"("plant")"},
                                          {"/node", "2"},
                                          {"/test", "false"},
                                          {"/time", R"("2023-11-14T22:13:20.999Z")"},
                                          {"/alerts/0/id", R"("7")"},
                                          {"/alerts/0/status", R"("reminder")"},
                                          {"/alerts/0/severity", R"("critical")"},
                                          {"/alerts/0/subject", "\"a\\\"\uFFFD\""}})
    EXPECT_EQ(posted(pointer), expected) << pointer;
  EXPECT_THAT(posted("/alerts/0/runbook"), HasSubstr("https://plant.example/#/manual/"));
}

TEST_F(Channels, ACancelledDeliveryIsNoStall) {
  stop_.request_stop();
  EXPECT_THAT(post(ChannelKind::webhook, 200, "{}").problem, HasSubstr("cancelled"));
}

// The expected signatures were computed with Python's hmac module.
TEST_F(Channels, ChatBotsGetASignatureInsteadOfTheSecret) {
  EXPECT_TRUE(post(ChannelKind::dingtalk, 200, R"({"errcode":0})").delivered);
  EXPECT_EQ(request_.target,
            "/hook?key=K&timestamp=1700000000999"
            "&sign=TMXrlLxygmx%2BjERvkObipo5fyilXaeiX4M1Y6a8e%2FKc%3D");
  EXPECT_EQ(request_.headers.count("Authorization"), 0U);
  EXPECT_TRUE(post(ChannelKind::feishu, 200, R"({"StatusCode":0})").delivered);
  EXPECT_EQ(posted("/timestamp"), R"("1700000000")");
  EXPECT_EQ(posted("/sign"), R"("5iSV9Pr3uPe5co6u1yZRRkYDEYGNySKiq4yfM953e9A=")");
}

TEST_F(Channels, AHeartbeatUsesItsProxyAndNoProblemShowsACredential) {
  proxy_prefix_ = "http://";
  const Delivery moved = post(ChannelKind::heartbeat, 302, "/hook?key=K has moved");
  EXPECT_EQ(request_.method, http::Method::get);
  EXPECT_EQ(request_.headers.count("Proxy-Connection"), 1U);
  EXPECT_FALSE(moved.delivered);
  EXPECT_EQ(moved.problem, "the server responded with HTTP status 302");
  proxy_prefix_ = "htp://hub:SESAME@";
  const Delivery mistyped = post(ChannelKind::heartbeat, 200, "");
  EXPECT_FALSE(mistyped.delivered);
  EXPECT_THAT(mistyped.problem, Not(HasSubstr("SESAME")));
}

// See RFC 5321, sections 3.2 and 4.2.1.
TEST_F(Channels, OnlyATemporaryRejectionDefersARecipient) {
  const Delivery result = mail({{"EHLO", "502 unknown"},
                                {"RCPT TO:<a@example.org>", "452 mailbox full"},
                                {"RCPT TO:<c@example.org>", "550-no such\r\n550 user"}});
  EXPECT_TRUE(result.delivered);
  EXPECT_EQ(result.deferred, std::vector<std::string>{"a@example.org"});
  EXPECT_THAT(result.problem, HasSubstr("452 mailbox full"));
  EXPECT_THAT(session_, HasSubstr("DATA\r\nDate: Tue, 14 Nov 2023 22:13:20 +0000\r\n"));
}

TEST_F(Channels, AMailThatIsRejectedAfterItsContentIsNotDelivered) {
  const Delivery result = mail({{".", "554 looks like spam"}});
  EXPECT_FALSE(result.delivered);
  EXPECT_THAT(result.problem, HasSubstr("554 looks like spam"));
}

TEST_F(Channels, ThePasswordIsNotSentIfStartTlsIsMissing) {
  channel_.user = "hub";
  channel_.requires_tls = true;
  const Delivery result = mail({{"EHLO", "250-hello\r\n250 AUTH PLAIN"}});
  EXPECT_FALSE(result.delivered);
  EXPECT_THAT(result.problem, HasSubstr("offers no STARTTLS"));
  EXPECT_THAT(session_, Not(::testing::ContainsRegex("\n(AUTH|MAIL)")));
}

}  // namespace
}  // namespace mainstay::alerts
