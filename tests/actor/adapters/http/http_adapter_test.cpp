#include "actors/adapters/http/http_adapter.hpp"

#include "tests/actor/adapters/http/http_fixture.hpp"

namespace mainstay::adapters {
namespace {

using integration::Effect;
using integration::Verdict;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

TEST_F(HttpAdapterTest, PollsSinceTheLastChange) {
  Counterpart erp{[](const http::Request& request) {
    if (request.target.find("since=") == std::string::npos)
      return http::json_response(200, R"([{"id":1,"at":"2026-11-28T07:00:00Z","q":1.50},
                                          {"id":2,"at":"2026-11-28T07:10:00Z"}])");
    return http::json_response(200, R"([{"id":2,"at":"2026-11-28T07:10:00Z"},
                                        {"id":3,"at":"2026-11-28T07:11:00Z"}])");
  }};
  const auto adapter = make(R"({"url":")" + erp.url() + R"(","poll":[{"type":"order",
    "path":"/orders","since":"since","since_field":"/at","overlap":"90s"}]})");
  auto page = adapter->fetch("", 10).value();
  inbox_.commit(page);
  EXPECT_EQ(page.messages[0].body, R"({"id":1,"at":"2026-11-28T07:00:00Z","q":1.50})");
  EXPECT_EQ(page.messages[0].type, "order");
  inbox_.commit(adapter->fetch(inbox_.position, 10).value());
  EXPECT_THAT(erp.targets(),
              ElementsAre("/api/orders", "/api/orders?since=2026-11-28T07%3A08%3A30Z"));
  EXPECT_THAT(inbox_.order, ElementsAre("1", "2", "3"));
  EXPECT_EQ(inbox_.duplicates, 1u);
}

TEST_F(HttpAdapterTest, AsksWhetherAnythingChanged) {
  Counterpart erp{[](const http::Request& request) {
    if (header(request, "If-None-Match") == "\"v1\"") return http::Response{.status = 304};
    http::Response response = http::json_response(200, R"([{"id":1}])");
    response.headers.emplace_back("ETag", "\"v1\"");
    return response;
  }};
  const auto adapter =
      make(R"({"url":")" + erp.url() + R"(","poll":[{"type":"order","path":"/orders"}]})");
  inbox_.commit(adapter->fetch("", 10).value());
  const auto page = adapter->fetch(inbox_.position, 10).value();
  EXPECT_THAT(page.messages, IsEmpty());
  EXPECT_EQ(page.position, inbox_.position);
  EXPECT_EQ(inbox_.taken.size(), 1u);
}

TEST_F(HttpAdapterTest, FollowsTheLinksOfOtherODataVersions) {
  Counterpart erp{[](const http::Request& request) {
    if (request.target == "/api/orders")
      return http::json_response(200, R"({"value":[{"id":"a"}],"@nextLink":"orders?p=2"})");
    if (request.target == "/api/orders?p=2")
      return http::json_response(200, R"({"value":[{"id":"b"}],"odata.nextLink":"orders?p=3"})");
    return http::json_response(200, R"({"value":[{"id":"c"}]})");
  }};
  const auto adapter = make(erp, R"("poll":[{"type":"order","path":"/orders","paging":"odata"}])");
  EXPECT_EQ(read_pass(*adapter), "");
  EXPECT_THAT(inbox_.order, ElementsAre("a", "b", "c"));
}

