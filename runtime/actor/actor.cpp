// This code runs in the user's program. The program exchanges JSON with the node, one value per
// line:
//
//   1. The node sends the kind and its settings, and the program replies with its methods.
//   2. The node sends one turn, or a group of turns.
//   3. During a single turn, the program may send a "read" request and wait for the response.
//   4. The program sends each turn's result, whose field "end" says how the turn ended.
//
// Writes, messages and timers (the effects) are collected, and are sent with the next read or with
// the result.
#include "runtime/actor/actor.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <new>

#include "runtime/actor/failure_line.hpp"
#include "runtime/actor/json_parts.hpp"
#include "runtime/base/exceptions.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::actor {

namespace {

// The node starts this program with the connection open on this file descriptor.
constexpr int node_descriptor = 3;
// A node rejects a higher limit.
constexpr std::size_t listed_records_max = 200;

// Leaves the handler after refuse() or retry_later().
struct TurnEnded : std::runtime_error {
  using std::runtime_error::runtime_error;
};

Json object_of(const Position& position) {
  Json object = Json::object();
  for (const auto& [name, value] : position) object.set(name, value);
  return object;
}

std::map<std::string, Json> records_in(const Json& response) {
  std::map<std::string, Json> records;
  for (const auto& [name, value] : response.find("value")->members())
    records[name] = Json::parse(value.text());
  return records;
}

// The connection to the node. The program exits when the connection closes.
class Connection {
 public:
  Connection() {
    // The default buffers would split a group of turns into several system calls.
    static std::array<char, 65'536> input, output;
    if (!is_open()) return;
    std::setvbuf(in_, input.data(), _IOFBF, input.size());
    std::setvbuf(out_, output.data(), _IOFBF, output.size());
  }
  ~Connection() { std::free(line_); }
  bool is_open() const { return in_ != nullptr && out_ != nullptr; }

  void send(std::string_view line) {
    std::fwrite(line.data(), 1, line.size(), out_);
    if (std::fputc('\n', out_) == EOF || std::fflush(out_) != 0) std::exit(EXIT_SUCCESS);
  }
  void send_value(const json::Value& value) { send(well_formed(json::to_text(value))); }

  // Returns the next message that begins with `prefix`.
  Json receive(std::string_view prefix = {}) {
    for (;;) {
      const auto size = ::getline(&line_, &capacity_, in_);
      if (size <= 0) std::exit(EXIT_SUCCESS);
      const std::string_view line{line_, static_cast<std::size_t>(size)};
      if (line.starts_with(prefix)) return Json::parse(line);
    }
  }

 private:
  std::FILE* const in_ = ::fdopen(node_descriptor, "r");
  std::FILE* const out_ = ::fdopen(node_descriptor, "w");
  char* line_ = nullptr;
  std::size_t capacity_ = 0;
};

// Returns the message that names the kind to serve. The tool `mainstay` first needs the program's
// kinds. A debugger may have run the program before, so both sides skip what that run has left.
Json receive_start(Connection& node, const std::vector<Kind>& kinds) {
  if (std::getenv("MAINSTAY_ACTOR_TOOL") == nullptr) return node.receive();
  json::Array names;
  for (const Kind& kind : kinds) names.push_back(Json::string(kind.name()));
  node.send("");
  node.send_value(Json{{"kinds", Json::array(std::move(names))}});
  return node.receive(R"({"tool":)");
}

// Runs a group of turns and returns one result line for each. The lines are sent together, so the
// node wakes up only once. A turn in a group cannot read records. If it tries, it ends with
// "needs_read", and the node runs it again on its own. The group ends early with "out_of_time" once
// its time has passed.
std::string run_group(const Kind& kind, const Json& group, const Json& settings) {
  const auto until = std::chrono::steady_clock::now() + Millis{group.integer("within")};
  bool needs_read = false;
  const Turn::Ask decline = [&needs_read](const json::Value&) -> json::Value {
    needs_read = true;
    return Json{{"error", "the turn will run again alone"}};
  };
  std::string lines;
  for (const json::Value& request : items_at(group, "turns")) {
    if (!lines.empty()) lines += '\n';
    const auto began = std::chrono::steady_clock::now();
    if (began >= until) return lines + R"({"end":"out_of_time"})";
    json::Value last = kind.run(request, settings, decline);
    last.set("micros", Json((std::chrono::steady_clock::now() - began) / Micros{1}));
    lines += std::exchange(needs_read, false) ? R"({"end":"needs_read"})"
                                              : well_formed(json::to_text(last));
  }
  return lines;
}

}  // namespace

const char* SourceLine::file_name() const {
  const char* slash = std::strrchr(file, '/');
  return slash == nullptr ? file : slash + 1;
}

std::string SourceLine::text() const {
  return std::string{file_name()} + ":" + std::to_string(number);
}

struct Turn::Shared {
  const std::string& kind;
  const Ask& ask;
  Json caller = {}, body = {}, state = {};
  bool has_stored_state = false;
  // The text of `state` that need not be sent to the node, because it is the stored one.
  std::string unchanged = {};
  json::Array effects = {};  // The effects that have not been sent to the node yet.
  std::string reply = {};
  // Records a call to refuse() or retry_later(). It outlives any exception.
  Json early_end = {};

