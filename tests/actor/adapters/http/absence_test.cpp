#include "actors/adapters/http/absence.hpp"

#include "runtime/base/json_members.hpp"
#include "tests/actor/adapters/http/http_fixture.hpp"
#include "tests/unit/integration/hub/lane_lab.hpp"

namespace mainstay::adapters {
namespace {

// The fake external system has applied only the outbound operation "old". It loses all other
// operations, and the gateway in front of it responds to them with 502.
class AbsenceTest : public HttpAdapterTest {
 protected:
  static integration::Effect operation(const char* key) {
    return {key, "a", key, json::Value::object()};
  }
  std::unique_ptr<integration::Adapter> worker(const std::string& lookup, bool has_history) {
    auto adapter = make(erp_, R"("out":[{"type":"a","path":"/a",)" + lookup + "}]");
    dynamic_cast<integration::ExtendedAdapter&>(*adapter).take_applied(
        [has_history](const integration::Effect&) -> Result<std::optional<integration::Effect>> {
          return has_history ? std::optional{operation("old")} : std::nullopt;
        });
    return adapter;
  }
  bool is_absent(integration::Adapter& adapter, const char* gateway) {
    gateway_ = gateway;
    const auto found = adapter.lookup(operation("new"));
    gateway_ = nullptr;
    return found && !*found;
  }