TEST_F(HttpAdapterTest, FollowsThePagesOfOData) {
  std::string base;
  Counterpart erp{[&base](const http::Request& request) {
    if (request.target == "/api/orders")
      return http::json_response(200, R"({"value":[{"id":"a","@odata.etag":"1"}],
        "@odata.nextLink":")" + base + R"(/orders?$skiptoken=1"})");
    return http::json_response(200, R"({"value":[{"id":"b","@odata.etag":"1"},
                                                 {"id":"c","@odata.etag":"1"}]})");
  }};
  base = erp.url();
  const auto adapter = make(R"({"url":")" + erp.url() +
                            R"(","poll":[{"type":"order","path":"/orders","paging":"odata"}]})");
  for (int i = 0; i < 2; ++i) {
    inbox_.commit(adapter->fetch(inbox_.position, 10).value());
  }
  EXPECT_THAT(inbox_.order, ElementsAre("a", "b", "c"));
  EXPECT_THAT(erp.targets(), ElementsAre("/api/orders", "/api/orders?$skiptoken=1"));
  EXPECT_THAT(inbox_.taken.begin()->first, testing::MatchesRegex("a =[0-9a-f]+=1"));
}

TEST_F(HttpAdapterTest, AnExpiredLinkBeginsThePagesAgain) {
  std::string base;
  std::atomic<bool> expired = true;
  Counterpart erp{[&](const http::Request& request) {
    if (request.target == "/api/orders")
      return http::json_response(
          200, R"({"value":[{"id":"a"}],"@odata.nextLink":")" + base + R"(/orders?$skiptoken=1"})");
    if (expired) return http::Response{.status = 410};
    return http::json_response(200, R"({"value":[{"id":"b"}]})");
  }};
  base = erp.url();
  const auto adapter = make(R"({"url":")" + erp.url() +
                            R"(","poll":[{"type":"order","path":"/orders","paging":"odata"}]})");
  inbox_.commit(adapter->fetch("", 10).value());
  EXPECT_THAT(adapter->fetch(inbox_.position, 10).error().message, HasSubstr("status 410"));
  expired = false;
  for (int i = 0; i < 2; ++i) inbox_.commit(adapter->fetch(inbox_.position, 10).value());
  EXPECT_THAT(erp.targets(), ElementsAre("/api/orders", "/api/orders?$skiptoken=1", "/api/orders",
                                         "/api/orders?$skiptoken=1"));
  EXPECT_THAT(inbox_.order, ElementsAre("a", "b"));
}

TEST_F(HttpAdapterTest, APollThatFailsHoldsUpNoOtherAndIsTold) {
  std::atomic<bool> broken = true;
  Counterpart erp{[&](const http::Request& request) {
    if (request.target == "/api/customers")
      return broken ? http::Response{.status = 500} : http::json_response(200, "[]");
    if (header(request, "If-None-Match") == "\"v1\"") return http::Response{.status = 304};
    http::Response response = http::json_response(200, R"([{"id":1}])");
    response.headers.emplace_back("ETag", "\"v1\"");
    return response;
  }};
  const auto adapter = make(R"({"url":")" + erp.url() + R"(","poll":[
    {"type":"customer","path":"/customers"},{"type":"order","path":"/orders"}]})");
  EXPECT_FALSE(adapter->fetch("", 10));
  const auto page = adapter->fetch("", 10).value();
  EXPECT_TRUE(page.more) << "a heartbeat would say that everything is read";
  inbox_.commit(page);
  EXPECT_THAT(inbox_.order, ElementsAre("1"));
  for (int i = 0; i < 2; ++i) EXPECT_FALSE(adapter->fetch(inbox_.position, 10));
  EXPECT_THAT(erp.targets(), ElementsAre("/api/customers", "/api/orders", "/api/customers",
                                         "/api/orders", "/api/customers"));
  broken = false;
  inbox_.drain(*adapter);
  EXPECT_EQ(erp.last().target, "/api/orders");
}