  // Returns the protocol message for a handler that has returned.
  Json done() {
    Json last{{"end", "done"}};
    if (std::string after = state.dump(); after != unchanged) last.set("state", std::move(after));
    if (!reply.empty()) last.set("reply", std::move(reply));
    if (!effects.empty()) last.set("effects", Json::array(std::move(effects)));
    return last;
  }
};

Turn::Turn(const json::Value& request, const Json& own_settings, Shared& shared)
    : key{text_of(request, "key")},
      id{text_of(request, "id")},
      sender{text_of(request, "sender")},
      now{Millis{number_at(request, "now")}},
      sent_at{Millis{number_at(request, "sent")}},
      initial{flag_at(request, "initial")},
      settings(own_settings),
      caller(shared.caller),
      body(shared.body),
      state(shared.state),
      shared_{shared} {
  if (const json::Value* given = request.find("caller")) shared.caller = *given;
  shared.body = Json::parse(text_of(request, "body"));
  state = Json::parse(text_of(request, "state"));
  shared.has_stored_state = !state.is_null();
  if (state.is_null()) state = Json::parse("{}");
  shared.unchanged = state.dump();
}

bool Turn::has_stored_state() const {
  return shared_.has_stored_state;
}

void Turn::store(json::Value new_state) {
  state = std::move(new_state);
  // For a typed state, an empty object differs from a missing record.
  if (!shared_.has_stored_state) shared_.unchanged = "null";
}

void Turn::check_own(std::string_view kind, std::string_view method) const {
  if (kind == shared_.kind) return;
  throw std::logic_error{"a timer or an answer cannot use the method '" + std::string{method} +
                         "', which belongs to the kind '" + std::string{kind} + "'"};
}

void Turn::reply(const Json& value) const {
  shared_.reply = value.dump();
}

void Turn::end_early(const char* how, const std::string& reason) const {
  // The first early end is recorded, so that it still applies if the handler catches the exception.
  if (shared_.early_end.is_null()) shared_.early_end = {{"end", how}, {"reason", reason}};
  throw TurnEnded{reason};
}

void Turn::refuse(std::string reason) const {
  end_early("refused", reason);
}

void Turn::retry_later(std::string reason) const {
  end_early("later", reason);
}

Json Turn::read(Json request, SourceLine line) const {
  // The pending effects are sent along, so that the read sees the turn's earlier writes.
  request.set("effects", Json::array(std::exchange(shared_.effects, {})));
  request.set("line", line.text());
  json::Value response = shared_.ask(request);
  if (response.find("value") != nullptr) return response;
  // The node has already decided how the turn ends.
  end_early("failed", text_of(response, "error"));
}

void Turn::add(Json effect, SourceLine line) const {
  effect.set("line", line.text());
  shared_.effects.push_back(std::move(effect));
}

Json Turn::get(const std::string& collection, const std::string& record, SourceLine line) const {
  return Json::parse(
      read({{"read", "get"}, {"collection", collection}, {"key", record}}, line).text("value"));
}

Turn::Page Turn::list(const std::string& collection, const std::string& prefix,
                      const std::string& after, std::optional<std::size_t> limit,
                      SourceLine line) const {
  const std::size_t wanted = limit.value_or(listed_records_max);
  const Json found = read({{"read", "list"},
                           {"collection", collection},
                           {"prefix", prefix},
                           {"after", after},
                           {"limit", wanted}},
                          line);
  Page page{records_in(found)};
  page.more = found.flag("more", false);
  if (page.more && !limit)
    end_early("failed", "more than 200 records of '" + collection +
                            "' match. To read a page, give list a limit (at " + line.text() + ")");
  return page;
}

std::map<std::string, Json> Turn::find(const std::string& collection, const std::string& index,
                                       const Json& value, SourceLine line) const {
  return records_in(read(
      {{"read", "find"}, {"collection", collection}, {"index", index}, {"value", value.dump()}},
      line));
}

std::vector<Turn::Balance> Turn::balances(const std::string& ledger, const Position& at,
                                          SourceLine line) const {
  const Json found =
      read({{"read", "balances"}, {"collection", ledger}, {"at", object_of(at)}}, line);
  std::vector<Balance> rows;
  for (const json::Value& row : items_at(found, "value")) {
    Balance& added = rows.emplace_back();
    added.quantity = Decimal::parse(text_of(row, "quantity")).value();
    for (const auto& [name, value] : row.find("at")->members()) added.at[name] = value.text();
  }
  return rows;
}

Decimal Turn::balance(const std::string& ledger, const Position& at, SourceLine line) const {
  const Json found =
      read({{"read", "balance"}, {"collection", ledger}, {"at", object_of(at)}}, line);
  return found.decimal("value");
}

void Turn::put(const std::string& collection, const std::string& record, const Json& value,
               SourceLine line) const {
  add({{"do", "put"}, {"collection", collection}, {"key", record}, {"value", value.dump()}}, line);
}

