// Fuzz targets for parsers that fetch their own input from a server, a child process or a file. The
// linker replaces the calls to servers and child processes with the functions at the end of this
// file, so nothing is sent and no process is started.
#include <algorithm>
#include <cstdarg>
#include <sstream>

#include <curl/curl.h>

#include "actors/adapters/http/pages.hpp"
#include "actors/adapters/tryton/json_rpc.hpp"
#include "runtime/actor/worker.hpp"
#include "runtime/api/oidc/code_flow.hpp"
#include "runtime/base/assert.hpp"
#include "runtime/base/base64.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/replication/consensus/input_ring.hpp"
#include "runtime/replication/store/byte_order.hpp"
#include "runtime/replication/store/journal.hpp"
#include "runtime/sys/crash_notes.hpp"
#include "runtime/tool/records/import_source.hpp"
#include "tests/fuzz/parsers.hpp"

namespace mainstay::fuzz {

namespace {

struct StoppedClock final : sys::Clock {
  MonotonicTime monotonic() const override { return {}; }
  WallTime wall() const override { return WallTime{std::chrono::seconds{1'790'000'000}}; }
};
const StoppedClock stopped_clock{};

// The remaining messages of the fake server or process, separated by `divider`.
std::string script;
struct {
  curl_write_callback write = nullptr;
  void* context = nullptr;
  long status = 0;
} transfer;

std::string script_of(const Samples& messages) {
  std::string all;
  for (const std::string& message : messages) all.append(message).append(divider);
  return all;
}

Result<std::string> next_scripted() {
  if (script.empty()) return fail(Errc::unavailable, "the script has ended");
  std::string message;
  std::tie(message, script) = split_input(script);
  return message;
}

// Parses the next scripted message as an HTTP response. The message has a status, optional header
// lines such as ">Name:value", and the body.
Result<http::Reply> next_response() {
  TRY_ASSIGN(const std::string message, next_scripted());
  std::istringstream in{message};
  http::Reply reply;
  if (!(in >> reply.status)) return fail(Errc::io_error, "no status");
  for (std::string line; (in >> std::ws).peek() == '>' && std::getline(in.ignore(), line);)
    reply.headers.add(line.substr(0, line.find(':')), line.substr(line.find(':') + 1));
  reply.body.assign(std::istreambuf_iterator<char>{in}, std::istreambuf_iterator<char>{});
  return reply;
}

bool has_word(const std::string& words, const char* word) {
  return words.find(word) != std::string::npos;
}

// Fuzzes the pagination of an HTTP poll. The first part of the input selects the settings, and the
// other parts are the responses.
bool feed_pages(const std::string& input) {
  using Paging = adapters::HttpPoll::Paging;
  std::string words;
  std::tie(words, script) = split_input(input);
  adapters::HttpPoll poll;
  poll.type = "order";
  poll.path = "/orders";
  poll.items = "/value";
  poll.id = "/no";
  poll.more = "/more";
  poll.total = "/total";
  if (has_word(words, "page")) poll.paging = Paging::page;
  if (has_word(words, "offset")) poll.paging = Paging::offset;
  if (has_word(words, "cursor")) poll.paging = Paging::cursor;
  if (poll.paging != Paging::link) poll.parameter = "from";
  if (has_word(words, "next")) poll.next = "/@odata.nextLink";
  if (has_word(words, "offset sized")) poll.page_size = 2;
  if (has_word(words, "since")) {
    poll.since_field = "/at";
    poll.overlap = Millis{60'000};
  }
  adapters::HttpEndpoint endpoint;
  endpoint.url = "https://erp.invalid/api";
  adapters::HttpCalls calls{endpoint, stopped_clock};
  adapters::HttpPages pages{calls};
  adapters::HttpPages::Query question;
  question.checks_shifts = has_word(words, "shifts");
  std::string at;
  do {
    const auto piece = pages.read(poll, question, at, 1);
    if (!piece) return false;
    at = piece->next;
  } while (!at.empty());
  return true;
}

Samples page_samples() {
  const std::string first = R"(200 {"value":[{"no":1},{"no":2}],"total":3,"more":true})";
  const std::string last = R"(200 {"value":[{"no":3}],"total":3,"more":false})";
  const std::string linked = R"(200 {"value":[{"no":1}],"@odata.nextLink":"/api/orders?$skip=1"})";
  const std::string second = R"(200 {"value":[{"no":2}],"total":2,"more":false})";
  const std::string none = R"(200 {"value":[]})";
  return {script_of({"next shifts", linked, second, linked}),
          script_of({"since", R"(200 >Link:<https://erp.invalid/api/orders?p=2>; rel="next"
>Date:Mon, 21 Sep 2026 10:00:00 GMT
{"value":[{"no":1,"at":"2026-09-01T10:00:00.5+08:00"}]})",
                     none}),
          script_of({"since", R"(200 {"value":[{"no":1,"at":1780000000}],"more":true})"}),
          script_of({"page shifts", first, last, first}),
          script_of({"page", R"(200 {"value":[{"no":1}]})", "404", "404"}),
          script_of({"offset", first, R"(200 {"value":[{"no":2},{"no":3}],"total":3})"}),
          script_of({"offset shifts", linked, none, linked}),
          script_of({"offset", first, "400", last}),
          script_of({"offset sized", first, last}),
          script_of({"cursor", first, none}),
          script_of({"cursor next", linked, second})};
}

// Fuzzes the responses of the OpenID Connect discovery, token and userinfo endpoints.
Parser sign_in_parser() {
  oidc::Settings settings;
  settings.issuer = "https://id.invalid";
  settings.client_id = "c";
  settings.client_secret = "s";
  settings.groups_claim = "groups";
  settings.groups["staff"].role = "reader";
  const oidc::Attempt attempt{"verifier", "https://node.invalid/"};
  const std::string discovery = R"(200 {"issuer":"https://id.invalid",
"authorization_endpoint":"https://id.invalid/a","token_endpoint":"https://id.invalid/t",
"userinfo_endpoint":"https://id.invalid/u","authorization_response_iss_parameter_supported":false,
"token_endpoint_auth_methods_supported":["client_secret_post"]})";
  script = discovery;
  const std::string url = oidc::authorization_url(settings, attempt, {}).value();
  const auto parameter = [&url](const std::string& name) {
    const std::size_t at = url.find(name) + name.size();
    return url.substr(at, url.find('&', at) - at);
  };
  const std::string claims =
      R"({"iss":"https://id.invalid","aud":"c","exp":1790000100,"iat":1,"sub":"s","nonce":")" +
      parameter("&nonce=") + "\"}";
  const std::string tokens = R"(200 {"token_type":"Bearer","access_token":"a","id_token":")" +
                             base64(R"({"alg":"RS256"})") + "." + base64(claims) + ".s\"}";
  const std::string user = R"(200 {"sub":"s","name":"N","email":"e","groups":["staff"]})";
  const oidc::Callback callback{"code", parameter("&state="), {}};
  const auto feed = [settings, attempt, callback](const std::string& input) {
    script = input;
    if (!oidc::authorization_url(settings, attempt, {})) return false;
    script = input;
    bool is_redeemed = false;
    const auto person =
        oidc::redeem_code(settings, attempt, callback, stopped_clock, {}, is_redeemed);
    return person && person->rights;
  };
  return {"OIDC sign-in",
          feed,
          {script_of({discovery, tokens, user}),
           script_of({discovery, R"(400 {"error":"invalid_client"})", tokens, user})}};
}

bool feed_tryton_rpc(const std::string& input) {
  script = input;
  adapters::tryton::RpcOptions options;
  options.acknowledge_warnings = true;
  adapters::tryton::JsonRpc rpc{options, stopped_clock};
  if (!rpc.company() || !rpc.create("sale.sale", json::Value::object())) return false;
  std::ignore = rpc.rights();
  return true;
}

Samples tryton_rpc_samples() {
  const std::string login = R"(200 {"id":1,"result":[7,"key"]})";
  const std::string user = R"(200 {"result":{"company":1,"groups":[1]},"error":null})";
  const std::string ids = R"(200 {"result":[5]})";
  return {
      script_of({login, user, ids, user, ids, R"(200 {"error":["deadlock detected","trace"]})"}),
      script_of({login, user, R"(200 {"error":["UserWarning",["w","Sure?",""]]})", ids, ids}),
      script_of({login, user, "401", login, user, ids})};
}

// Fuzzes the output of an actor's worker process. The input is the hello message, followed by the
// messages of one turn.
bool feed_worker_lines(const std::string& input) {
  script = input;
  actor::Settings settings;
  settings.follow.push_back({"orders", "", "changed", "deleted"});
  settings.turn_within = Millis{3'600'000};
  actor::Worker worker{"order", settings, scratch().string(), [](LogLevel, std::string_view) {}};
  return worker.tend({{"program"}}) &&
         worker.run({}, [](const json::Value&) { return json::Value{}; });
}

constexpr std::uint64_t journal_file_bytes = 2 * store::SealedFile::sector_bytes;

bool replays_journal() {
  const auto journal = store::Journal::open(scratch(), Incarnation{1});
  if (!journal) return false;
  const auto end = journal->read({2, 1}, [](std::string_view) { return Result<void>{}; });
  return end && end->sequence > 1;
}

bool feed_journal_sectors(const std::string& bytes) {
  save("journal.0", bytes);
  return replays_journal();
}

// Corrects the checksums of the journal's frames, marks and sectors, so that the parser goes on to
// read their other fields.
bool feed_journal_frames(std::string content) {
  const auto path = save("journal.0", std::string(journal_file_bytes, '\0'));
  auto file = store::SealedFile::open(path, {1, 0}).value();
  content.resize(file.capacity());
  for (std::size_t at = 0; at + 24 <= content.size(); at += 8) {
    if (store::get_little<std::uint64_t>(&content[at + 8]) != 2) continue;
    const std::size_t size = store::get_little<std::uint32_t>(&content[at + 4]);
    const auto covered =
        std::string_view{content}.substr(at + 4, size == UINT32_MAX ? 20 : 20 + size);
    store::put_little(&content[at], crc32c(covered));
    at += 16;
  }
  ASSERT(file.put(content).has_value());
  return replays_journal();
}

bool feed_crash_note(const std::string& content) {
  std::filesystem::create_directory(scratch() / "crashes");
  save("crashes/service.a", content);
  const sys::CrashNotes notes{scratch(), "service"};
  const sys::CrashNote& note = notes.all().at("a");
  ASSERT(!note.cause.empty());
  return note.releases != UINT64_MAX;
}

void append_varint(std::string& out, std::uint64_t number) {
  for (; number > 0x7f; number >>= 7) out += static_cast<char>(number | 0x80);
  out += static_cast<char>(number);
}

// Fuzzes the decoder of recorded Raft inputs (InputRing). The input is tried first as raw file
// content, and then as the two halves of a ring with a correct checksum.
bool feed_recording(const std::string& input) {
  std::string file = consensus::InputRing{1}.dump();
  file.resize(file.find('\n') + 1);
  std::ignore = consensus::decode_recording(file + input);
  const auto halves = split_input(input);
  for (const std::string& half : {halves.second, halves.first}) {
    append_varint(file, half.size());
    file += half;
  }
  append_varint(file, crc32c(file));
  const auto recording = consensus::decode_recording(file);
  if (!recording) return false;
  // Four bytes of input can declare a payload of 8 MiB, so all payloads must share one buffer.
  for (const consensus::Input& event : recording->inputs)
    for (const consensus::Entry& entry : event.message.entries)
      ASSERT(entry.payload.view().data() == event.message.entries[0].payload.view().data());
  return true;
}

Samples recording_samples() {
  using Kind = consensus::Input::Kind;
  std::string half;
  const auto append = [&half](const auto& value) {
    std::array<char, 1024> bytes{};
    half.append(bytes.data(), consensus::encode(value, bytes.data(), bytes.data() + bytes.size()));
  };
  consensus::Checkpoint start;
  start.terms.resize(1);
  append(start);
  consensus::Input event;
  event.number = 1;
  event.membership.members.resize(2);
  event.message.entries.resize(2);
  event.message.entries[0].payload = Bytes{std::string(limits::frame_bytes_max, 'p')};
  for (const Kind kind : {Kind::tick, Kind::tick, Kind::step, Kind::draw, Kind::propose_membership,
                          Kind::stored, Kind::snapshot_received}) {
    event.kind = kind;
    append(event);
  }
  return {half, half + divider + half};
}

// Fuzzes the import command. The first part of the input selects the options, and the second is the
// file.
bool feed_import(const std::string& input) {
  const auto [words, content] = split_input(input);
  tool::ImportOptions options;
  options.collection = "stock";
  options.file = "-";
  if (!has_word(words, "json")) options.json_columns = {"quantity"};
  options.ledger = has_word(words, "ledger");
  if (options.ledger) options.time_column = "time";
  for (const char* mark : {"point", "comma"})
    if (has_word(words, mark)) options.decimal = mark;
  std::istringstream in{content};
  auto source = tool::ImportSource::open(options, in);
  if (!source) return false;
  bool is_clean = true;
  while (const auto next = source->next()) {
    const auto& item = *next;
    if (!item) return source->notices().empty() && is_clean;
    is_clean = is_clean && item->fault.empty();
  }
  return false;
}

}  // namespace

Parsers exchange_parsers() {
  auto journal = store::Journal::create(scratch(), Incarnation{1}, journal_file_bytes).value();
  journal.begin({2, 1});
  ASSERT(journal.append("first") && journal.append(std::string(500, '-')));
  const auto written = scratch() / "journal.0";
  return {{"HTTP paging", feed_pages, page_samples()},
          sign_in_parser(),
          {"Tryton RPC", feed_tryton_rpc, tryton_rpc_samples()},
          {"worker hello",
           feed_worker_lines,
           {script_of({R"({"protocol":1,"methods":["changed","deleted"],"files":["order.py"]})",
                       R"({"read":"get"})", R"({"end":"done"})"})}},
          {"journal sectors", feed_journal_sectors, {sys::read_file(written, limits::mib).value()}},
          {"journal frames",
           feed_journal_frames,
           {store::SealedFile::open(written, {1, 0}).value().read().value()}},
          {"crash note", feed_crash_note, {"running 2 new\nSIGSEGV", "loading 0 reported\n"}},
          {"Raft recording", feed_recording, recording_samples()},
          {"import",
           feed_import,
           {divider + "key,quantity\na,1.5e+06\nb,TRUE\nc,\"1,234.50\"\nd,[1]\ne,\n",
            "comma" + divider + "key;quantity\na;1.234,5\nb;-1 234,5\n",
            "ledger point" + divider + "id,item,quantity\na,bolt,1'234.5\n",
            "json" + divider + R"({"key":"a","value":{"n":1},"revision":1,"version":2})"}}};
}

// These functions replace the real calls. CMakeLists.txt defines their symbol names.
Result<http::Reply> http_send(adapters::HttpTransport*, bool, const config::Endpoint&,
                              const http::Call&, Millis) asm(WRAP_HTTP_SEND);
Result<http::Reply> http_send(adapters::HttpTransport*, bool, const config::Endpoint&,
                              const http::Call&, Millis) {
  return next_response();
}

CURLcode transfer_set(CURL*, int option, ...) asm(WRAP_CURL_SET);
CURLcode transfer_set(CURL*, int option, ...) {
  std::va_list values;
  va_start(values, option);
  if (option == CURLOPT_WRITEFUNCTION) transfer.write = va_arg(values, curl_write_callback);
  if (option == CURLOPT_WRITEDATA) transfer.context = va_arg(values, void*);
  va_end(values);
  return CURLE_OK;
}

CURLcode transfer_perform(CURL*) asm(WRAP_CURL_PERFORM);
CURLcode transfer_perform(CURL*) {
  auto reply = next_response();
  if (!reply) return CURLE_RECV_ERROR;
  transfer.status = reply->status;
  transfer.write(reply->body.data(), 1, reply->body.size(), transfer.context);
  return CURLE_OK;
}

CURLcode transfer_get(CURL*, int info, ...) asm(WRAP_CURL_GET);
CURLcode transfer_get(CURL*, int info, ...) {
  std::va_list values;
  va_start(values, info);
  if (info == CURLINFO_RESPONSE_CODE) *va_arg(values, long*) = transfer.status;
  va_end(values);
  return CURLE_OK;
}

using Child = sys::ChildProcess;

Result<std::unique_ptr<Child>> child_start(Child::Options) asm(WRAP_CHILD_START);
Result<std::unique_ptr<Child>> child_start(Child::Options) {
  return std::make_unique<Child>();
}

Result<void> child_send(Child*, std::string, MonotonicTime) asm(WRAP_CHILD_SEND);
Result<void> child_send(Child*, std::string, MonotonicTime) {
  return {};
}

Result<std::string> child_receive(Child*, std::size_t, MonotonicTime) asm(WRAP_CHILD_RECEIVE);
Result<std::string> child_receive(Child*, std::size_t, MonotonicTime) {
  return next_scripted();
}

}  // namespace mainstay::fuzz
