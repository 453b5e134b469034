#include <gmock/gmock.h>

#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::api {
namespace {

using http::Method;

// Simulates a connection that is served on an event loop that must not block. The handler and work
// passed to resume() run on the loop. Work passed to post() runs elsewhere.
class LoopExchange final : public http::Exchange {
 public:
  void answer(http::Response response) override { status = response.status; }
  void stream(http::Response, std::shared_ptr<http::BodySource>) override { ADD_FAILURE(); }
  void post(std::function<void()> work) override { due_.emplace_back(false, std::move(work)); }
  void resume(std::function<void()> work) override { due_.emplace_back(true, std::move(work)); }

  void run() {
    for (; !due_.empty(); due_.pop_front()) {
      on_loop = due_.front().first;
      left_loop = left_loop || !on_loop;
      due_.front().second();
    }
  }

  int status = 0;
  bool on_loop = true;
  bool left_loop = false;

 private:
  std::deque<std::pair<bool, std::function<void()>>> due_;
};

class BriefTest : public testing::Test, protected ApiFixture {
 protected:
  BriefTest() : ApiFixture{with_auth("bootstrap")} {
    backend.declare("orders");
    const auto made = ask(Method::post, "/v1/tokens", R"({"name":"wms","role":"writer"})",
                          {{"Authorization", "Bearer bootstrap"}});
    token_ = text_of(made, "token");
  }

  // Serves a request. Returns the response status, and whether all work ran on the loop. Also
  // checks that no blocking call runs on the loop.
  std::string serve(Method method, const std::string& target, const std::string& body = "") {
    const auto exchange = std::make_shared<LoopExchange>();
    backend.on_wait = [&] { EXPECT_FALSE(exchange->on_loop) << target; };
    http::Request request;
    request.method = method;
    request.target = target;
    request.headers.add("Authorization", "Bearer " + token_);
    if (!body.empty()) request.body = Bytes{body};
    EXPECT_TRUE(is_brief(request));
    router(std::move(request), http::Responder{exchange});
    exchange->run();
    backend.on_wait = nullptr;
    return std::to_string(exchange->status) + (exchange->left_loop ? " elsewhere" : " on the loop");
  }

  std::string token_;
};

TEST_F(BriefTest, OnlyTheRoutesOfOneRecordAndActorCallsAre) {
  for (const auto& route : router.routes()) {
    http::Request head;
    head.method = route.method;
    head.target = route.pattern + "?prefix=/records/";
    EXPECT_EQ(is_brief(head), route.pattern == "/v1/collections/{collection}/records/{key}" ||
                                  route.pattern == "/v1/actors/{kind}/{key}/{method}")
        << route.pattern;
  }
}

TEST_F(BriefTest, ARecordIsWrittenAndReadOnTheLoop) {
  EXPECT_EQ(serve(Method::put, a1, "{}"), "201 on the loop");
  EXPECT_EQ(serve(Method::get, a1), "200 on the loop");
  EXPECT_EQ(serve(Method::remove, a1), "200 on the loop");
}

TEST_F(BriefTest, WhatNeedsAViewLeavesIt) {
  EXPECT_EQ(serve(Method::get, a1), "404 elsewhere");
  serve(Method::put, a1, "{}");
  const std::string then = "?revision=" + std::to_string(backend.revision());
  EXPECT_EQ(serve(Method::get, a1 + then), "200 elsewhere");
  backend.is_full = true;
  EXPECT_EQ(serve(Method::put, a1, "{}"), "507 elsewhere");
}

TEST_F(BriefTest, SoDoesWhatTheNodeCannotDoAtOnce) {
  backend.takes_time = true;
  EXPECT_EQ(serve(Method::put, a1, "{}"), "201 elsewhere") << "to look at the token";
  token_ = "bootstrap";
  EXPECT_EQ(serve(Method::put, a1, "{}"), "200 elsewhere");
  const int views = backend.views;
  EXPECT_EQ(serve(Method::get, a1), "200 elsewhere");
  EXPECT_EQ(backend.views, views) << "it waits for no commit all the same";
}

TEST_F(BriefTest, SoDoesARefusalThatIsLogged) {
  EXPECT_EQ(serve(Method::get, "/v1/collections/_tokens/records/x"), "403 elsewhere");
}

}  // namespace
}  // namespace mainstay::api
