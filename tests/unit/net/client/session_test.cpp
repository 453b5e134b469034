// Tests which node a client session sends to, and how it handles the responses.
// tests/unit/tool/trust_test.cpp covers nodes with untrusted certificates.
#include "runtime/net/client/session.hpp"

#include <algorithm>

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "runtime/net/http/problem.hpp"
#include "runtime/net/http/server.hpp"
#include "tests/unit/net/client/skipping_clock.hpp"

namespace mainstay::client {
namespace {

// A fake node that gives the same response to every request. The test can change that response at
// any time.
class Node {
 public:
  explicit Node(std::optional<Errc> refusal) {
    set_refusal(refusal);
    http::ServerOptions options;
    options.listen = {"127.0.0.1", 0};
    options.threads = 1;
    server_ = std::move(
        http::Server::start(options, sys::system_clock(),
                            [this](const http::Request&, const http::Responder& responder) {
                              responder.answer(answer());
                            })
            .value());
  }
  void set_refusal(std::optional<Errc> refusal) {
    refusal_ = refusal ? static_cast<int>(*refusal) : none;
  }
  void name(int id, int leader) { id_ = id, leader_ = leader; }
  void act_as_balancer() { is_balancer_ = true; }
  config::Endpoint endpoint() const { return server_->endpoint(); }
  std::uint64_t asked() const { return server_->counts().requests; }

 private:
  http::Response answer() const {
    const int refusal = refusal_;
    http::Response response = refusal == none
                                  ? http::json_response(200, "{}")
                                  : http::problem({static_cast<Errc>(refusal), "planted"});
    response.headers.emplace_back("ETag", "\"7\"");
    if (is_balancer_) response.headers.emplace_back("Mainstay-Balancer", "primary");
    if (id_ != 0) {
      response.headers.emplace_back("Mainstay-Node", std::to_string(id_));
      response.headers.emplace_back("Mainstay-Leader", std::to_string(leader_));
    }
    return response;
  }

  static constexpr int none = -1;
  std::atomic<int> refusal_{none};  // An Errc value, or `none`.
  std::atomic<int> id_{0}, leader_{0};
  std::atomic<bool> is_balancer_{false};
  std::unique_ptr<http::Server> server_;
};

// Accepts connections but never responds, like a stopped process.
class HungNode {
 public:
  HungNode() : fd_{::socket(AF_INET, SOCK_STREAM, 0)} {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    auto* generic = reinterpret_cast<sockaddr*>(&address);
    EXPECT_EQ(::bind(fd_, generic, size), 0);
    EXPECT_EQ(::listen(fd_, 8), 0);
    EXPECT_EQ(::getsockname(fd_, generic, &size), 0);
    port_ = ntohs(address.sin_port);
  }
  ~HungNode() { ::close(fd_); }
  HungNode(const HungNode&) = delete;
  HungNode& operator=(const HungNode&) = delete;
  config::Endpoint endpoint() const { return {"127.0.0.1", port_}; }

 private:
  int fd_;
  std::uint16_t port_ = 0;
};

class SessionTest : public testing::Test {
 protected:
  // Sends a write through a new session. By default, the session has both nodes as endpoints and
  // tries `first_` first.
  Result<Answer> seek(Options options, const Terms& terms = {}) {
    return open(std::move(options)).seek(write_, terms);
  }
  Session& open(Options options) {
    if (options.endpoints.empty()) options.endpoints = {first_.endpoint(), second_.endpoint()};
    session_ = std::make_unique<Session>(std::move(options), clock_, [this](Millis time) {
      clock_.skipped += std::max(time, pause_min_);
    });
    return *session_;
  }
  Errc error_of(const http::Call& call, const Terms& terms) {
    const auto reply = open({}).ask(call, terms);
    return reply ? Errc::internal : reply.error().code;
  }

