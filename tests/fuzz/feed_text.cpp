#include "tests/fuzz/feed_text.hpp"

#include "runtime/base/assert.hpp"
#include "runtime/base/config/config.hpp"
#include "runtime/base/config/options.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/json_validate.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/text/documents.hpp"
#include "runtime/integration/text/table.hpp"
#include "runtime/net/http/request_reader.hpp"
#include "runtime/net/http/router.hpp"
#include "runtime/net/http/target.hpp"

namespace mainstay::fuzz {

namespace {

constexpr http::RequestLimits limits{4'096, 65'536};

class CountingExchange final : public http::Exchange {
 public:
  void answer(http::Response response) override {
    ASSERT_MSG(response.status >= 200 && response.status < 600, "an answer has a status");
    ++answers;
  }
  void stream(http::Response, std::shared_ptr<http::BodySource>) override { ++answers; }
  void post(std::function<void()> work) override { work(); }

  int answers = 0;
};

void check_decoded(const http::Request& request) {
  for (const std::string& capture : request.captures)
    ASSERT_MSG(http::percent_decode(http::percent_encode(capture)).value() == capture,
               "a capture encodes back");
  std::string query;
  for (const auto& [name, value] : request.query)
    query += "&" + http::percent_encode(name) + "=" + http::percent_encode(value);
  ASSERT_MSG(http::parse_query(query).value() == request.query, "a query encodes back");
}

http::Router make_router() {
  http::Router router;
  const auto handler = [](http::Request& request, const http::Responder& responder) {
    check_decoded(request);
    responder.answer(http::json_response(200, "{}"));
  };
  for (const char* pattern :
       {"/livez", "/v1/collections", "/v1/collections/{collection}",
        "/v1/collections/{collection}/records/{key}", "/v1/operations/{id}/fence"})
    for (const auto method : {http::Method::get, http::Method::put, http::Method::post})
      router.add(method, pattern, handler);
  return router;
}

std::string describe(const http::Request& request) {
  std::string text{http::to_string(request.method)};
  text.append(" ").append(request.target).append("\n");
  for (std::size_t i = 0; i < request.headers.size(); ++i)
    text.append(request.headers.at(i).first).append(":").append(request.headers.at(i).second) +=
        "\n";
  return text.append(request.body.view());
}

// Parses the requests in `bytes`, which arrive `piece` bytes at a time. Stops at the first invalid
// request.
std::vector<http::Request> read_requests(std::string_view bytes, std::size_t piece) {
  std::vector<http::Request> requests;
  std::string pending;
  auto reader = std::make_unique<http::RequestReader>(limits);
  while (!bytes.empty() || !pending.empty()) {
    const std::string_view next = bytes.substr(0, piece);
    bytes.remove_prefix(next.size());
    pending += next;
    std::size_t used = 0;
    do {
      used = reader->put({pending.data(), pending.size()});
      ASSERT_MSG(used <= pending.size(), "no more is taken than is there");
      pending.erase(0, used);
      if (reader->bad()) return requests;
      if (!reader->is_done()) continue;
      requests.push_back(reader->take().first);
      reader = std::make_unique<http::RequestReader>(limits);
    } while (used > 0 && !pending.empty());
    if (next.empty()) break;  // The remaining bytes are an incomplete request.
  }
  return requests;
}

text::Source in_pieces(std::string_view bytes, std::size_t piece) {
  return text::Source{[left = std::string{bytes}, piece]() mutable -> Result<std::string> {
    std::string next = left.substr(0, piece);
    left.erase(0, next.size());
    return next;
  }};
}

using Rows = std::vector<std::vector<std::string>>;

// Returns the column names, followed by each valid row. The result is empty if the table cannot be
// read to its end.
Rows read_table(text::Source source, const text::TableForm& form = {}) {
  auto table = text::Table::open(std::move(source), form);
  if (!table) return {};
  Rows rows{table->columns()};
  while (auto next = table->next()) {
    std::optional<text::TableRow>& row = *next;
    if (!row) return rows;
    ASSERT_MSG(!row->fault.empty() || row->fields.size() == rows[0].size(), "a field a column");
    if (row->fault.empty()) rows.push_back(std::move(row->fields));
  }
  return {};
}

std::string read_documents(text::Source source) {
  auto documents = text::Documents::open(std::move(source), 1'000);
  if (!documents) return "ended";
  std::string all;
  while (auto next = documents->next()) {
    if (!*next) return all;
    all += std::to_string((*next)->line) + (*next)->text + '\n';
  }
  return "ended";
}

}  // namespace

int feed_http(std::string_view bytes) {
  static const http::Router router = make_router();
  std::vector<http::Request> requests = read_requests(bytes, bytes.size());
  if (bytes.size() < 512) {
    const std::vector<http::Request> again = read_requests(bytes, 1);
    ASSERT_MSG(again.size() == requests.size(), "how bytes arrive changes nothing");
    for (std::size_t i = 0; i < requests.size(); ++i)
      ASSERT_MSG(describe(again[i]) == describe(requests[i]), "how bytes arrive changes nothing");
  }
  for (http::Request& request : requests) {
    const auto exchange = std::make_shared<CountingExchange>();
    router(std::move(request), http::Responder{exchange});
    ASSERT_MSG(exchange->answers == 1, "a request is answered once");
  }
  return static_cast<int>(requests.size());
}

bool feed_json(std::string_view text) {
  const auto value = json::parse(text);
  const auto valid = json::validate(text);
  ASSERT_MSG(valid.has_value() == value.has_value(), "validate() accepts what parse() accepts");
  if (!value) {
    ASSERT_MSG(valid.error().message == value.error().message, "both give the same reason");
    ASSERT_MSG(!value.error().message.empty(), "a refusal says why");
    return false;
  }
  const std::string written = json::to_text(*value);
  const auto again = json::parse(written);
  ASSERT_MSG(again.has_value() && *again == *value, "what was accepted is read again");
  ASSERT_MSG(json::to_text(*again) == written, "writing changes nothing");
  const std::string canonical = json::canonical_text(*value);
  const auto same = json::parse(canonical);
  ASSERT_MSG(same.has_value() && *same == *value, "the canonical text is the same value");
  ASSERT_MSG(json::canonical_text(*same) == canonical, "there is one canonical text");
  json::Value merged = *value;
  json::merge(merged, *value);
  ASSERT_MSG(json::parse(json::to_text(merged)).has_value(), "what was merged is JSON");
  if (json::check_pointer(text.substr(0, 64))) json::find(*value, text.substr(0, 64));
  return true;
}

bool feed_config(std::string_view text) {
  config::Sources sources;
  sources.file_name = "fuzzed.toml";
  sources.file_text = text;
  const auto loaded = config::load(sources);
  if (!loaded) {
    ASSERT_MSG(!loaded.error().message.empty(), "a refusal says why");
    return false;
  }
  ASSERT_MSG(loaded->config.validate().has_value(), "what was accepted is valid");
  const auto again = config::load(sources);
  ASSERT_MSG(again.has_value() && again->config == loaded->config, "a file means one thing");
  return true;
}

bool feed_table(std::string_view bytes) {
  const Rows rows = read_table(in_pieces(bytes, bytes.size()));
  ASSERT_MSG(rows == read_table(in_pieces(bytes, 3)), "pieces make the same table");
  ASSERT_MSG(read_documents(in_pieces(bytes, bytes.size())) == read_documents(in_pieces(bytes, 3)),
             "pieces make the same values");
  // An invalid byte ends the reading, so the table parser gets the repaired text too.
  if (rows.empty()) return well_formed(bytes) != bytes && feed_table(well_formed(bytes));
  // Prefix each row with a fixed field, because the first bytes of a file can have a special
  // meaning, such as a byte order mark.
  text::TableForm form;
  form.separator = ';';
  Rows again{{"first"}};
  std::string written;
  for (std::size_t i = 0; i < rows[0].size(); ++i) again[0].push_back("c" + std::to_string(i));
  for (std::size_t i = 1; i < rows.size(); ++i) {
    again.push_back(rows[i]);
    again.back().insert(again.back().begin(), "r");
    written += text::table_line(again.back(), ';');
  }
  form.columns = again[0];
  ASSERT_MSG(again == read_table(in_pieces(written, 64), form), "rows come back");
  return rows.size() > 1;
}

std::vector<std::string> http_samples() {
  return {
      "GET /livez HTTP/1.1\r\nHost: x\r\n\r\n",
      "PUT /v1/collections/a/records/k%2F%20x?level=local&wait=1+2 HTTP/1.1\r\nHost: x\r\n"
      "Idempotency-Key: op-1\r\nIf-Match: \"3\"\r\nContent-Length: 7\r\n\r\n{\"a\":1}",
      "POST /v1/operations/x/fence HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n"
      "3;ext=1\r\nabc\r\n0\r\nTrailer: t\r\n\r\nGET / HTTP/1.0\r\n\r\n",
      "HEAD /v1/collections HTTP/1.1\r\nHost: [::1]:7400\r\nAccept: */*\r\nExpect: "
      "100-continue\r\nConnection: close, x\r\n\r\n",
  };
}

std::vector<std::string> json_samples() {
  return {
      R"({"item":"A-1","quantity":"5.000","tags":["x","y"],"deep":{"a":[{"b":null}]},"on":true})",
      R"([0,-0,1.0,1e3,1E-7,-12.50e+2,123456789012345678901234567890,0.1])",
      R"(["\u0000\"\\\/\b\f\n\r\t\ud83d\ude00\u00e9", "é€😀", ""])",
      R"({"a":1,"\u0062":{"a":2,"c":3},"ab":[{"\u0063":4,"d":5}],"c":6})",
      R"( { "a" : { } , "b" : [ ] , "" : false } )",
      "[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]",
  };
}