TEST_F(HttpAdapterTest, APageIsCutWithoutLosingItsRest) {
  Counterpart erp{[](const http::Request&) {
    return http::json_response(200, R"([{"id":1},{"id":2},{"id":3},{"id":4},{"id":5}])");
  }};
  const std::string settings =
      R"({"url":")" + erp.url() + R"(","poll":[{"type":"order","path":"/orders"}]})";
  const auto adapter = make(settings);
  const auto first = adapter->fetch("", 2).value();
  EXPECT_TRUE(first.more);
  // The adapter returns the same page again, because its position was not committed.
  EXPECT_EQ(adapter->fetch("", 2).value().messages[0].id, "1");
  inbox_.commit(adapter->fetch("", 2).value());
  inbox_.commit(adapter->fetch(inbox_.position, 2).value());
  EXPECT_THAT(inbox_.order, ElementsAre("1", "2", "3", "4"));
  // Another adapter instance reads the page again from its start, so no message is lost.
  const auto other = make(settings);
  for (int i = 0; i < 3; ++i) inbox_.commit(other->fetch(inbox_.position, 2).value());
  EXPECT_THAT(inbox_.order, ElementsAre("1", "2", "3", "4", "5"));
}

TEST_F(HttpAdapterTest, LinksToElsewhereAreNotFollowed) {
  Counterpart erp{[](const http::Request&) {
    return http::json_response(200, R"({"value":[],"@odata.nextLink":"http://127.0.0.1:1/api/x"})");
  }};
  const auto adapter = make(R"({"url":")" + erp.url() +
                            R"(","poll":[{"type":"order","path":"/orders","paging":"odata"}]})");
  EXPECT_THAT(adapter->fetch("", 10).error().message, HasSubstr("points to a different host"));
}

TEST_F(HttpAdapterTest, BackfillAndObserveReadRanges) {
  Counterpart erp{[](const http::Request&) { return http::json_response(200, R"([{"id":7}])"); }};
  const auto adapter = make(R"({"url":")" + erp.url() + R"(",
    "poll":[{"type":"order","path":"/orders","since":"from","until":"to","since_field":"/at"}],
    "observe":[{"kind":"stock","path":"/stock"}]})");
  EXPECT_THAT(adapter->backfill({"order", "5", "9"}, "", 10).value().messages, SizeIs(1));
  EXPECT_EQ(erp.last().target, "/api/orders?from=5&to=9");
  EXPECT_EQ(adapter->observe("stock", "").value().items[0].id, "7");
}

std::string out_settings(const std::string& url, const std::string& more = "") {
  return R"({"url":")" + url + R"(")" + more + R"(,"out":[{"type":"shipment",
    "path":"/shipments/{/number}","lookup":"/shipments?key={key}","lookup_items":"/value"}]})";
}
const Effect& shipment() {
  static const Effect effect{"ship/S 1/2", "shipment", "S-1", json_of(R"({"number":"S/1"})")};
  return effect;
}

TEST_F(HttpAdapterTest, EffectsAreCloudEvents) {
  Counterpart wms{[](const http::Request&) {
    http::Response response = http::json_response(201, R"({"id":"X1"})");
    response.headers.emplace_back("Location", "/api/shipments/X1");
    return response;
  }};
  write("token", "secret\n");
  const auto adapter = make(out_settings(wms.url(), R"(,"token_file":"token")"));
  const auto done = adapter->apply(shipment());
  ASSERT_EQ(done.verdict, Verdict::done) << done.detail;
  EXPECT_EQ(json::to_text(done.receipt),
            R"({"status":201,"location":"/api/shipments/X1","body":{"id":"X1"}})");
  const http::Request request = wms.last();
  EXPECT_EQ(request.method, http::Method::post);
  EXPECT_EQ(request.target, "/api/shipments/S%2F1");
  EXPECT_EQ(header(request, "Authorization"), "Bearer secret");
  EXPECT_EQ(header(request, "Idempotency-Key"), "\"ship%2FS%201%2F2\"");
  EXPECT_EQ(header(request, "Content-Type"), "application/cloudevents+json");
  EXPECT_EQ(request.body.view(),
            R"({"specversion":"1.0","id":"ship/S 1/2","source":"mainstay/test","type":"shipment",)"
            R"("subject":"S-1","datacontenttype":"application/json","data":{"number":"S/1"}})");
}