  const char* const search_ = R"("lookup":"/a?k={key}","lookup_items":"/v")";
  std::atomic<const char*> own_ = "", gateway_ = nullptr;
  std::atomic<bool> has_empty_lists_ = false;
  Counterpart erp_{[this](const http::Request& request) {
    if (const char* body = gateway_) return http::json_response(404, body);
    if (request.method == http::Method::post) return http::json_response(502, "");
    if (request.target.ends_with("old")) return http::json_response(200, R"({"v":[{"k":"old"}]})");
    if (has_empty_lists_ && !request.target.ends_with("new"))
      return http::json_response(200, R"({"v":[]})");
    return http::json_response(404, own_.load());
  }};
};

TEST_F(AbsenceTest, TheSystemIsToldFromAGatewayWithoutSettings) {
  const auto bodies = {"",
                       "No such shipment",
                       "404 page not found",
                       R"({"message":"Unknown"})",
                       R"({"message":"Not Found"})",
                       "<error>None</error>",
                       "<html>Sorry</html>"};
  for (const char* lookup : {R"("lookup":"/a/{key}")", R"("lookup":"/a?k={key}")", search_})
    for (const char* own : bodies) {
      SCOPED_TRACE(std::string{lookup} + own);
      own_ = own;
      const auto first = worker(lookup, false), restarted = worker(lookup, true);
      ASSERT_EQ(first->apply(operation("new")).verdict, integration::Verdict::unknown);
      for (const char* gateway : bodies) {
        EXPECT_FALSE(is_absent(*restarted, gateway)) << gateway;
        EXPECT_FALSE(gateway != own && is_absent(*first, gateway)) << gateway;
      }
      EXPECT_TRUE(is_absent(*first, nullptr));
      EXPECT_TRUE(is_absent(*restarted, nullptr));
    }
}

TEST_F(AbsenceTest, ASearchThatHasEmptyListsNeverMeansAbsenceBy404) {
  has_empty_lists_ = true;
  EXPECT_FALSE(is_absent(*worker(search_, true), nullptr));
}

TEST_F(AbsenceTest, AShrunkOperationIsEvidenceIfTheLookupNeedsOnlyItsKey) {
  const integration::Effect lost{"new", "a", "new", json::parse(R"({"id":"new"})").value()};
  for (const std::string field : {"key", "subject", "/id"}) {
    const auto adapter = worker(R"("lookup":"/a/{)" + field + R"(}")", false);
    dynamic_cast<integration::ExtendedAdapter&>(*adapter).take_applied(
        [](const integration::Effect&) -> Result<std::optional<integration::Effect>> {
          return std::optional{integration::Effect{"old", "a", "", {}}};
        });
    if (field != "key") {
      ASSERT_EQ(adapter->apply(lost).verdict, integration::Verdict::unknown);
    }
    gateway_ = "{}";
    EXPECT_FALSE(adapter->lookup(lost)) << field;
    gateway_ = nullptr;
    const auto found = adapter->lookup(lost);
    EXPECT_TRUE(found && !*found) << field;
  }
}

TEST_F(AbsenceTest, NothingIsLearnedDuringAnOutage) {
  const auto adapter = worker(search_, false);
  gateway_ = "{}";
  EXPECT_NE(adapter->apply(operation("new")).verdict, integration::Verdict::done);
  EXPECT_FALSE(is_absent(*adapter, "{}"));
}

TEST_F(HttpAdapterTest, ASuccessStatusNeedsALookupUnlessItProvesTheOperation) {
  struct Response {
    int status;
    const char *body, *rules;
    bool is_proof;
  };
  for (const Response& one :
       {Response{200, R"({"outcome":"B17"})", "{}", false}, Response{202, "", "{}", false},
        Response{200, R"({"outcome":"B17"})", R"({"refused":{"/outcome":"E"}})", false},
        Response{200, R"({"outcome":"A"})", R"({"success":{"/outcome":"A"}})", true},
        Response{201, R"({"id":1})", "{}", true}, Response{204, "", "{}", true}}) {
    const Counterpart erp{[&one](const http::Request& request) {
      if (request.method == http::Method::post) return http::json_response(one.status, one.body);
      return http::json_response(request.target.ends_with("kept") ? 200 : 404, "{}");
    }};
    const auto adapter =
        make(erp, R"("out":[{"type":"a","path":"/a","lookup":"/a/{key}","answers":)" +
                      std::string{one.rules} + "}]");
    for (const std::string key : {"kept", "dropped"}) {
      const auto result = adapter->apply({key, "a", key, json::Value::object()});
      EXPECT_EQ(result.verdict, integration::Verdict::done);
      EXPECT_EQ(json::flag_at(result.receipt, integration::unconfirmed_operation),
                key == "dropped" && !one.is_proof)
          << one.status << one.body << one.rules;
    }
  }
}

// The warehouse system deletes each job immediately, so a later lookup cannot find it. The second
// POST fails.
TEST_F(HttpAdapterTest, WhereJobsAreRemovedOnlyADeclinedCallIsRepeated) {
  struct Hub : integration::LaneTest {
    void TestBody() override {}
  };
  struct FailedPost {
    int status;
    const char* body;
    bool is_seen_at_first, is_repeated;
  };
  for (const FailedPost& failure :
       {FailedPost{503, R"({"detail":"Restarting"})", false, true},
        FailedPost{503, R"({"detail":"Restarting"})", true, false},
        FailedPost{503, "upstream connect error", false, false},
        FailedPost{500, "{}", false, false}, FailedPost{504, "", false, false}}) {
    SCOPED_TRACE(std::to_string(failure.status) + failure.body);
    std::atomic<int> posts = 0, lookups = 0;
    const Counterpart wms{[&](const http::Request& request) {
      if (request.method == http::Method::post)
        return ++posts == 2 ? http::json_response(failure.status, failure.body)
                            : http::json_response(201, "{}");
      if (posts == 2 && ++lookups == 1 && failure.is_seen_at_first)
        return http::json_response(200, R"({"id":1})");
      return http::json_response(404, R"({"detail":"No such job"})");
    }};
    Hub hub;
    hub.definition.kind = "http";
    hub.definition.capabilities = describe_http_adapter(hub.definition.settings);
    hub.definition.effects.lanes = 1;
    for (const char* order : {"A", "B"}) {
      hub.order(order);
      hub.export_all();
      const auto adapter =
          integration::extended(make(wms, R"("out":[{"path":"/a","lookup":"/a/{key}","type":")" +
                                              hub.effect("ship/A/1", "/type") + "\"}]"));
      integration::Lane lane{hub.definition, hub.epoch, 0, *adapter, hub.cluster, hub.random};
      for (int i = 0; i < 20; ++i, hub.cluster.advance(Millis{1'000})) ASSERT_TRUE(lane.step());
    }
    EXPECT_EQ(posts, failure.is_repeated ? 3 : 2);
    EXPECT_EQ(hub.effect("ship/B/1", "/state"), failure.is_repeated ? "acknowledged" : "parked");
  }
}

TEST_F(AbsenceTest, AnEmptyListIsNoProofIfAnEarlierOperationHasVanished) {
  has_empty_lists_ = true;
  const auto adapter = worker(search_, true);
  EXPECT_FALSE(adapter->lookup(operation("next")).value());
  dynamic_cast<integration::ExtendedAdapter&>(*adapter).take_applied(
      [](const integration::Effect&) -> Result<std::optional<integration::Effect>> {
        return std::optional{operation("gone")};
      });
  EXPECT_EQ(adapter->lookup(operation("next")).error().code, Errc::outcome_unknown);
}

}  // namespace
}  // namespace mainstay::adapters