  const http::Call write_{http::Method::put, "/v1/collections/c/records/k"};
  SkippingClock clock_;
  Millis pause_min_{};
  Node first_{std::nullopt}, second_{std::nullopt};
  std::unique_ptr<Session> session_;
};

TEST_F(SessionTest, GoesOnToANodeThatServesAndStaysThereForAWhile) {
  first_.set_refusal(Errc::not_ready);
  Session& session = open({.away_max = Millis{1500}});
  EXPECT_EQ(session.seek(write_, {})->endpoint, 1U);
  first_.set_refusal(std::nullopt);
  EXPECT_EQ(session.seek(write_, {})->endpoint, 1U);
  EXPECT_EQ(first_.asked(), 1U);
  clock_.skipped += Millis{1501};
  EXPECT_EQ(session.seek(write_, {})->endpoint, 0U) << "at home again";
}

TEST_F(SessionTest, ARejectedRetryDoesNotSettleAnEarlierAttempt) {
  const http::Call call{http::Method::post, "/v1/actors/a/k/m"};
  for (const Errc rejection :
       {Errc::unauthorized, Errc::forbidden, Errc::storage_full, Errc::wrong_region}) {
    second_.set_refusal(rejection);
    first_.set_refusal(Errc::not_ready);
    EXPECT_EQ(error_of(call, {}), rejection);
    first_.set_refusal(Errc::outcome_unknown);
    EXPECT_EQ(error_of(call, {}), Errc::outcome_unknown);
    EXPECT_EQ(error_of({http::Method::get, write_.target}, {}), rejection);
  }
  second_.set_refusal(Errc::conflict);
  EXPECT_EQ(error_of(call, {}), Errc::conflict);
}

TEST_F(SessionTest, TheWrongRegionIsRetriedOnlyBehindABalancer) {
  first_.set_refusal(Errc::wrong_region);
  Session session{{.endpoints = {first_.endpoint()}}, clock_, [this](Millis) {
                    first_.set_refusal(std::nullopt);
                  }};
  EXPECT_EQ(session.seek(write_, {})->reply.status, 409);
  first_.act_as_balancer();
  EXPECT_EQ(session.seek(write_, {})->reply.status, 200);
}

TEST_F(SessionTest, WritesWithAKeyGoToTheLeaderUntilItFails) {
  first_.name(1, 2);
  second_.name(2, 2);
  Session& session = open({.leader_writes = true, .leader_attempt = Millis{10'000}});
  const Terms terms{.deadline = Millis{60'000}};
  const http::Call keyed{write_.method, write_.target, {{"Idempotency-Key", "k"}}};
  EXPECT_EQ(session.seek(keyed, terms)->endpoint, 0U);
  EXPECT_EQ(session.seek(write_, terms)->endpoint, 0U) << "it could not be repeated safely";
  EXPECT_EQ(session.seek(keyed, terms)->endpoint, 1U);
  EXPECT_EQ(session.seek({http::Method::get, "/v1/cluster"}, terms)->endpoint, 1U)
      << "the first node may not have applied the write";
  EXPECT_EQ(session.seek(keyed, terms)->endpoint, 1U);
  second_.set_refusal(Errc::not_ready);
  EXPECT_EQ(session.seek(keyed, terms)->endpoint, 0U);
}

TEST_F(SessionTest, AHungLeaderDoesNotFailAWrite) {
  const HungNode hung;
  first_.name(1, 2);
  Session& session = open({.endpoints = {first_.endpoint(), hung.endpoint()},
                           .leader_writes = true,
                           .leader_attempt = Millis{50}});
  const http::Call keyed{write_.method, write_.target, {{"Idempotency-Key", "k"}}};
  EXPECT_EQ(session.seek(keyed, {})->endpoint, 0U);
  EXPECT_EQ(session.seek(keyed, {})->endpoint, 0U);
}

TEST_F(SessionTest, ARefusalIsDefiniteWithAllThatCameWithIt) {
  first_.set_refusal(Errc::precondition_failed);
  const auto answer = seek({});
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->reply.status, 412);
  EXPECT_EQ(answer->reply.headers.find("ETag"), "\"7\"");
  EXPECT_EQ(error_of(write_, {}), Errc::precondition_failed);
  EXPECT_EQ(second_.asked(), 0U);
}

TEST_F(SessionTest, ANodesOwnTroubleIsAnAnswerUnlessItIsToBeOutlasted) {
  first_.set_refusal(Errc::storage_full);
  EXPECT_EQ(seek({})->reply.status, 507);
  EXPECT_EQ(seek({.outlast_trouble = true})->endpoint, 1U);
  second_.set_refusal(Errc::storage_full);
  EXPECT_EQ(seek({.outlast_trouble = true}).error().code, Errc::outcome_unknown);
}

TEST_F(SessionTest, SurelyNotDoneAndPerhapsDoneAreToldApart) {
  const Terms terms{Millis{10'000}};
  pause_min_ = terms.deadline;  // Each node gets exactly one attempt.
  first_.set_refusal(Errc::busy);
  second_.set_refusal(Errc::busy);
  EXPECT_EQ(error_of(write_, terms), Errc::busy);
  second_.set_refusal(Errc::deadline_exceeded);
  EXPECT_EQ(error_of(write_, terms), Errc::outcome_unknown);
  EXPECT_EQ(error_of({http::Method::get, "/v1/cluster"}, terms), Errc::deadline_exceeded);
}

TEST_F(SessionTest, AHungNodeLeavesTimeForTheOthers) {
  const HungNode hung;
  EXPECT_EQ(seek({{hung.endpoint(), first_.endpoint()}}, {Millis{3000}})->endpoint, 1U);
  const Terms brief{Millis{20}};
  EXPECT_EQ(seek({{hung.endpoint()}}, brief).error().code, Errc::outcome_unknown);
  EXPECT_EQ(session_->ask({http::Method::get, "/v1/cluster"}, brief).error().code,
            Errc::deadline_exceeded);
}

TEST_F(SessionTest, ACommandIsSentAgainOnlyWhenItWasNotDone) {
  first_.set_refusal(Errc::not_leader);
  second_.set_refusal(Errc::outcome_unknown);
  EXPECT_EQ(error_of(write_, {.repeat = Repeat::unless_sent}), Errc::outcome_unknown);
  EXPECT_EQ(first_.asked() + second_.asked(), 2U);
}

TEST_F(SessionTest, AnAttemptMayBeShorterThanTheUsualMinimum) {
  EXPECT_TRUE(open({}).seek(write_, {.deadline = Millis{60'000}, .attempt_max = Millis{249}}));
}

}  // namespace
}  // namespace mainstay::client