TEST_F(HttpAdapterTest, OrInBinaryMode) {
  Counterpart wms{[](const http::Request&) { return http::Response{.status = 204}; }};
  write("password", "pass");
  const auto adapter = make(R"({"url":")" + wms.url() + R"(","user":"hub","password_file":
    "password","idempotent":true,"out":[{"type":"shipment","method":"PUT","path":"/s/{key}",
    "form":"binary","event_type":"com.example.shipment"}]})");
  EXPECT_TRUE(adapter->traits().idempotent);
  ASSERT_EQ(adapter->apply(shipment()).verdict, Verdict::done);
  const http::Request request = wms.last();
  EXPECT_EQ(request.method, http::Method::put);
  EXPECT_EQ(header(request, "ce-id"), "ship%2FS%201%2F2");
  EXPECT_EQ(header(request, "ce-type"), "com.example.shipment");
  EXPECT_EQ(header(request, "Authorization"), "Basic aHViOnBhc3M=");
  EXPECT_EQ(request.body.view(), R"({"number":"S/1"})");
}

TEST_F(HttpAdapterTest, StatusesAreVerdicts) {
  std::atomic<int> status = 0;
  Counterpart wms{[&](const http::Request&) { return http::Response{.status = status}; }};
  const auto adapter = make(out_settings(wms.url()));
  const std::vector<std::pair<int, Verdict>> expected{
      {200, Verdict::done},     {204, Verdict::done},      {302, Verdict::unparsable},
      {400, Verdict::refused},  {401, Verdict::transient}, {403, Verdict::refused},
      {404, Verdict::refused},  {408, Verdict::transient}, {409, Verdict::conflict},
      {412, Verdict::conflict}, {422, Verdict::refused},   {429, Verdict::transient},
      {500, Verdict::unknown},  {502, Verdict::unknown},   {503, Verdict::unknown},
      {504, Verdict::unknown}};
  for (const auto& [each, verdict] : expected) {
    status = each;
    EXPECT_EQ(adapter->apply(shipment()).verdict, verdict) << each;
  }
}

// A 5xx response may come from a proxy whose upstream server has applied the operation. The verdict
// is therefore `unknown`.
TEST_F(HttpAdapterTest, WhoAsksToComeAgainIsLeftAloneAndLookedUpAfterwards) {
  for (const auto& [status, verdict] :
       {std::pair{429, Verdict::transient}, {500, Verdict::unknown}, {503, Verdict::unknown}}) {
    std::atomic<int> asked = 0;
    Counterpart wms{[&, status = status](const http::Request&) {
      ++asked;
      return http::Response{.status = status, .headers = {{"Retry-After", "30"}}};
    }};
    const auto adapter = make(out_settings(wms.url()));
    const auto result = adapter->apply(shipment());
    EXPECT_EQ(result.verdict, verdict) << status;
    EXPECT_EQ(json::to_text(result.receipt), R"({"retry_after_ms":30000})");
    EXPECT_THAT(result.detail, HasSubstr("retry after 30 s"));
    EXPECT_EQ(adapter->lookup(shipment()).error().code, Errc::busy);
    EXPECT_EQ(asked, 1);
  }
}

TEST_F(HttpAdapterTest, APollIsNotRepeatedSoonerThanItsCounterpartAsks) {
  std::atomic<int> asked = 0;
  Counterpart erp{[&](const http::Request&) {
    ++asked;
    return http::Response{.status = 429, .headers = {{"Retry-After", "60"}}};
  }};
  const auto adapter =
      make(R"({"url":")" + erp.url() + R"(","poll":[{"type":"order","path":"/orders"}]})");
  EXPECT_EQ(adapter->fetch("", 10).error().code, Errc::unavailable);
  EXPECT_THAT(adapter->fetch("", 10).error().message,
              HasSubstr("asked the adapter to wait before it sends more requests. The next call is "
                        "allowed in 60 s"));
  EXPECT_EQ(asked, 1);
}

