// Fuzz targets for the responses of external systems, and for messages from workers, nodes and
// regions.
#include "actors/adapters/http/answers.hpp"
#include "actors/adapters/http/further.hpp"
#include "actors/adapters/http/links.hpp"
#include "actors/adapters/http/rows.hpp"
#include "actors/adapters/http/webhook_message.hpp"
#include "actors/adapters/tryton/values.hpp"
#include "runtime/actor/in_memory.hpp"
#include "runtime/api/oidc/claims.hpp"
#include "runtime/base/base64.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/json_raw.hpp"
#include "runtime/cluster/node_report.hpp"
#include "runtime/net/http/gzip.hpp"
#include "runtime/net/remote/sftp.hpp"
#include "runtime/operations/alerts/formats.hpp"
#include "runtime/operations/backup/storage/s3_errors.hpp"
#include "runtime/operations/backup/storage/s3_listing.hpp"
#include "runtime/operations/doctor/alert_status.hpp"
#include "runtime/operations/doctor/collect.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/regions/page.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/replication/store/byte_order.hpp"
#include "tests/fuzz/parsers.hpp"

namespace mainstay::fuzz {

namespace {

constexpr WallTime received_at{std::chrono::seconds{1'790'000'000}};

// Builds a response from an input that has header lines such as "Name:value", the divider, and the
// body.
http::Reply reply_of(const std::string& input) {
  const auto [head, body] = split_input(input);
  http::Reply reply{200, {}, body};
  for (std::string_view rest = head; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    reply.headers.add(line.substr(0, line.find(':')), line.substr(line.find(':') + 1));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
  }
  return reply;
}

bool feed_list_page(const std::string& input) {
  const http::Reply reply = reply_of(input);
  const std::string link = adapters::next_link(reply.headers);
  adapters::counts_rows(adapters::resolved(link, "/a/b?c=1"));
  adapters::path_from_url(link, "/a/b");
  if (!json::check(reply.body)) return false;
  const auto array = json::part(reply.body, "/value").value_or(std::nullopt);
  if (!array || !array->starts_with('[')) return false;
  adapters::HttpPoll poll;
  poll.id = "/no";
  poll.since_field = poll.version = "/at";
  if (array->starts_with("[[")) {
    poll.columns = {"no", "at"};
    poll.group_by = {"no"};
    std::ignore = adapters::cut_of(poll, *array, "");
  }
  adapters::end_of_item(poll, *array, adapters::last_id_in(poll, *array));
  json::Items items{*array};
  if (!json::Items{items}.next()) return false;
  return adapters::next_message(poll, items, *array, array->size(),
                                [](json::Value& item) {
                                  if (item.is(json::Type::object))
                                    for (const auto& list : adapters::unfinished_lists(item, true))
                                      adapters::nested_page(item, list);
                                  return Result<void>{};
                                })
      .has_value();
}

bool feed_error_response(const std::string& input) {
  http::Reply reply = reply_of(input);
  alerts::Channel channel;
  for (const int status : {200, 400, 429}) {
    reply.status = status;
    adapters::judge(reply, true, {}, received_at);
    std::ignore = adapters::check_answer(reply, {}, "GET /");
    backup::s3_error("read", {status, reply.body});
  }
  for (const auto kind : {alerts::ChannelKind::dingtalk, alerts::ChannelKind::feishu}) {
    channel.kind = kind;
    alerts::rejection_in(channel, 200, reply.body);
  }
  return adapters::retry_after(reply.headers, received_at).has_value();
}

bool feed_webhook(const std::string& input) {
  const http::Reply parts = reply_of(input);
  const http::Request request{
      http::Method::post, "/hook", parts.headers, Bytes{parts.body}, "", {}, {}};
  adapters::WebhookOptions options;
  options.type = "order";
  options.id = "/no";
  options.signature.keys = {"key"};
  options.signature.timestamp_header = "X-Signature";
  adapters::wrong_signature(request, options.signature, received_at);
  adapters::answer_to_ping(request);
  const auto message = adapters::message_of(request, options);
  return message && json::check(message->body);
}

bool feed_s3_listing(const std::string& xml) {
  backup::S3FolderListing folder{"p/"};
  backup::S3VersionListing versions{"p/", received_at};
  return (folder.add_page(xml) && !folder.files().empty()) ||
         (versions.add_page(xml) && !versions.files_in("").empty());
}

bool feed_sftp_listing(const std::string& input) {
  const auto [lines, names] = split_input(input);
  return !remote::files_of(lines, names).empty();
}

bool feed_id_token(const std::string& input) {
  const auto [header, payload] = split_input(input);
  oidc::Settings settings;
  settings.issuer = "i";
  settings.client_id = "c";
  settings.groups_claim = "realm.roles";
  settings.groups["staff"].role = "reader";
  std::ignore = oidc::validated_claims(settings, input, "n", received_at);
  const auto claims = oidc::validated_claims(
      settings, base64(header) + "." + base64(payload) + ".s", "n", received_at);
  return claims && !oidc::name_in(settings, *claims).empty() &&
         oidc::rights_of(settings, oidc::groups_in(settings, *claims));
}

bool feed_tryton_row(const std::string& text) {
  const auto value = json::parse(text);
  if (!value) return false;
  json::Value row = adapters::tryton::decode(*value);
  adapters::tryton::id_of(row);
  adapters::tryton::ids_at(row, "lines");
  return adapters::tryton::round_quantities(row).has_value();
}

// A fake worker process whose messages are the parts of the fuzz input.
struct ScriptedWorker final : actor::Program {
  bool is_ready() const override { return true; }
  const std::set<std::string>& methods() const override { return names; }
  Result<json::Value> run(const json::Value&, const Reader& read) override {
    while (true) {
      std::string text;
      std::tie(text, script) = split_input(script);
      TRY_ASSIGN(json::Value message, json::parse(text));
      if (message.find("end") != nullptr) return message;
      read(message);
    }
  }

  std::set<std::string> names{"m"};
  std::string script;
};

bool feed_turn(const std::string& input) {
  static const std::string kind = "order";
  static actor::MemoryRecords records = [] {
    actor::MemoryRecords made;
    for (const record::Command& command :
         {record::declare_rows(kind, "{}"),
          record::declare_rows(cluster::mail::collection_of(kind), "{}"),
          record::declare_rows(
              "stock", R"({"kind":"ledger","ledger":{"dimensions":["at"],"never_below":"0"}})"),
          record::single(record::put_action(kind, "b", json::Value::object()))})
      ASSERT(!made.apply(command, 1).value().refused);
    return made;
  }();
  ScriptedWorker worker;
  worker.script = input;
  actor::Sequence sequence;
  actor::Draft batch{records};
  actor::Draft draft{records, &batch};
  const auto result = actor::run_turn(
      {kind, worker, sequence, 2},
      {.name = cluster::mail::message_name("a", "1"), .method = "m", .body = "{}"}, draft);
  if (result.end != actor::TurnResult::End::done) return false;
  batch.absorb(std::move(draft));
  record::Command command = batch.command();
  command.operation = "turn";
  return record::validate(command).has_value();
}

bool feed_mail(const std::string& input) {
  const auto [name, text] = split_input(input);
  const cluster::mail::Row row = cluster::mail::row_of(name, text);
  if (row.queue.starts_with(queue_prefix(cluster::mail::Lane::dead))) letter_value("order", row);
  return !row.method.empty();
}

bool feed_region_page(std::string bytes) {
  store::append_little(bytes, crc32c(bytes));
  const auto page = record::decode_page(Bytes{std::move(bytes)});
  if (!page) return false;
  ASSERT(record::decode_page(Bytes{record::encode_page(*page)}).value() == *page);
  for (const record::PageCommit& commit : page->commits)
    record::decode_author(commit.author.view());
  return true;
}

std::string region_page_without_checksum() {
  record::Page page;
  page.cluster = "c";
  page.end = 2;
  page.commits = {{1,
                   "op",
                   {},
                   {{}},
                   {{"orders", "a", {5, 1}, Bytes{std::string{"{}"}}, 0}},
                   record::encode_author({record::AuthorKind::person, "name", "token", "note"})}};
  const std::string bytes = record::encode_page(page);
  return bytes.substr(0, bytes.size() - 4);
}

// The scanner of stored records must find the values that the JSON parser finds.
void compare_scan(const json::Raw& raw, const json::Value& value) {
  if (value.is(json::Type::string)) ASSERT(raw.text() == value.text());
  if (value.is(json::Type::object))
    for (const auto& member : value.members()) compare_scan(raw[member.first], member.second);
  std::size_t count = 0;
  raw.items([&](const json::Raw& item) { compare_scan(item, value.items().at(count++)); });
  if (value.is(json::Type::array)) ASSERT(count == value.items().size());
}

bool feed_stored_json(const std::string& text) {
  const auto value = json::parse(text);
  if (value) compare_scan(json::Raw{text}, *value);
  return value.has_value();
}

}  // namespace

Parsers response_parsers() {
  const std::string object =
      "<Key>p/a</Key><Size>1</Size><VersionId>v</VersionId><LastModified>2026-01-02T03:04:05.6Z</"
      "LastModified>";
  return {
      {"list page",
       feed_list_page,
       {"Link:<../b?$skip=2>; rel=\"next\", <http://localhost/a>; rel=last\nX-Total-Count:9" +
            divider + R"({"value":[["1",5],["1",6],["2",7]],"meta":{"has_more":true,"total":9}})",
        "Content-Range:items 0-1/9" + divider +
            R"({"@odata.count":9,"value":[{"no":1,"at":"/Date(1790000000000)/","a":[],
"a@odata.nextLink":"x","b":{"results":[],"__next":"y"}}],"@odata.nextLink":"b?$skiptoken=1"})"}},
      {"error response",
       feed_error_response,
       {"Retry-After:120" + divider +
            R"({"error":{"message":{"value":"no"}},"errcode":1,"code":2})",
        "Retry-After:Sat, 02 Jan 2027 03:04:05 GMT" + divider + "<html><title>Busy</title></html>",
        "Retry-After:1" + divider + "<Error><Code>SlowDown</Code><Message>m</Message></Error>"}},
      {"webhook",
       feed_webhook,
       {"Content-Type:application/json; charset=\"gbk\"\nX-Signature:t=1790000000,v1=00ff" +
            divider + "{\"no\":\"\xC2\xDD\"}",
        "Content-Type:application/x-www-form-urlencoded" + divider + "no=1&a%5B0%5D=b+c",
        "Content-Type:application/cloudevents+json" + divider +
            R"({"specversion":"1.0","id":"1","source":"s","type":"order","no":1,"data":{"no":1}})"}},
      {"gzip",
       [](const std::string& bytes) { return http::unpack(bytes, 4'096).has_value(); },
       {http::gzip("one, one, one and two")}},
      {"S3 listing",
       feed_s3_listing,
       {"<ListBucketResult><MaxKeys>2</MaxKeys><Contents>" + object +
            "</Contents>\n<CommonPrefixes><Prefix>p/b/</Prefix></"
            "CommonPrefixes>\n<NextContinuationToken>t</NextContinuationToken>\n</"
            "ListBucketResult>",
        "<ListVersionsResult><IsTruncated>true</IsTruncated>\n<Version>" + object +
            "</Version>\n<DeleteMarker>" + object +
            "</DeleteMarker>\n<NextKeyMarker>k</NextKeyMarker></ListVersionsResult>"}},
      {"SFTP listing",
       feed_sftp_listing,
       {"-rw-r--r-- 1 a b 1234 Nov 28 07:12 a.csv\n11-28-26  07:12AM  12 c d\n" + divider +
        "a.csv\nc d\n"}},
      {"ID token",
       feed_id_token,
       {R"({"alg":"RS256"})" + divider +
        R"({"iss":"i","aud":["c"],"azp":"c","exp":1790000100,"nbf":1,"iat":1,"nonce":"n",
"sub":"s","name":"N","email":"e","realm":{"roles":["/staff",{"code":"x"}]}})"}},
      {"Tryton row", feed_tryton_row, {R"({"id":1,"lines":[2],"quantity":1.25,"unit.":{"digits":2},
"a":{"__class__":"Decimal","decimal":"1.5"},"b":{"__class__":"date","year":2026,"month":1,"day":2},
"c":{"__class__":"datetime","year":2026,"month":1,"day":2,"hour":3,"minute":4,"second":5,
"microsecond":6},"d":{"__class__":"timedelta","seconds":1.5}})"}}};
}

Parsers message_parsers() {
  const std::string end = divider + R"({"end":"done","reply":"1","state":"{}"})";
  const doctor::AlertStatus status{
      "h", "e", true, {{"mail", {"p", 1, true}}}, 5, {}, 3, {{"adapter a", 1}}, {"r", 1, "s"}};
  cluster::NodeReport report;
  report.view.members.emplace_back();
  report.checks.emplace_back();
  report.branches.emplace_back();
  report.samples = {{"a", 1.5}};
  report.supervisors = {{"a", "b"}};
  return {{"worker",
           feed_turn,
           {R"({"read":"list","collection":"order","prefix":"b","after":"a","limit":5,"effects":[
{"do":"put","collection":"order","key":"c","value":"{}"},
{"do":"patch","collection":"order","key":"b","value":"{\"a\":1}"},
{"do":"remove","collection":"order","key":"c"}]})" +
                end,
            R"({"read":"balance","collection":"stock","at":{"at":"A"},"effects":[
{"do":"post","collection":"stock",
"value":"{\"quantity\":\"5\",\"from\":{\"at\":\"A\"},\"to\":{\"at\":\"B\"}}"},
{"do":"count","name":"n","by":1}]})" +
                end,
            R"({"read":"get","collection":"order","key":"b","effects":[
{"do":"send","kind":"order","key":"b","method":"m","value":"{}"},
{"do":"set_timer","name":"m/1","due":1790000000000,"value":"{}"},
{"do":"cancel_timer","name":"m/2"}]})" +
                end}},
          {"mail",
           feed_mail,
           {cluster::mail::message_name("a", "1") + divider +
            to_text(cluster::mail::Row{"", "d/5", "m", "{}", "s", 5})}},
          {"region page", feed_region_page, {region_page_without_checksum()}},
          {"node report",
           [](const std::string& text) { return cluster::decode_node_report(text).has_value(); },
           {cluster::encode(report)}},
          {"alert status",
           [](const std::string& text) { return doctor::decode_alert_status(text).has_value(); },
           {doctor::encode(status)}},
          {"metrics",
           [](const std::string& text) { return !doctor::parse_metrics(text).empty(); },
           {"# TYPE a gauge\nmainstay_a{b=\"c d\"} 1.5\n"}},
          {"stored JSON", feed_stored_json, {R"( {"a\n":["]\"\\",{"b":null},-1e3], "c" : {}} )"}}};
}

}  // namespace mainstay::fuzz
