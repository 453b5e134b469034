#include "actors/adapters/http/operations.hpp"

#include "tests/actor/adapters/http/http_fixture.hpp"

namespace mainstay::adapters {
namespace {

using integration::Verdict;
using testing::ElementsAre;
using testing::HasSubstr;

class OperationTest : public HttpAdapterTest {
 protected:
  // Runs a lookup with the settings `lookup` against a server that returns `response`. Returns
  // "applied", "absent" or "unknown".
  std::string outcome(const std::string& lookup, const std::string& response) const {
    Counterpart erp{
        [&response](const http::Request&) { return http::json_response(200, response); }};
    const auto found =
        make(erp, R"("out":[{"type":"issue","path":"/x",)" + lookup + "}]")->lookup(issue_);
    return !found ? "unknown" : *found ? "applied" : "absent";
  }

  const integration::Effect issue_{"issue/7", "issue", "SO-1",
                                   json_of(R"({"no":7,"line":1,"data":{"quantity":1.50}})")};
};

TEST_F(OperationTest, OnlyAResponseThatIdentifiesTheOperationProvesIt) {
  const std::string by_key = R"("lookup":"/x?ref={key}","lookup_items":"/value")";
  EXPECT_EQ(outcome(by_key, R"({"value":[]})"), "absent");
  EXPECT_EQ(outcome(by_key, R"({"value":[{"ref":"issue/6"},{"ref":"issue/7"}]})"), "applied");
  EXPECT_EQ(outcome(by_key, R"({"value":[{"head":{"Reference":"issue/7"}}]})"), "applied");
  for (const char* other : {R"({"value":[{"ref":"issue/70"}]})", R"({"value":[{"id":1}]})",
                            R"({"value":[{"ref":"issue/8","reverses":"issue/7"}]})",
                            R"({"asked":"issue/7","value":[{}]})"})
    EXPECT_EQ(outcome(by_key, other), "unknown") << other;
  for (const char* other :
       {"{}", "OK", R"({"d":{"results":[]}})", R"({"query":{"ref":"issue/7"},"items":[{}]})"})
    EXPECT_EQ(outcome(R"("lookup":"/x?ref={key}")", other), "unknown") << other;
  EXPECT_EQ(outcome(R"("lookup":"/x?ref=HUB-{key}")", R"([{"ref":"HUB-issue/7"}])"), "applied");
  EXPECT_EQ(outcome(R"("lookup":"/x")", R"([{"id":1}])"), "unknown");
}

TEST_F(OperationTest, AKeyThatIsEchoedBesideOtherResultsProvesNothing) {
  for (const char* lookup : {R"("lookup":"/x?ref={key}")",
                             R"("lookup":"/x?ref={key}","lookup_match":{"/ref":"{key}"})"}) {
    EXPECT_EQ(outcome(lookup, R"({"ref":"issue/7","value":[{"id":1}]})"), "unknown");
    EXPECT_EQ(outcome(lookup, R"({"ref":"issue/7","items":[{"ref":"issue/6"}]})"), "unknown");
    EXPECT_EQ(outcome(lookup, R"({"ref":"issue/7","value":[{"ref":"issue/7"}]})"), "applied");
    EXPECT_EQ(outcome(lookup, R"({"ref":"issue/7","items":[{"sku":"A"}]})"), "applied");
    EXPECT_EQ(outcome(lookup, R"({"ref":"issue/7","lines":[{"ref":"A"}]})"), "applied");
  }
}

TEST_F(OperationTest, AListOfAnyNameMayHoldTheResults) {
  for (const char* lookup : {R"("lookup":"/x?ref={key}")",
                             R"("lookup":"/x?ref={key}","lookup_match":{"/ref":"{key}"})"}) {
    for (const char* echo :
         {R"({"ref":"issue/7","issues":[]})", R"({"ref":"issue/7","issues":[{"ref":"issue/6"}]})",
          R"({"query":{"ref":"issue/7"},"issues":[{"no":6}]})",
          R"({"data":{"ref":"issue/7","items":[]}})",
          R"({"jsonrpc":"2.0","id":1,"result":{"ref":"issue/7","issues":[]}})"})
      EXPECT_EQ(outcome(lookup, echo), "unknown") << echo;
    for (const char* proof :
         {R"({"ref":"issue/7","issues":[{"ref":"issue/7"}]})",
          R"({"d":{"results":[{"ref":"issue/7"}]}})", R"({"ref":"issue/7","ID":4,"packages":[]})",
          R"({"ref":"issue/7","orderLines":[],"errors":[]})"})
      EXPECT_EQ(outcome(lookup, proof), "applied") << proof;
  }
}

TEST_F(OperationTest, AValueThatTheRequestLacksIsNoEcho) {
  const std::string lookup = R"("lookup":"/x?ref={key}","lookup_match":)";
  EXPECT_EQ(outcome(lookup + R"({"/ref":"{key}","/order":"{subject}"})",
                    R"({"ref":"issue/7","order":"SO-1","packages":[]})"),
            "applied");
  EXPECT_EQ(outcome(lookup + R"({"/issues/0/ref":"{key}"})", R"({"issues":[{"ref":"issue/7"}]})"),
            "applied");
}

TEST_F(OperationTest, AnEmptyValueIdentifiesNothing) {
  const auto is_applied = [this](const std::string& match, const std::string& response) {
    Counterpart erp{
        [&response](const http::Request&) { return http::json_response(200, response); }};
    const auto found =
        make(erp,
             R"("out":[{"type":"issue","path":"/x","lookup":"/x","lookup_match":)" + match + "}]")
            ->lookup({"issue/7", "issue", "SO-1", json_of(R"({"lot":""})")});
    return found && *found;
  };
  EXPECT_FALSE(is_applied(R"({"/Lot":"{/lot}"})", R"([{"id":1},{"Lot":""}])"));
  const std::string both = R"({"/Lot":"{/lot}","/No":"{subject}"})";
  EXPECT_FALSE(is_applied(both, R"([{"No":"SO-1"}])"));
  EXPECT_TRUE(is_applied(both, R"([{"No":"SO-1","Lot":""}])"));
}

TEST_F(OperationTest, AllValuesOfAFilterMustStandInOneResult) {
  const std::string filter = R"("lookup":"/x?$filter=No eq {/no} and Line%20eq%20{/line}")";
  EXPECT_EQ(outcome(filter, R"([{"No":"7","Line":1}])"), "applied");
  EXPECT_EQ(outcome(filter, R"([{"id":1,"No":7,"Line":2},{"No":8,"Line":1}])"), "unknown");
  const std::string body = R"("lookup":"/query","lookup_body":{"where":"No = '{/no}'"})";
  EXPECT_EQ(outcome(body, R"([["7"]])"), "applied");
  EXPECT_EQ(outcome(body, R"([["8"]])"), "unknown");
}

TEST_F(OperationTest, APathThatAddressesOneObjectNeedsNoEcho) {
  for (const char* path : {"/x/{key}", "/x/{/no}", "/x('{/no}')/receipt?lang=en"})
    for (const char* response : {"{}", "", R"({"id":3,"items":[]})"})
      EXPECT_EQ(outcome(R"("lookup":")" + std::string{path} + "\"", response), "applied") << path;
  EXPECT_EQ(outcome(R"("lookup":"/orders/{subject}/issues")", R"([{"order":"SO-1"}])"), "unknown");
}

TEST_F(OperationTest, RulesMayNameTheIdentityAndTheState) {
  const std::string rules = R"("lookup":"/orders/{subject}/issues","lookup_match":{"/No":"00{/no}"},
                               "lookup_done":{"/State":"C"})";
  EXPECT_EQ(outcome(rules, R"([{"No":"007","State":"C"}])"), "applied");
  EXPECT_EQ(outcome(rules, R"([{"No":"006","State":"C"},{"No":"007","State":"A"}])"), "absent");
  EXPECT_EQ(outcome(rules, R"([{"No":"006","State":"C"}])"), "unknown");
  EXPECT_EQ(outcome(rules, R"([{"No":"007"}])"), "unknown");
}

