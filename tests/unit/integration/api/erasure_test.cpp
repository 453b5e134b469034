#include <gmock/gmock.h>

#include "runtime/api/sign_in.hpp"
#include "tests/unit/api/hub_rows.hpp"
#include "tests/unit/api/region_pair.hpp"

namespace mainstay::api {
namespace {

using http::Method;
using testing::HasSubstr;
using testing::Not;

class ErasureTest : public testing::Test, protected ApiFixture, oidc::Provider {
 protected:
  ErasureTest() {
    router = {};
    add_routes(router, backend, clock, with_auth("root"), this);
    backend.cluster_view.cluster_version = 5;
    backend.declare("customers", R"({"retention":{"history_hours":61320}})");
  }
  bool is_configured() const override { return true; }
  void start(const oidc::Attempt&, std::function<void(Result<std::string>)>) override {}
  void finish(const oidc::Attempt&, const oidc::Callback&,
              std::function<void(Result<oidc::Person>)> done) override {
    done(oidc::Person{"1", "Clerk (clerk17@example.org)", oidc::Rights{"writer", {}, {}, false},
                      Millis{60'000}});
  }

  std::string send(Method method, const std::string& target, const std::string& body = "",
                   const std::string& token = "root") {
    const auto response = ask(method, target, body, {{"Authorization", "Bearer " + token}});
    return std::string{response.body.view()} + header(response, "Mainstay-Author");
  }
  std::string erase(const std::string& text, const std::string& more = "") {
    return send(Method::post, "/v1/erase", R"({"text":")" + text + '"' + more + "}");
  }
  void pass_window() {
    for (int hours = 0; hours < 100; ++hours) {
      clock.passed += std::chrono::hours{1};
      send(Method::put, records + "tick", std::to_string(hours));
    }
  }

  const std::string records = "/v1/collections/customers/records/";
};

TEST_F(ErasureTest, APersonIsNamedUntilTheWholeAccountIsErased) {
  backend.declare("stock", R"({"kind":"ledger","ledger":{"dimensions":["at"]}})");
  const std::string token =
      text_of(ask(Method::post, "/v1/sign-in",
                  R"({"redirect_uri":"x","code":"x","state":"x","verifier":")" +
                      std::string(token_secret_size, 'v') + "\"}"),
              "token");
  send(Method::post, "/v1/collections/stock/entries",
       R"({"id":"E","quantity":"1","from":{"at":"A"},"to":{"at":"B"}})", token);
  send(Method::put, records + "A", "1", token);
  backend.declare("hub-letters");
  put_row(backend, "hub-letters", "wms/1",
          json::parse(R"x({"detail":"discarded by Clerk (clerk17@example.org)"})x").value());
  const std::vector<std::string> targets{"/v1/collections/stock/entries?authors=true",
                                         "/v1/changes?after=0&wait=0&collection=stock",
                                         "/v1/collections/customers/records?authors=true",
                                         records + "A",
                                         records + "A/history",
                                         "/v1/audit"};
  put_row(backend, "_audit", "9", json::parse(R"({"who":"ci-admin","token":"revoked1"})").value());
  for (const char* other : {"example.org", "Clerk", "ci-admin"})
    EXPECT_THAT(erase(other), Not(HasSubstr(R"("erased":true)")));
  for (const std::string& target : targets)
    EXPECT_THAT(send(Method::get, target), HasSubstr("clerk17")) << target;
  EXPECT_THAT(erase("clerk17@example.org"), Not(HasSubstr(R"("erased":false)")));
  for (const std::string& target : targets)
    EXPECT_THAT(send(Method::get, target), Not(HasSubstr("clerk17"))) << target;
  backend.state->scan_all_records([](std::string_view collection, std::string_view,
                                     const record::Record& row) {
    EXPECT_THAT(std::string{row.author.view()}.append(row.value.view()), Not(HasSubstr("clerk17")))
        << collection;
    return true;
  });
}

TEST_F(ErasureTest, TheNameOfARevokedTokenLeavesTheAuditLog) {
  const std::string id =
      text_of(ask(Method::post, "/v1/tokens", R"({"name":"li.wei@example.org","role":"reader"})",
                  {{"Authorization", "Bearer root"}}),
              "id");
  send(Method::remove, "/v1/tokens/" + id);
  EXPECT_THAT(send(Method::get, "/v1/audit"), HasSubstr(R"("name":"li.wei@example.org")"));
  erase("li.wei@example.org");
  EXPECT_THAT(send(Method::get, "/v1/audit"), Not(HasSubstr("li.wei")));
}

TEST_F(ErasureTest, ALongHistoryIsReportedAndEndsOnlyOnRequest) {
  for (const char* key : {"deleted", "edited"}) send(Method::put, records + key, "5550100");
  send(Method::remove, records + "deleted");
  send(Method::put, records + "edited", "7770001");
  for (const char* value : {"7770002", "0"}) send(Method::put, records + "other", value);
  erase("5550100");
  pass_window();
  EXPECT_THAT(erase("5550100"), HasSubstr(R"("deleted","erased":false,"in_history":true)"));
  EXPECT_THAT(erase("5550100", R"(,"history":true)"), HasSubstr(R"("next":"/")"));
  erase("5550100", R"(,"history":true,"after":"/")");
  send(Method::put, records + "edited", "0");
  pass_window();
  EXPECT_THAT(erase("5550100"), HasSubstr(R"("matches":[])"));
  EXPECT_THAT(send(Method::get, records + "edited/history"), HasSubstr("7770001"));
  EXPECT_THAT(send(Method::get, records + "other/history"), HasSubstr("7770002"));
}

TEST_F(ErasureTest, APurgeNeedsTheLinkToThePeer) {
  RegionPair pair{backend, clock};
  backend.cluster_view.cluster_version = 5;
  send(Method::put, records + "A", "1");
  pair.pass(Millis{60'000});
  EXPECT_THAT(send(Method::post, "/v1/collections/customers/purge", R"({"key":"A"})"),
              HasSubstr("the link to region south"));
}

}  // namespace
}  // namespace mainstay::api
