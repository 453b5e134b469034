#include <future>
#include <list>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <sys/resource.h>

#include "runtime/net/http/client.hpp"
#include "runtime/net/http/loop_share.hpp"
#include "runtime/net/tls/certificates.hpp"
#include "tests/unit/net/http/server_fixture.hpp"
#include "tests/unit/net/tls/temporary_directory.hpp"

namespace mainstay::http {
namespace {

using ::testing::HasSubstr;

constexpr MonotonicTime at(int millis) {
  return MonotonicTime{Millis{millis}};
}

TEST(LoopShareTest, ClientsMayHaveHalfOfTheTimeForEver) {
  LoopShare share;
  for (int now = 0; now < 10'000; now += 20) share.spend(at(now), at(now + 10));
  EXPECT_TRUE(share.is_open(at(10'000)));
}

TEST(LoopShareTest, WhenTheyAreAheadByTooMuchTheyPause) {
  LoopShare share;
  for (int now = 0; now < 20; ++now) share.spend(at(now), at(now + 1));
  EXPECT_TRUE(share.is_open(at(20)));
  share.spend(at(20), at(21));
  EXPECT_FALSE(share.is_open(at(1020)));
  EXPECT_TRUE(share.is_open(at(1021)));
}

TEST(LoopShareTest, TimeThatTheyDidNotUseIsNotSavedUp) {
  LoopShare share;
  share.spend(at(60'000), at(63'000));
  EXPECT_FALSE(share.is_open(at(65'999))) << "as long as they took";
  EXPECT_TRUE(share.is_open(at(66'000)));
}

class Letters final : public BodySource {
 public:
  void next(std::function<void(Bytes)> give) override {
    give(Bytes{std::exchange(left_, std::string{})});
  }

 private:
  std::string left_ = "abc";
};

// A server that can move connections to a borrowed event loop. Each response names the thread that
// served it: "<loop>" for the borrowed loop, or "<home>" for the server's own threads. All requests
// except "/long" and "/stream" are brief, which means that they may run on the loop. "/later" is
// held until the test responds, and "/slow" takes 50 ms.
class BorrowingTest : public ServerTest {
 protected:
  ~BorrowingTest() override {
    server_.reset();
    held_.clear();
    work_.reset();
  }

  void start_borrowing() {
    options_.listen = {"127.0.0.1", 0};
    options_.sweep_interval = Millis{5};
    options_.borrowed = {&loop_, [](const Request& head) {
                           return head.path() != "/long" && head.path() != "/stream";
                         }};
    auto started =
        Server::start(options_, clock_, [this](Request request, const Responder& responder) {
          if (request.path() == "/later" || request.path() == "/stream")
            return handle(std::move(request), responder);
          if (request.path() == "/slow") clock_.advance(Millis{50});
          responder.answer(json_response(200, where() + std::string{request.body.view()}));
        });
    ASSERT_TRUE(started) << started.error().message;
    server_ = std::move(*started);
  }

  std::string where() {
    return loop_.get_executor().running_in_this_thread() ? "<loop>" : "<home>";
  }
  // Passes work to the member function `way` of `responder`, and returns where the work ran.
  std::string where(const Responder& responder,
                    void (Responder::*way)(std::function<void()>) const) {
    std::promise<std::string> thread_name;
    (responder.*way)([&] { thread_name.set_value(where()); });
    return thread_name.get_future().get();
  }

  static std::string get(const std::string& path) {
    return "GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n";
  }
  // Sends a request and returns where it was served.
  static std::string ask(Socket& socket, const std::string& request = get("/brief")) {
    socket.skip(socket.heard().size());
    socket.send(request);
    const std::string answer = socket.hear(">");
    return answer.substr(std::min(answer.find('<'), answer.size()), 6);
  }
  // Sends enough brief requests to move the connection to the loop. Returns where the last one was
  // served.
  static std::string settle(Socket& socket) {
    for (int i = 0; i < 3; ++i) ask(socket);
    return ask(socket);
  }
  Responder hold(Socket& socket) {
    socket.send(get("/later"));
    EXPECT_TRUE(eventually([this] { return held() == 1; }));
    return take_held();
  }

  boost::asio::io_context loop_{1};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_{
      loop_.get_executor()};
  std::jthread owner_{[this] { loop_.run(); }};
};

TEST_F(BorrowingTest, AConnectionIsOnTheLoopWhileItsRequestsAreBrief) {
  start_borrowing();
  Socket socket{server_->endpoint()};
  for (int round = 0; round < 3; ++round) {
    for (int i = 0; i < 3; ++i) EXPECT_EQ(ask(socket), "<home>");
    EXPECT_EQ(ask(socket), "<loop>");
    EXPECT_EQ(ask(socket), "<loop>");
    EXPECT_EQ(ask(socket, get("/long")), "<home>");
  }
  EXPECT_EQ(server_->counts().requests_borrowed, 6U);
  EXPECT_EQ(server_->counts().connections_open, 1U);
}

TEST_F(BorrowingTest, ABodyThatIsLargeOrOfUnknownSizeIsReadAtHome) {
  start_borrowing();
  const auto put = [](std::size_t bytes) {
    return "PUT /brief HTTP/1.1\r\nHost: x\r\nContent-Length: " + std::to_string(bytes) +
           "\r\n\r\n" + std::string(bytes - 1, 'x') + "!";
  };
  const std::string chunked =
      "PUT /brief HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n!\r\n0\r\n\r\n";
  for (const auto& [request, thread_name] :
       {std::pair{put(16 * limits::kib), "<loop>"}, std::pair{put(16 * limits::kib + 1), "<home>"},
        std::pair{chunked, "<home>"}}) {
    Socket socket{server_->endpoint()};
    ASSERT_EQ(settle(socket), "<loop>");
    EXPECT_EQ(ask(socket, request), thread_name);
    EXPECT_THAT(socket.hear("!"), ::testing::EndsWith("!"));
  }
}

TEST_F(BorrowingTest, PipelinedRequestsKeepTheirOrderThroughEveryMove) {
  start_borrowing();
  Socket socket{server_->endpoint()};
  std::string all;
  for (int i = 100; i < 200; ++i)
    all += std::string{"PUT "} + (i % 6 == 0 ? "/long" : "/brief") +
           " HTTP/1.1\r\nHost: x\r\nContent-Length: 4\r\n\r\n" + std::to_string(i) + ";";
  socket.send(all);
  const std::string answers = socket.hear("199;");
  std::size_t last = 0;
  for (int i = 100; i < 200; ++i) {
    const bool away = i > 102 && i % 6 >= 4;
    last = answers.find((away ? "<loop>" : "<home>") + std::to_string(i) + ";", last);
    ASSERT_NE(last, std::string::npos) << i;
  }
}

TEST_F(BorrowingTest, WhatIsPostedRunsAtHomeAndWhatIsResumedOnTheLoop) {
  start_borrowing();
  Socket socket{server_->endpoint()};
  ASSERT_EQ(settle(socket), "<loop>");
  const Responder responder = hold(socket);
  EXPECT_EQ(where(responder, &Responder::post), "<home>");
  EXPECT_EQ(where(responder, &Responder::resume), "<loop>");
  responder.post([responder] { responder.answer(json_response(200, "at last")); });
  EXPECT_THAT(socket.hear("at last"), HasSubstr("at last"));
}

TEST_F(BorrowingTest, ALargeAnswerIsSentFromHome) {
  start_borrowing();
  Socket socket{server_->endpoint()};
  ASSERT_EQ(settle(socket), "<loop>");
  hold(socket).answer(json_response(200, std::string(16 * limits::kib, 'x') + "!"));
  EXPECT_THAT(socket.hear("!"), ::testing::EndsWith("x!"));
  EXPECT_EQ(ask(socket), "<home>");
}

TEST_F(BorrowingTest, AfterARequestThatTookLongTheLoopIsLeftAloneForAWhile) {
  start_borrowing();
  Socket slow{server_->endpoint()}, waiting{server_->endpoint()};
  ASSERT_EQ(settle(slow), "<loop>");
  ASSERT_EQ(settle(waiting), "<loop>");
  const Responder responder = hold(waiting);
  EXPECT_EQ(ask(slow, get("/slow")), "<loop>");
  EXPECT_EQ(ask(slow), "<home>");
  EXPECT_EQ(where(responder, &Responder::resume), "<home>");
  clock_.advance(LoopShare::pause);
  EXPECT_EQ(ask(slow), "<loop>");
}

TEST_F(BorrowingTest, WorkThatIsResumedCountsToo) {
  start_borrowing();
  Socket socket{server_->endpoint()};
  ASSERT_EQ(settle(socket), "<loop>");
  const Responder responder = hold(socket);
  responder.resume([this] { clock_.advance(Millis{50}); });
  EXPECT_EQ(where(responder, &Responder::resume), "<home>");
}

TEST_F(BorrowingTest, OnlySoManyConnectionsAreOnTheLoop) {
  ::rlimit files{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &files), 0);
  files.rlim_cur = files.rlim_max;
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &files), 0);
  start_borrowing();
  std::list<Socket> seated;
  while (seated.size() < LoopShare::seats_max)
    ASSERT_EQ(settle(seated.emplace_back(server_->endpoint())), "<loop>");
  Socket next{server_->endpoint()}, last{server_->endpoint()};
  EXPECT_EQ(settle(next), "<home>");
  EXPECT_EQ(ask(seated.back(), get("/long")), "<home>");
  EXPECT_EQ(ask(next), "<loop>") << "one has gone home";
  EXPECT_EQ(settle(last), "<home>");
  seated.pop_front();
  EXPECT_TRUE(eventually([&] { return ask(last) == "<loop>"; })) << "one has closed";
}

TEST_F(BorrowingTest, AConnectionThatHasStreamedStaysAtHome) {
  start_borrowing();
  set_source(std::make_shared<Letters>());
  Socket socket{server_->endpoint()};
  ASSERT_EQ(settle(socket), "<loop>");
  socket.send(get("/stream"));
  ASSERT_THAT(socket.hear("abc\r\n0\r\n\r\n"), HasSubstr("abc\r\n0\r\n\r\n"));
  EXPECT_EQ(settle(socket), "<home>");
}

TEST_F(BorrowingTest, AnIdleConnectionOnTheLoopIsClosedInTime) {
  start_borrowing();
  Socket socket{server_->endpoint()};
  ASSERT_EQ(settle(socket), "<loop>");
  EXPECT_TRUE(eventually([this] {
    clock_.advance(Millis{1000});
    return server_->counts().connections_open == 0;
  }));
}

TEST_F(BorrowingTest, AStopEndsWhatIsOnTheLoopAndLeavesTheLoopRunning) {
  start_borrowing();
  Socket socket{server_->endpoint()};
  ASSERT_EQ(settle(socket), "<loop>");
  const Responder responder = hold(socket);
  server_->stop(Millis{0});
  EXPECT_EQ(server_->counts().connections_open, 0U);
  EXPECT_TRUE(socket.hear_end());
  responder.resume([] { ADD_FAILURE() << "the server is gone"; });
  EXPECT_FALSE(loop_.stopped());
}

TEST_F(BorrowingTest, TlsGoesAlong) {
  const fixtures::TemporaryDirectory temporary;
  const auto directory = temporary.path() / "ca";
  const WallTime now = sys::system_clock().wall();
  ASSERT_TRUE(tls::make_authority(directory, "plant", now));
  ASSERT_TRUE(tls::make_node_certificate(directory, {"plant", NodeId{1}}, {"127.0.0.1"}, now));
  options_.tls_certificate = tls::node_certificate_file(directory, NodeId{1});
  options_.tls_key = tls::node_key_file(directory, NodeId{1});
  start_borrowing();
  ClientOptions trusting;
  trusting.tls = tls::ClientContext::load(tls::authority_file(directory)).value();
  Client client{trusting};
  for (int i = 0; i < 10; ++i) {
    const std::string body(i % 5 == 4 ? 100'000 : 10'000, 'x');
    const auto reply =
        client.call(server_->endpoint(), Call{Method::put, "/brief", {}, Bytes{body}}, soon());
    ASSERT_TRUE(reply) << reply.error().message;
    EXPECT_EQ(reply->body, (i % 5 == 3 ? "<loop>" : "<home>") + body) << i;
  }
  server_.reset();  // The server must stop before its files are deleted.
}

}  // namespace
}  // namespace mainstay::http