TEST_F(HttpAdapterTest, WhatWasNotSentDidNotHappenAndWhatWasMayHave) {
  std::string url;
  {
    Counterpart gone{[](const http::Request&) { return http::Response{}; }};
    url = gone.url();
  }
  EXPECT_EQ(make(out_settings(url))->apply(shipment()).verdict, Verdict::transient);
  Counterpart silent{[](const http::Request&) { return http::Response{.status = 0}; }};
  EXPECT_EQ(make(out_settings(silent.url()))->apply(shipment()).verdict, Verdict::unknown);
  // If the credentials cannot be read, no request is sent, so a retry is safe.
  EXPECT_EQ(
      make(out_settings(silent.url(), R"(,"token_file":"missing")"))->apply(shipment()).verdict,
      Verdict::transient);
}

TEST_F(HttpAdapterTest, LooksWhetherItHappened) {
  std::atomic<bool> found = false;
  std::atomic<int> status = 200;
  Counterpart wms{[&](const http::Request&) {
    return http::json_response(
        status, found ? R"({"value":[{"id":"X1","key":"ship/S 1/2"}]})" : R"({"value":[]})");
  }};
  const auto adapter = make(out_settings(wms.url()));
  EXPECT_EQ(adapter->lookup(shipment()).value(), std::nullopt);
  EXPECT_EQ(wms.last().target, "/api/shipments?key=ship%2FS%201%2F2");
  found = true;
  EXPECT_TRUE(adapter->lookup(shipment()).value());
  status = 500;
  EXPECT_EQ(adapter->lookup(shipment()).error().code, Errc::unavailable);
  status = 404;
  EXPECT_EQ(adapter->lookup(shipment()).value(), std::nullopt);
}

TEST_F(HttpAdapterTest, ABodyMaySayThatThereIsNothing) {
  std::string body;
  Counterpart erp{[&](const http::Request&) { return http::json_response(200, body); }};
  const auto adapter =
      make(out_settings(erp.url(), R"(,"answers":{"success":{"/code":0},"missing":{"/code":[404]}},
      "poll":[{"type":"order","path":"/orders","items":"/data"}])"));
  body = R"({"code":404,"msg":"no such thing"})";
  EXPECT_EQ(adapter->lookup(shipment()).value(), std::nullopt);
  EXPECT_THAT(adapter->fetch("", 10).value().messages, IsEmpty());
  body = R"({"code":500,"msg":"broken"})";
  EXPECT_EQ(adapter->lookup(shipment()).error().code, Errc::unavailable);
  EXPECT_FALSE(adapter->fetch("", 10));
  // Even if no JSON pointer to the result list is configured, an empty array means "not found".
  const auto plain = make(R"({"url":")" + erp.url() + R"(","out":[{"type":"shipment",
    "path":"/s","lookup":"/s?ref={key}"}]})");
  body = "[]";
  EXPECT_EQ(plain->lookup(shipment()).value(), std::nullopt);
  body = R"(["ship/S 1/2"])";
  EXPECT_TRUE(plain->lookup(shipment()).value());
}

TEST_F(HttpAdapterTest, HeartbeatsReachTheCounterpartWhereThereIsAHarmlessQuestion) {
  std::atomic<int> status = 200;
  std::string url;
  {
    Counterpart wms{[&](const http::Request&) { return http::Response{.status = status}; }};
    url = wms.url();
    EXPECT_EQ(make(out_settings(url))->probe().error().code, Errc::unsupported);
    EXPECT_THAT(wms.targets(), IsEmpty());
    const auto adapter = make(out_settings(url, R"(,"probe":"/health")"));
    EXPECT_TRUE(adapter->probe());
    EXPECT_EQ(wms.last().method, http::Method::get);
    EXPECT_EQ(wms.last().target, "/api/health");
    status = 404;
    EXPECT_TRUE(adapter->probe()) << "it is there";
    for (const int away : {401, 429, 500, 502, 503}) {
      status = away;
      EXPECT_EQ(adapter->probe().error().code, Errc::unavailable) << away;
    }
  }
  const auto gone = make(out_settings(url, R"(,"probe":"/health")"))->probe();
  EXPECT_THAT(gone.error().message, HasSubstr("GET /health: "));
}

