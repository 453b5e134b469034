// Calls to an actor whose kind has no runner, as docs/actors.md describes them.
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "runtime/cluster/mail.hpp"
#include "runtime/cluster/placement/rows.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "tests/unit/api/callers.hpp"
#include "tests/unit/api/flow_fixture.hpp"

namespace mainstay::api {
namespace {

class ActorRouteTest : public FlowFixture {
 protected:
  ActorRouteTest() : FlowFixture{with_auth("root")} {
    for (const char* name : {placement::services.placed, placement::services.nodes, "order"})
      backend.declare(name);
    backend.declare(cluster::mail::collection_of("order"), cluster::mail::declaration);
    define();
  }

  void publish(const placement::Node& node) {
    put_row(backend, placement::services.nodes, "1", to_value(placement::services, node));
  }
  void define(const std::string& trouble = "") {
    publish({1, "b", false, {{"order", placement::actor_kind, "h", false, "", trouble}}, {}});
  }
  void pause(const std::string& by = "") {
    const placement::Placement placed{"order", 1, "b", 1, true, 0, "", by};
    put_row(backend, placement::services.placed, "order", to_value(placement::services, placed));
  }
  http::Response call(const char* id, const std::string& body = "1", Fields more = {}) {
    more.insert(more.end(), caller.begin(), caller.end());
    more.emplace_back("Idempotency-Key", id);
    return post("/v1/actors/order/A/place", body, more);
  }
  http::Response send(const char* id, const std::string& body = "1") {
    return call(id, body, {{"Prefer", "respond-async"}});
  }
  http::Response show(const std::string& target) {
    return ask(http::Method::get, target, "", caller);
  }
  void expect_not_ready(const char* reason) {
    const auto response = call("call");
    EXPECT_EQ(problem_of(response), "not_ready");
    EXPECT_THAT(at(response, "/detail"), testing::HasSubstr(reason));
  }

  Fields caller{{"Authorization", "Bearer root"}};
};

TEST_F(ActorRouteTest, ACallThatCannotRunGetsTheReason) {
  expect_not_ready("did not take the call");
  define("python3 is missing");
  expect_not_ready("python3 is missing");
  pause();
  expect_not_ready("`mainstay service resume order`");
  pause("restore");
  expect_not_ready("`mainstay restore resume`");
  publish({1, "b", false, {}, {{"order", "shards must be at most 6"}}});
  expect_not_ready("shards must be at most 6");
  publish({1, "b", false, {}, {}});
  EXPECT_EQ(problem_of(call("call")), "not_found");
}

TEST_F(ActorRouteTest, AMessageToAPausedKindWaitsAndIsStoredOnce) {
  pause();
  const auto first = send("1", "[7]");
  EXPECT_EQ(first.status, 202);
  EXPECT_EQ(at(first, "/id"), "1");
  EXPECT_EQ(header(first, "Location"), "/v1/actors/order/A/calls/1");
  EXPECT_EQ(at(show("/v1/actors/order/A/calls/1"), "/state"), "waiting");
  EXPECT_EQ(send("1", "[7]").status, 202);
  EXPECT_THAT(at(send("1", "[8]"), "/detail"), testing::HasSubstr("idempotency key"));

  const auto actor = show("/v1/actors/order/-?key=A");
  EXPECT_EQ(at(actor, "/messages/0/method"), "place");
  EXPECT_EQ(at(actor, "/messages/0/body"), "[7]");
  EXPECT_EQ(at(actor, "/messages/1"), "");
  EXPECT_EQ(show("/v1/actors/order/B?key=A").status, 400);
}

TEST_F(ActorRouteTest, ARetryAfterTheKindWasRemovedDoesNotClaimThatNothingHappened) {
  define("python3 is missing");
  EXPECT_EQ(send("1").status, 202);
  publish({1, "b", false, {}, {}});
  EXPECT_EQ(problem_of(send("1")), "outcome_unknown");
  EXPECT_EQ(problem_of(send("2")), "not_found");
}

TEST_F(ActorRouteTest, OnlyAWriterOfTheKindMayCallEveryMethod) {
  pause();
  caller = new_caller(backend, Role::reader);
  EXPECT_EQ(send("1").status, 403);
  caller = new_caller(backend, Role::writer, std::vector<std::string>{"credit"});
  EXPECT_EQ(send("1").status, 403);
  caller = new_caller(backend, Role::writer, std::vector<std::string>{"order"});
  EXPECT_EQ(send("1").status, 202);
  EXPECT_EQ(at(show("/v1/actors/order/A/calls/1"), "/caller/name"), "night-shift");
}

TEST_F(ActorRouteTest, TheResultOfAFinishedCallHasItsReplyOrItsError) {
  namespace mail = cluster::mail;
  const auto result_of = [this](const mail::Row& row) {
    put_row(backend, "hub-mail-order", row.name, json::parse(to_text(row)).value());
    return show("/v1/actors/order/A/calls/1");
  };
  mail::Row message{.name = mail::call_name("A", "1"), .method = "place", .hash = "h"};
  mail::Row receipt = mail::receipt_of(message, R"({"total":2})", 1);
  EXPECT_EQ(at(result_of(receipt), "/reply/total"), "2");
  message.error = receipt.error = Error{Errc::conflict, "no credit"};
  const auto refused = result_of(receipt);
  EXPECT_EQ(at(refused, "/state") + ": " + at(refused, "/error/detail"), "refused: no credit");
  receipt.has_failed = true;
  EXPECT_EQ(at(result_of(receipt), "/state"), "failed");
  EXPECT_EQ(at(result_of(mail::dead_letter_of(message, 1)), "/state"), "parked");
}

}  // namespace
}  // namespace mainstay::api