TEST_F(OperationTest, TheCsrfTokenIsFetchedOnDemandAndRenewed) {
  std::atomic<int> session = 1, booked = 0;
  std::atomic<bool> sets_cookie = true;
  Counterpart sap{[&](const http::Request& request) {
    const std::string now = std::to_string(session);
    if (header(request, "X-CSRF-Token") == "Fetch")
      return http::Response{
          .headers = {{"x-csrf-token", "t" + now},
                      {sets_cookie ? "set-cookie" : "x", "S=" + now + "; path=/"}}};
    if (header(request, "X-CSRF-Token") != "t" + now || header(request, "Cookie") != "S=" + now)
      return http::Response{.status = 403, .headers = {{"x-csrf-token", "Required"}}};
    ++booked;
    return http::Response{.status = 201};
  }};
  const auto adapter = make(sap, R"("idempotent":true,"out":[{"type":"issue","path":"/x"}])");
  EXPECT_EQ(adapter->apply(issue_).verdict, Verdict::done);
  EXPECT_EQ(adapter->apply(issue_).verdict, Verdict::done);
  EXPECT_THAT(sap.targets(), ElementsAre("/api/x", "/api/", "/api/x", "/api/x"));
  ++session;
  EXPECT_EQ(adapter->apply(issue_).verdict, Verdict::done);
  ++session;
  sets_cookie = false;
  const auto rejected = adapter->apply(issue_);
  EXPECT_EQ(rejected.verdict, Verdict::transient);
  EXPECT_THAT(rejected.detail, HasSubstr("CSRF"));
  EXPECT_EQ(booked, 3);
}

