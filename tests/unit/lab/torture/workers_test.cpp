// Tests the final checks of the torture workers, against HTTP servers that stand in for nodes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/lab/torture/worker.hpp"
#include "runtime/net/http/problem.hpp"
#include "runtime/net/http/server.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::torture {
namespace {

class WorkersTest : public ::testing::Test {
 protected:
  WorkersTest() {
    for (const char* name : {check::acknowledged, check::doubled, check::outcome, check::feed})
      evidence_.expect(name, "rows");
  }

  // Adds a fake node that responds to every request with `body`.
  void add_node(const std::string& body) {
    http::ServerOptions options;
    options.listen = {"127.0.0.1", 0};
    options.threads = 1;
    auto started = http::Server::start(options, sys::system_clock(),
                                       [body](const auto& /*request*/, const auto& responder) {
                                         responder.answer(http::json_response(200, body));
                                       });
    ASSERT_TRUE(started) << started.error().message;
    endpoints_.push_back((*started)->endpoint());
    servers_.push_back(*std::move(started));
  }

  Check result(const std::string& name) const {
    for (const Check& one : evidence_.checks())
      if (one.name == name) return one;
    return {};
  }

  std::vector<std::unique_ptr<http::Server>> servers_;
  std::vector<config::Endpoint> endpoints_;
  Timeline timeline_{sys::monotonic_now()};
  Evidence evidence_;
};

TEST_F(WorkersTest, AnEntryMustBeInTheLedgerOfEveryNode) {
  add_node(R"({"entries":[{"id":"l1-000000001"}]})");
  add_node(R"({"entries":[]})");
  Courier courier{endpoints_, 0, timeline_};
  Sums sums;
  const auto writer = ledger_writer(courier, evidence_, sums, "l1", 1);
  writer->step();
  writer->finish(0);
  EXPECT_EQ(result(check::acknowledged).findings,
            std::vector<std::string>{"1 rows missing at node 2: l1-000000001"});
}

TEST_F(WorkersTest, AFeedThatDoesNotGoOnIsAFinding) {
  add_node(R"({"changes":[],"next":3})");
  Courier courier{endpoints_, 0, timeline_};
  FeedSums sums;
  const std::atomic<bool> interrupted{false};
  feed_reader(courier, evidence_, sums, "reader", interrupted, Millis{20})->finish(5);
  EXPECT_EQ(result(check::feed).findings,
            std::vector<std::string>{"reader stalled at revision 3 and never reached revision 5"});
}

TEST_F(WorkersTest, AChangeThatNoFeedShowsIsAFinding) {
  // The node has only one response, so it serves as both a page of the feed and a page of records.
  add_node(R"({"changes":[
      {"revision":1,"position":0,"of":1,"collection":"torture-registers","key":"r","version":1},
      {"revision":3,"position":0,"of":1,"collection":"torture-registers","key":"r","version":3}],
    "next":5,"records":[{"key":"r","version":4,"revision":4},{"key":"r","version":9,"revision":9}]})");
  Courier courier{endpoints_, 0, timeline_};
  FeedSums sums;
  const std::atomic<bool> interrupted{false};
  feed_reader(courier, evidence_, sums, "reader", interrupted, Millis{20})->finish(5);
  EXPECT_THAT(result(check::feed).findings,
              ::testing::IsSupersetOf(
                  {"reader at node 1: the feed skipped or repeated a version. "
                   "Version 3 of the record torture-registers r came directly after version 1",
                   "reader missed changes to the record torture-registers r. "
                   "It saw version 3, but the latest version is 4"}));
}

TEST_F(WorkersTest, OnlyWhatNoClientReckonsWithIsAnError) {
  std::atomic<Errc> refusal{Errc::not_found};
  http::ServerOptions options;
  options.listen = {"127.0.0.1", 0};
  options.threads = 1;
  const auto node = http::Server::start(
      options, sys::system_clock(), [&refusal](const auto& /*request*/, const auto& responder) {
        responder.answer(http::problem({refusal.load(), "so it is"}));
      });
  ASSERT_TRUE(node);
  Courier courier{{(*node)->endpoint()}, 0, timeline_};
  const auto errors_after = [&](Errc code) {
    refusal = code;
    courier.ask({http::Method::put, "/", "1", "operation"});
    return timeline_.errors(Millis{0}, Millis{60'000});
  };
  EXPECT_EQ(errors_after(Errc::not_found), 0U);
  EXPECT_EQ(errors_after(Errc::precondition_failed), 0U);
  EXPECT_EQ(errors_after(Errc::forbidden), 1U);
}

TEST_F(WorkersTest, AnInterruptedReaderReadsNoFurther) {
  add_node(R"({"changes":[],"next":3})");
  Courier courier{endpoints_, 0, timeline_};
  FeedSums sums;
  const std::atomic<bool> interrupted{true};
  feed_reader(courier, evidence_, sums, "reader", interrupted)->finish(5);
  EXPECT_EQ(servers_[0]->counts().requests, 0U);
  EXPECT_EQ(result(check::feed).wrong, 0U);
}

}  // namespace
}  // namespace mainstay::torture