TEST_F(HttpAdapterTest, WrongSettingsAreReported) {
  EXPECT_THAT(error_for("{}"), HasSubstr("settings.poll: expected at least one of"));
  EXPECT_THAT(error_for(R"({"url":"ftp://x","out":[]})"),
              HasSubstr("settings.url: expected http://"));
  EXPECT_THAT(error_for(R"({"poll":[{"type":"a","path":"/a"}]})"),
              HasSubstr("settings.url: is required"));
  EXPECT_THAT(error_for(R"({"url":"http://x","probe":"health","out":[]})"),
              HasSubstr("settings.probe: expected a path"));
  EXPECT_THAT(error_for(R"({"url":"http://x","out":[{"type":"a","path":"/a"}]})"),
              HasSubstr("settings.out[0].lookup: is required"));
  EXPECT_THAT(error_for(R"({"url":"http://x","poll":[{"type":"a","path":"/a","since":"s"}]})"),
              HasSubstr("'since' and 'since_field' must be set together"));
  EXPECT_THAT(
      error_for(R"({"url":"http://x","poll":[{"type":"a","path":"/a","next":"a b"}]})"),
      HasSubstr("settings.poll[0].next: expected a JSON pointer, such as /next, or the name"));
  EXPECT_THAT(error_for(R"({"url":"http://x","answers":{"success":{"code":0}},"out":[]})"),
              HasSubstr("settings.answers.success: expected a JSON pointer, not code"));
  EXPECT_THAT(error_for(R"({"url":"http://x","answers":{"succes":{"/code":0}},
                          "observe":[{"kind":"a","path":"/a"}]})"),
              HasSubstr("did you mean success?"));
  EXPECT_THAT(error_for(R"({"webhook":{"listen":"127.0.0.1:0"}})"),
              HasSubstr("settings.webhook.secret_file: is required to verify the signatures"));
  EXPECT_THAT(error_for(R"({"webhook":{"listn":"127.0.0.1:0"}})"),
              HasSubstr("settings.webhook.listen: is required"));
}

TEST_F(HttpAdapterTest, TheExampleIsGood) {
  write("token", "t");
  write("secret", "s");
  integration::AdapterContext example;
  example.settings = example_settings("http/odata.toml");
  example.directory = root_.string();
  const auto made = make_http_adapter(example);
  EXPECT_TRUE(made) << to_string(made.error());
}

// The response {"value": []} means "not found". Without the setting `lookup_items`, it could be
// mistaken for the found record, so the lookup fails instead.
TEST_F(HttpAdapterTest, ALookupThatFindsAnEmptyListWantsToKnowWhereItStands) {
  std::string answer;
  Counterpart erp{[&answer](const http::Request&) { return http::json_response(200, answer); }};
  const auto adapter = make(R"({"url":")" + erp.url() + R"(","out":[{"type":"order",
    "path":"/orders","lookup":"/orders?reference={key}"}]})");
  const Effect effect{"order/1", "order", "1", json_of("{}")};
  for (const char* nothing : {R"({"value":[]})", R"({"code":0,"data":null})"}) {
    answer = nothing;
    EXPECT_THAT(adapter->lookup(effect).error().message, HasSubstr("lookup_items")) << nothing;
  }
  answer = "<html>Sign in</html>";
  EXPECT_FALSE(adapter->lookup(effect));
  answer = R"({"id":7,"reference":"order/1","items":[]})";
  EXPECT_TRUE(adapter->lookup(effect).value());
}

}  // namespace
}  // namespace mainstay::adapters