TEST_F(OperationTest, AChangeCarriesTheCurrentETag) {
  std::atomic<bool> has_etag = true;
  Counterpart erp{[&](const http::Request& request) {
    if (request.method != http::Method::get) return http::Response{.status = 204};
    return http::json_response(200, has_etag ? R"({"d":{"__metadata":{"etag":"W/\"4\""}}})" : "{}");
  }};
  const auto adapter = make(erp, R"("idempotent":true,"out":[{"type":"issue","method":"PATCH",
    "path":"/x/{/no}","form":"plain","body":"{/data}","if_match":true,"headers":{"X-Order":"{subject}"}}])");
  EXPECT_EQ(adapter->apply(issue_).verdict, Verdict::done);
  EXPECT_EQ(erp.last().method, http::Method::patch);
  EXPECT_EQ(header(erp.last(), "If-Match"), "W/\"4\"");
  EXPECT_EQ(header(erp.last(), "X-Order"), "SO-1");
  EXPECT_EQ(erp.last().body.view(), R"({"quantity":1.50})");
  has_etag = false;
  EXPECT_EQ(adapter->apply(issue_).verdict, Verdict::refused);
  EXPECT_EQ(erp.last().method, http::Method::get);
}

TEST_F(OperationTest, AReadFindsTheOneObjectToChange) {
  std::atomic<int> found = 1;
  Counterpart erp{[&](const http::Request& request) {
    if (request.target == "/api/write") return http::json_response(200, "true");
    return http::json_response(found < 0 ? 500 : 200, found == 0   ? "[]"
                                                      : found == 1 ? R"([{"id":5}])"
                                                                   : R"([{"id":5},{"id":6}])");
  }};
  const auto adapter = make(erp, R"("idempotent":true,"out":[{"type":"issue","path":"/write",
    "form":"plain","body":{"ids":["{read/id}"]},"read":{"path":"/search","body":{"no":"{/no}"},"items":""}}])");
  EXPECT_EQ(adapter->apply(issue_).verdict, Verdict::done);
  EXPECT_EQ(erp.last().body.view(), R"({"ids":[5]})");
  for (const auto& [count, verdict] :
       {std::pair{0, Verdict::refused}, {2, Verdict::refused}, {-1, Verdict::transient}}) {
    found = count;
    EXPECT_EQ(adapter->apply(issue_).verdict, verdict) << count;
    EXPECT_EQ(erp.last().body.view(), R"({"no":7})") << "nothing was written";
  }
}