void Turn::patch(const std::string& collection, const std::string& record, const Json& changes,
                 SourceLine line) const {
  add({{"do", "patch"}, {"collection", collection}, {"key", record}, {"value", changes.dump()}},
      line);
}

void Turn::remove(const std::string& collection, const std::string& record, SourceLine line) const {
  add({{"do", "remove"}, {"collection", collection}, {"key", record}}, line);
}

void Turn::post(const std::string& ledger, const Decimal& quantity, const Position& from,
                const Position& to, const Json& data, SourceLine line) const {
  Json entry{{"quantity", quantity}, {"from", object_of(from)}, {"to", object_of(to)}};
  if (!data.is_null()) entry.set("data", data);
  add({{"do", "post"}, {"collection", ledger}, {"value", entry.dump()}}, line);
}

void Turn::send(const std::string& kind, const std::string& receiver, const std::string& method,
                const Json& message, const std::string& reply_to, SourceLine line) const {
  Json effect{{"do", reply_to.empty() ? "send" : "request"},
              {"kind", kind},
              {"key", receiver},
              {"method", method},
              {"value", message.dump()}};
  if (!reply_to.empty()) effect.set("reply_to", reply_to);
  add(std::move(effect), line);
}

void Turn::set_timer(const std::string& name, WallTime due, const Json& message,
                     SourceLine line) const {
  set_timer(name, std::chrono::ceil<Millis>(due - now), message, line);
}

void Turn::set_timer(const std::string& name, Millis delay, const Json& message,
                     SourceLine line) const {
  const Millis due = std::chrono::floor<Millis>(now.time_since_epoch()) + delay;
  add({{"do", "set_timer"}, {"name", name}, {"due", due.count()}, {"value", message.dump()}}, line);
}

void Turn::cancel_timer(const std::string& name, SourceLine line) const {
  add({{"do", "cancel_timer"}, {"name", name}}, line);
}

void Turn::count(const std::string& name, std::uint64_t more, SourceLine line) const {
  add({{"do", "count"}, {"name", name}, {"by", more}}, line);
}

void Turn::log(std::string_view text) const {
  std::fprintf(stderr, "%s: %.*s\n", key.c_str(), static_cast<int>(text.size()), text.data());
}

json::Value Kind::run(const json::Value& request, const Json& settings,
                      const Turn::Ask& ask) const {
  const std::string method = text_of(request, "method");
  const KeptValues kept;
  HandlerWatch watch{__builtin_frame_address(0), lines_.at(method)};
  Turn::Shared shared{name_, ask};
  bool is_out_of_memory = false;
  const auto handle = [&]() -> Json {
    try {
      Turn turn{request, settings, shared};
      shared.body.origin_ = Json::Origin::body;
      handlers_.at(method)(turn);
      return shared.done();
    } catch (const FieldError& error) {
      if (!error.value().comes_from(shared.body, Json::parse(text_of(request, "state")))) throw;
      return {{"end", "invalid"}, {"reason", error.what()}};
    } catch (const std::bad_alloc&) {
      is_out_of_memory = true;
      return {};
    }
  };
  json::Value last = catching(handle, [&](const std::string& what) -> Json {
    if (!shared.early_end.is_null()) return {};
    return {{"end", "failed"}, {"reason", what}, {"line", watch.line_of_exception().text()}};
  });
  // catching() would report bad_alloc as an ordinary failure. It is thrown again here, so that
  // serve() reports it and ends the program.
  if (is_out_of_memory) throw std::bad_alloc{};
  if (!shared.early_end.is_null()) last = std::move(shared.early_end);
  return last;
}

int serve(const std::vector<Kind>& kinds) {
  Connection node;
  if (!node.is_open()) {
    std::fputs(
        "A Mainstay node must start this program. Use `mainstay actor deploy` or `mainstay actor "
        "run`.\n",
        stderr);
    return 2;
  }
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  const Json start = receive_start(node, kinds);
  const Json settings = Json::parse(start.text("settings"));
  const auto kind = std::ranges::find(kinds, start.text("kind"), &Kind::name);
  json::Array methods;
  if (kind != kinds.end())
    for (const auto& [method, handler] : kind->handlers()) methods.push_back(Json::string(method));
  node.send_value(
      Json{{"protocol", 1}, {"groups", true}, {"methods", Json::array(std::move(methods))}});
  if (kind == kinds.end()) return EXIT_FAILURE;
  report_crashes();
  const Turn::Ask ask = [&node](const json::Value& request) -> json::Value {
    node.send_value(request);
    return node.receive();
  };
  try {
    for (;;) {
      const Json request = node.receive();
      if (request.find("turns") != nullptr)
        node.send(run_group(*kind, request, settings));
      else
        node.send_value(kind->run(request, settings, ask));
    }
  } catch (const std::bad_alloc&) {
    node.send(R"({"end":"out_of_memory"})");
    return EXIT_FAILURE;
  }
}

}  // namespace mainstay::actor