std::vector<std::string> config_samples() {
  return {
      config::example_file(),
      "[node]\nid = 2\nname = \"é\"\n[cluster]\nname = \"plant\"\n[[cluster.peers]]\nid = 1\npeer "
      "= "
      "\"10.0.0.1:7401\"\napi = \"10.0.0.1:7400\"\n[[cluster.peers]]\nid = 2\npeer = "
      "\"[::1]:7401\"\n[tls]\nca = 'ca.pem'\ncertificate = \"node.pem\"\nkey = "
      "\"\"\"node.key\"\"\"\n",
      "node.id = 0x01\nlog = { level = \"warn\", format = \"json\" }\n[raft]\nheartbeat = "
      "\"20ms\"\n",
  };
}

std::vector<std::string> table_samples() {
  return {
      "sku,name,qty\r\nA-1,\"Nut, \"\"M8\"\"\",7\r\nA-2,\"two\nlines\",\r\n",
      "Stock list;;\n;;\nsku;größe;qty\nA-1; x ;0,5\n\nA-2;y;1.234,5\n",
      "sep=|\nsku|name\rA|x\rB|y\r\x1A",
      "\xEF\xBB\xBFsku\tname\nA\tx\n",
      std::string{"\xFF\xFE"
                  "s\0;\0n\0\n\0A\0;\0x\0\n\0",
                  18},
      "[{\"a\":1},\n{\"b\":\"]\"}]",
  };
}

}  // namespace mainstay::fuzz