TEST_F(OperationTest, TheReceiptKeepsTheDeclaredFieldsOfALargeResponse) {
  const std::string label =
      R"({"ref":"issue/7","tracking":"T-1","pdf":")" + std::string(80'000, 'A') + "\"}";
  Counterpart carrier{[&label](const http::Request& request) {
    if (request.method == http::Method::post) return http::json_response(201, label);
    return http::json_response(200, R"({"value":[)" + label + "]}");
  }};
  const std::string out =
      R"("out":[{"type":"issue","path":"/x","lookup":"/x?ref={key}","lookup_items":"/value")";
  EXPECT_NE(make(carrier, out + "}]")->apply(issue_).receipt.find("body_bytes"), nullptr);
  const auto adapter = make(carrier, out + R"(,"receipt":{"number":"/tracking"}}])");
  EXPECT_EQ(json::to_text(adapter->apply(issue_).receipt),
            R"({"status":201,"body":{"number":"T-1"}})");
  EXPECT_EQ(text_at(adapter->lookup(issue_).value().value(), "/body/number"), "T-1");
  const auto mistaken = make(carrier, out + R"(,"receipt":{"number":"/absent"}}])");
  EXPECT_NE(mistaken->apply(issue_).receipt.find("body_bytes"), nullptr);
}

TEST_F(OperationTest, AValueNeitherLeavesItsPathNorPutsAControlCharacterIntoAHeader) {
  Counterpart erp{[](const http::Request&) { return http::Response{.status = 204}; }};
  const auto adapter = make(erp, R"("idempotent":true,"out":[{"type":"issue",
    "path":"/customers/{/no}/notes?from={/from}","headers":{"X-Name":"{/name}"}}])");
  const auto verdict = [&adapter](const char* document) {
    return adapter->apply({"k", "issue", "k", json_of(document)}).verdict;
  };
  EXPECT_EQ(verdict(R"({"no":"..","from":"a","name":"a"})"), Verdict::refused);
  EXPECT_EQ(verdict(R"({"no":".","from":"a","name":"a"})"), Verdict::refused);
  EXPECT_EQ(verdict(R"({"no":"7","from":"a","name":"\u001b[2J"})"), Verdict::refused);
  EXPECT_EQ(verdict(R"({"no":"../a","from":"..","name":"张"})"), Verdict::done);
  EXPECT_THAT(erp.targets(), ElementsAre("/api/customers/..%2Fa/notes?from=.."));
}

// A clock that advances by one minute each time it is read.
class RacingClock final : public sys::Clock {
 public:
  MonotonicTime monotonic() const override {
    return MonotonicTime{} + std::chrono::minutes{++readings_};
  }
  WallTime wall() const override { return {}; }

 private:
  mutable int readings_ = 0;
};

TEST_F(OperationTest, NothingIsSentAfterTheCallTimeout) {
  Counterpart erp{[](const http::Request&) { return http::Response{}; }};
  HttpEndpoint endpoint;
  endpoint.url = erp.url();
  const RacingClock clock;
  HttpCalls calls{endpoint, clock};
  HttpOut out;
  out.path = "/x";
  LookupEvidence evidence;
  EXPECT_EQ(send_operation(calls, out, issue_, evidence).verdict, Verdict::transient);
  EXPECT_THAT(erp.targets(), testing::IsEmpty());
}

}  // namespace
}  // namespace mainstay::adapters
