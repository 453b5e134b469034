#include "tests/fuzz/feed_body.hpp"

#include <algorithm>

#include "runtime/base/json.hpp"
#include "runtime/record/declaration.hpp"
#include "runtime/record/ledger.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::fuzz {

namespace {

using http::Method;

struct FuzzedRoute {
  Method method;
  const char* target;
  // This is false for administrative calls, because even a rejected one is recorded.
  bool refusal_changes_nothing;
};
constexpr FuzzedRoute fuzzed_routes[] = {
    {Method::post, "/v1/transactions", true},
    {Method::post, "/v1/batch", false},
    {Method::post, "/v1/collections/stock/entries", true},
    {Method::put, "/v1/collections/new", false},
    {Method::patch, "/v1/collections/orders/records/A-1", true},
    {Method::post, "/v1/tokens", false},
    {Method::post, "/v1/cluster/members", false}};

constexpr const char* ledger =
    R"({"kind":"ledger","ledger":{"dimensions":["item","location"],"scale":2,"never_below":"0",)"
    R"("except":[{"location":"OUT"}]}})";

struct Node : api::ApiFixture {
  explicit Node(const api::ApiOptions& options = api::without_auth()) : ApiFixture{options} {
    backend.declare("orders",
                    R"({"schema":{"type":"object"},"indexes":[{"name":"i","pointer":"/item"}]})");
    backend.declare("stock", ledger);
    record::Command put =
        record::single({record::ActionKind::put, "orders", "A-1", Bytes{R"({"item":"X"})"}});
    put.operation = "put";
    backend.apply(std::move(put));
  }
  using ApiFixture::ask;
};

void check_declaration(std::string_view text) {
  const auto declared = record::parse_declaration(text);
  if (!declared) return;
  const std::string written = record::to_json(*declared);
  const auto again = record::parse_declaration(written);
  ASSERT(again && record::to_json(*again) == written);
}

void check_entry(std::string_view text) {
  static const record::Declaration stock = record::parse_declaration(ledger).value();
  const auto entry = record::parse_entry(*stock.ledger, "e", text);
  if (!entry) return;
  const std::string written = record::to_json(*entry);
  const auto again = record::parse_entry(*stock.ledger, "e", written);
  ASSERT(again && record::to_json(*again) == written);
}

}  // namespace

int feed_body(std::string_view text) {
  if (text.empty()) return 0;
  const FuzzedRoute& route =
      fuzzed_routes[static_cast<unsigned char>(text.front()) % std::size(fuzzed_routes)];
  const std::string body{text.substr(1)};
  check_declaration(body);
  check_entry(body);
  Node node;
  const record::Revision before = node.backend.state->counters().revision;
  const http::Response answer = node.ask(route.method, route.target, body);
  ASSERT_MSG(
      answer.status == 200 || answer.status == 201 || (answer.status >= 400 && answer.status < 500),
      "a body is taken or refused");
  ASSERT_MSG(json::parse(answer.body.view()), "an answer is JSON");
  if (answer.status >= 400 && route.refusal_changes_nothing)
    ASSERT_MSG(node.backend.state->counters().revision == before, "a refusal changes nothing");
  return answer.status;
}

int feed_head(std::string_view text) {
  const auto next = [&text](char end) {
    const std::size_t at = std::min(text.find(end), text.size());
    std::string part{text.substr(0, at)};
    text.remove_prefix(std::min(at + 1, text.size()));
    return part;
  };
  const bool has_token = text.find("\nAuthorization:") != std::string_view::npos;
  const std::string name = next(' ');
  Method method = Method::get;
  for (const auto one : {Method::head, Method::put, Method::post, Method::remove, Method::patch})
    if (http::to_string(one) == name) method = one;
  const std::string target = next('\n');
  Node::Fields fields;
  while (!text.empty()) {
    const std::string field = next(':');
    fields.emplace_back(field, next('\n'));
  }
  Node node{has_token ? api::with_auth("secret") : api::without_auth()};
  const auto begun = node.begin(method, target, "", fields);
  node.clock.passed += Millis{120'000};
  node.backend.wake();
  begun->run();
  ASSERT_MSG(begun->answers.size() == 1, "one request, one answer");
  const http::Response& answer = begun->answers.front();
  ASSERT_MSG(answer.status >= 200 && answer.status < 500, "a head is taken or refused");
  if (answer.status >= 400) ASSERT_MSG(json::parse(answer.body.view()), "a problem is JSON");
  return answer.status;
}

std::vector<std::string> head_samples() {
  return {
      "GET /v1/collections/orders/records/A-1\nMainstay-Deadline-Ms:900\nIf-None-Match:\"7\"",
      "GET /v1/collections/orders/records/A-1?level=session\nMainstay-Session:r1",
      "GET /v1/collections/orders/records/A-1/history?limit=2&before=9",
      "GET /v1/collections/orders/records?prefix=A&after=%41&limit=2&level=local",
      "GET /v1/collections/orders/records?index=i&from=%22W%22&to=%22Y%22&limit=1",
      "GET /v1/collections/stock/balances?by=item&location=R&limit=5",
      "GET /v1/changes?after=0&collection=orders&limit=3&wait=5",
      "GET /v1/changes?wait=0\nAccept:text/event-stream;q=0.5, */*\nLast-Event-ID:1",
      "DELETE /v1/collections/orders/records/A-1\nIf-Match:\"1\"\nIdempotency-Key:op",
      "GET /v1/collections?limit=1\nAuthorization:Bearer secret",
  };
}

std::vector<std::string> body_samples() {
  const std::string ends =
      R"("quantity":"5.00","item":"A","from":{"location":"OUT"},"to":{"location":"R"},)"
      R"("data":{"n":[1,2.5e3]}})";
  const std::string entry = R"({"id":"e",)" + ends;
  std::vector<std::string> samples;
  const auto add = [&](char route_index, const std::string& body) {
    samples.emplace_back(1, route_index).append(body);
  };
  add(0, R"({"conditions":[{"collection":"orders","key":"A-1","version":1,"fields":)"
         R"([{"pointer":"/item","equals":"X"}]},{"ledger":"stock","at":{"location":"R",)"
         R"("item":"A"},"at_least":"-1.5"}],"operations":[{"put":{"collection":"orders",)"
         R"("key":"B","value":{}}},{"delete":{"collection":"orders","key":"A-1"}},)"
         R"({"post":{"collection":"stock","id":"e","entry":{)" +
             ends + "}}]}");
  add(1, R"({"operations":[{"patch":{"collection":"orders","key":"A-1","value":{"a":null}},)"
         R"("operation":"o","conditions":[{"collection":"orders","key":"A-1","exists":true}]}]})");
  add(2, entry);
  add(2, R"({"entries":[)" + entry + "]}");
  add(3, ledger);
  add(3, R"({"schema":{"type":"object","properties":{"a":{"$ref":"#/$defs/a"}},"$defs":)"
         R"({"a":{"enum":[1,"x"],"pattern":"^a+$"}}},"indexes":[{"name":"i","pointer":"/a/0"}],)"
         R"("limits":{"value_bytes":10},"retention":{"history_hours":72}})");
  add(4, R"({"item":null,"a":{"b":[1]}})");
  add(5, R"({"name":"n","role":"writer","collections":["a","b*"],"expires":null})");
  add(6, R"({"id":4,"incarnation":"77","peer_address":"h:1","api_address":"h:2"})");
  return samples;
}

}  // namespace mainstay::fuzz
