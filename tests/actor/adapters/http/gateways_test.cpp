#include "actors/adapters/http/gateways.hpp"

#include <deque>
#include <set>

#include "tests/actor/adapters/http/http_fixture.hpp"

namespace mainstay::adapters {
namespace {

using integration::Verdict;
using testing::HasSubstr;

class GatewayTest : public HttpAdapterTest {
 protected:
  static http::Response ok(const std::string& body) { return http::json_response(200, body); }
  std::unique_ptr<integration::Adapter> sender(const std::string& lookup,
                                               const std::string& more = "") {
    return make(erp_, more + R"("out":[{"type":"a","path":"/a",)" + lookup + "}]");
  }
  std::string look_up(integration::Adapter& adapter, std::deque<http::Response> responses) {
    script_ = std::move(responses);
    const auto found = adapter.lookup(effect_);
    return !found ? "unknown" : *found ? "applied" : "absent";
  }

  const integration::Effect effect_{"k", "a", "k", json::Value::object()};
  const std::string by_key_ = R"("lookup":"/a/{key}")";
  const http::Response page_ = http::json_response(404, "<html>Not here</html>");
  std::deque<http::Response> script_;  // The last response repeats.
  Counterpart erp_{[this](const http::Request&) {
    http::Response response = script_.front();
    if (script_.size() > 1) script_.pop_front();
    return response;
  }};
};

TEST_F(GatewayTest, WithoutEvidenceOnlyAnEmptyListOrARuleEndsASearch) {
  const auto adapter = sender(R"("lookup":"/a?k={key}","lookup_items":"/value")",
                              R"("answers":{"missing":{"/code":7}},)");
  EXPECT_EQ(look_up(*adapter, {page_}), "unknown");
  EXPECT_EQ(look_up(*adapter, {http::json_response(404, "{}")}), "unknown");
  EXPECT_EQ(look_up(*adapter, {http::json_response(429, R"({"code":7})")}), "unknown");
  EXPECT_EQ(look_up(*adapter, {http::json_response(404, R"({"code":7})")}), "absent");
}

TEST_F(GatewayTest, APageProvesAbsenceOnlyWhileTheSystemResponds) {
  const auto adapter = sender(by_key_);
  EXPECT_EQ(look_up(*adapter, {http::json_response(404, "{}")}), "absent");
  EXPECT_EQ(look_up(*adapter, {http::json_response(404, R"({"message":"no Route"})")}), "unknown");
  script_ = {ok("{}")};
  EXPECT_EQ(adapter->apply({"earlier", "a", "k", json::Value::object()}).verdict, Verdict::done);
  const auto probing = sender(by_key_, R"("probe":"/health",)");
  EXPECT_EQ(look_up(*probing, {http::json_response(404, "{}")}), "unknown");
  EXPECT_EQ(look_up(*probing, {page_, ok("<html>Welcome"), page_}), "unknown");
  const auto polling = sender(by_key_, R"("poll":[{"type":"a","path":"/a"}],)");
  for (integration::Adapter* one : {adapter.get(), probing.get(), polling.get()}) {
    EXPECT_EQ(look_up(*one, {page_}), "unknown");
    EXPECT_EQ(look_up(*one, {page_, ok("{}"), page_}), "absent");
    EXPECT_EQ(look_up(*one, {page_, ok("{}"), ok(R"({"id":1})")}), "applied");
  }
}

TEST_F(GatewayTest, ALockIsTemporaryAndARedirectNamesItsTarget) {
  const auto adapter = sender(by_key_);
  script_ = {{.status = 423}, {.status = 308, .headers = {{"Location", "/v2/a?token=hush"}}}};
  EXPECT_EQ(adapter->apply(effect_).verdict, Verdict::transient);
  EXPECT_THAT(adapter->apply(effect_).detail, HasSubstr("a redirect to /v2/a,"));
}

TEST_F(GatewayTest, APageDoesNotEndAList) {
  const auto adapter = make(
      erp_, R"("poll":[{"type":"a","path":"/a","items":"/v","paging":"page","more":"/more"}])");
  script_ = {ok(R"({"v":[{"id":1}]})"), page_, ok(R"({"v":[{"id":2}],"more":true})"), page_};
  EXPECT_THAT(read_pass(*adapter), HasSubstr("page=3: status 404"));
  EXPECT_EQ(inbox_.order.size(), 2U);
}

TEST_F(GatewayTest, AnOutageMakesNoItemADeadLetter) {
  const auto adapter =
      make(erp_, R"("poll":[{"type":"a","path":"/a","detail":[{"path":"/a/{/id}"}]}])");
  const http::Response list = ok(R"([{"id":1}])");
  for (const http::Response& outage :
       {page_, http::Response{.status = 302}, http::Response{.status = 423}}) {
    script_ = {list, outage};
    EXPECT_FALSE(adapter->fetch("", 9));
  }
  script_ = {list, page_, list, page_, list, http::json_response(404, R"({"time":2})")};
  const auto gone = adapter->fetch("", 9).value().messages.at(0);
  EXPECT_THAT(adapter->decode(gone).error().message, HasSubstr("Not here"));
  EXPECT_EQ(adapter->fetch("", 9).value().messages.at(0).version, gone.version);
}

TEST_F(HttpAdapterTest, AChangeOfTheClocksHidesNoItem) {
  // The second item appears after the first was read. A response has at most two items.
  for (const std::vector<std::string>& times :
       {std::vector<std::string>{"2025-10-26 02:55:00", "2025-10-26 02:10:00",
                                 "2025-10-26 02:20:00"},
        {"2025-11-02 01:55:00", "2025-11-02 01:10:00", "2025-11-03 08:00:00"},
        {"2025-03-30 03:00:10", "2025-03-30 01:59:50", "2025-03-30 09:00:00"}}) {
    std::set<std::string> rows{times.front()};
    const Counterpart erp{[&rows](const http::Request& request) {
      json::Array found;
      for (const std::string& row : rows)
        if (row >= query_value(request, "since") && found.size() < 2)
          found.push_back(json::Value::object({{"id", json::Value::string(row)}}));
      return http::json_response(200, json::to_text(json::Value::array(found)));
    }};
    const auto adapter =
        make(erp, R"("poll":[{"type":"a","path":"/a","since":"since","since_field":"/id"}])");
    inbox_ = {};
    for (int pass = 0; pass < 12; ++pass) {
      if (pass == 1) rows.insert(times.begin(), times.end());
      if (pass == 5) rows.insert("2025-12-01 00:00:00");
      EXPECT_EQ(read_pass(*adapter), "");
    }
    EXPECT_THAT(inbox_.order, testing::UnorderedElementsAreArray(rows));
    EXPECT_THAT(inbox_.position, HasSubstr(R"("since":"2025-12-01)"));
  }
}

}  // namespace
}  // namespace mainstay::adapters
