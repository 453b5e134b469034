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
#include <charconv>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <new>

#include "runtime/base/exceptions.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::actor {

namespace {

// The node starts this program with the connection open on this file descriptor.
constexpr int node_descriptor = 3;

// Ends a turn early. `end` is the value for the result's field "end".
struct TurnEnded : std::runtime_error {
  TurnEnded(const char* how, const std::string& reason) : std::runtime_error{reason}, end{how} {}
  const char* end;
};

// Returns the converted field, or the default `value` if the field is missing or null. `convert`
// returns nullopt for a value of the wrong type.
template <class T, class Convert>
T field_of(const Json& object, std::string_view field, std::optional<T> value, const char* expected,
           const Convert& convert) {
  if (const json::Value* found = object.find(field); found && !found->is(json::Type::null))
    value = convert(*found);
  if (value) return *std::move(value);
  throw TurnEnded{"invalid", "the field '" + std::string{field} + "' must be " + expected};
}

std::optional<Decimal> decimal_in(const json::Value& value) {
  if (!value.is(json::Type::number) && !value.is(json::Type::string)) return std::nullopt;
  const auto parsed = Decimal::parse(value.text());
  return parsed ? std::optional{*parsed} : std::nullopt;
}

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
    if (std::chrono::steady_clock::now() >= until) return lines + R"({"end":"out_of_time"})";
    const json::Value last = kind.run(request, settings, decline);
    lines += std::exchange(needs_read, false) ? R"({"end":"needs_read"})"
                                              : well_formed(json::to_text(last));
  }
  return lines;
}

}  // namespace

Json::Json(WallTime value) : json::Value{string(time_text(value))} {}

Json::Json(double value) {
  if (!std::isfinite(value)) throw std::domain_error{"JSON cannot hold an infinity or NaN"};
  std::array<char, 32> digits{};
  char* end = std::to_chars(digits.data(), digits.data() + digits.size(), value).ptr;
  *this = number(std::string(digits.data(), end));
}

Json::Json(std::initializer_list<std::pair<std::string, Json>> fields) : json::Value{object()} {
  for (const auto& [name, value] : fields) set(name, value);
}

Json Json::parse(std::string_view source) {
  auto value = json::parse(source);
  if (!value) throw std::runtime_error{value.error().message};
  return *std::move(value);
}

std::string Json::text(std::string_view field, std::optional<std::string> otherwise) const {
  return field_of(*this, field, std::move(otherwise), "a string", [](const json::Value& value) {
    return value.is(json::Type::string) ? std::optional{value.text()} : std::nullopt;
  });
}

std::int64_t Json::integer(std::string_view field, std::optional<std::int64_t> otherwise) const {
  const auto convert = [](const json::Value& value) -> std::optional<std::int64_t> {
    const auto exact = decimal_in(value);
    if (!exact) return std::nullopt;
    const auto whole = exact->rescaled(0);
    // Reject a number that has a fraction or does not fit in 64 bits.
    if (!whole || whole->units() != static_cast<std::int64_t>(whole->units())) return std::nullopt;
    return static_cast<std::int64_t>(whole->units());
  };
  return field_of(*this, field, otherwise, "a whole number", convert);
}

Decimal Json::decimal(std::string_view field, std::optional<Decimal> otherwise) const {
  return field_of(*this, field, otherwise, "a number", decimal_in);
}

bool Json::flag(std::string_view field, std::optional<bool> otherwise) const {
  return field_of(*this, field, otherwise, "true or false", [](const json::Value& value) {
    return value.is(json::Type::boolean) ? std::optional{value.as_boolean()} : std::nullopt;
  });
}

WallTime Json::time(std::string_view field, std::optional<WallTime> otherwise) const {
  return field_of(*this, field, otherwise, "an RFC 3339 time", [](const json::Value& value) {
    return value.is(json::Type::string) ? time_of(value.text()) : std::nullopt;
  });
}

Json Json::at(std::string_view field) const {
  const json::Value* found = find(field);
  return found == nullptr ? json::Value{} : *found;
}

void Json::set(std::string field, Json value) {
  if (is_null()) *this = object();
  json::Value::set(std::move(field), std::move(value));
}

Turn::Turn(const json::Value& request, const Json& own_settings, const Ask& ask, Json& early_end)
    : key{text_of(request, "key")},
      id{text_of(request, "id")},
      sender{text_of(request, "sender")},
      now{Millis{number_at(request, "now")}},
      sent_at{Millis{number_at(request, "sent")}},
      initial{flag_at(request, "initial")},
      settings(own_settings),
      caller(request.find("caller") ? *request.find("caller") : json::Value{}),
      body(Json::parse(text_of(request, "body"))),
      state(Json::parse(text_of(request, "state"))),
      ask_{ask},
      early_end_(early_end) {
  if (state.is_null()) state = Json::object();
}

void Turn::end_early(const char* how, const std::string& reason) const {
  // The first early end is recorded, so that it still applies if the handler catches the exception.
  if (early_end_.is_null()) early_end_ = {{"end", how}, {"reason", reason}};
  throw TurnEnded{how, reason};
}

void Turn::refuse(std::string reason) const {
  end_early("refused", reason);
}

void Turn::retry_later(std::string reason) const {
  end_early("later", reason);
}

Json Turn::read(Json request) {
  // The pending effects are sent along, so that the read sees the turn's earlier writes.
  request.set("effects", Json::array(std::exchange(effects_, {})));
  json::Value response = ask_(request);
  if (response.find("value") != nullptr) return response;
  refuse(text_of(response, "error"));
}

Json Turn::get(const std::string& collection, const std::string& record) {
  return Json::parse(
      read({{"read", "get"}, {"collection", collection}, {"key", record}}).text("value"));
}

Turn::Page Turn::list(const std::string& collection, const std::string& prefix,
                      const std::string& after, std::size_t limit) {
  const Json found = read({{"read", "list"},
                           {"collection", collection},
                           {"prefix", prefix},
                           {"after", after},
                           {"limit", limit}});
  Page page{records_in(found)};
  // A node of release 0.7.0 does not send the field "more". A full page then implies that more
  // records may follow.
  page.more = found.flag("more", page.size() == limit);
  return page;
}

std::map<std::string, Json> Turn::find(const std::string& collection, const std::string& index,
                                       const Json& value) {
  return records_in(read(
      {{"read", "find"}, {"collection", collection}, {"index", index}, {"value", value.dump()}}));
}

std::vector<Turn::Balance> Turn::balances(const std::string& ledger, const Position& at) {
  const Json found = read({{"read", "balances"}, {"collection", ledger}, {"at", object_of(at)}});
  std::vector<Balance> rows;
  for (const json::Value& row : items_at(found, "value")) {
    Balance& added = rows.emplace_back();
    added.quantity = Decimal::parse(text_of(row, "quantity")).value();
    for (const auto& [name, value] : row.find("at")->members()) added.at[name] = value.text();
  }
  return rows;
}

Decimal Turn::balance(const std::string& ledger, const Position& at) {
  const Json found = read({{"read", "balance"}, {"collection", ledger}, {"at", object_of(at)}});
  return found.decimal("value");
}

void Turn::put(const std::string& collection, const std::string& record, const Json& value) {
  add({{"do", "put"}, {"collection", collection}, {"key", record}, {"value", value.dump()}});
}

void Turn::patch(const std::string& collection, const std::string& record, const Json& changes) {
  add({{"do", "patch"}, {"collection", collection}, {"key", record}, {"value", changes.dump()}});
}

void Turn::remove(const std::string& collection, const std::string& record) {
  add({{"do", "remove"}, {"collection", collection}, {"key", record}});
}

void Turn::post(const std::string& ledger, const Decimal& quantity, const Position& from,
                const Position& to, const Json& data) {
  Json entry{{"quantity", quantity}, {"from", object_of(from)}, {"to", object_of(to)}};
  if (!data.is_null()) entry.set("data", data);
  add({{"do", "post"}, {"collection", ledger}, {"value", entry.dump()}});
}

void Turn::send(const std::string& kind, const std::string& receiver, const std::string& method,
                const Json& message, const std::string& reply_to) {
  Json effect{{"do", reply_to.empty() ? "send" : "request"},
              {"kind", kind},
              {"key", receiver},
              {"method", method},
              {"value", message.dump()}};
  if (!reply_to.empty()) effect.set("reply_to", reply_to);
  add(std::move(effect));
}

void Turn::set_timer(const std::string& name, WallTime due, const Json& message) {
  set_timer(name, std::chrono::ceil<Millis>(due - now), message);
}

void Turn::set_timer(const std::string& name, Millis delay, const Json& message) {
  const Millis due = std::chrono::floor<Millis>(now.time_since_epoch()) + delay;
  add({{"do", "set_timer"}, {"name", name}, {"due", due.count()}, {"value", message.dump()}});
}

void Turn::cancel_timer(const std::string& name) {
  add({{"do", "cancel_timer"}, {"name", name}});
}

void Turn::count(const std::string& name, std::uint64_t more) {
  add({{"do", "count"}, {"name", name}, {"by", more}});
}

void Turn::log(std::string_view text) const {
  std::fprintf(stderr, "%s: %.*s\n", key.c_str(), static_cast<int>(text.size()), text.data());
}

json::Value Kind::run(const json::Value& request, const Json& settings,
                      const Turn::Ask& ask) const {
  bool is_out_of_memory = false;
  Json early_end;
  const auto handle = [&]() -> Json {
    try {
      Turn turn{request, settings, ask, early_end};
      const std::string before = turn.state.dump();
      handlers_.at(text_of(request, "method"))(turn);
      Json last{{"end", "done"}};
      if (std::string after = turn.state.dump(); after != before)
        last.set("state", std::move(after));
      if (!turn.reply_.empty()) last.set("reply", std::move(turn.reply_));
      if (!turn.effects_.empty()) last.set("effects", Json::array(std::move(turn.effects_)));
      return last;
    } catch (const TurnEnded& ended) {
      return {{"end", ended.end}, {"reason", ended.what()}};
    } catch (const std::bad_alloc&) {
      is_out_of_memory = true;
      return {};
    }
  };
  json::Value last = catching(handle, [](const std::string& what) {
    return Json{{"end", "failed"}, {"reason", what}};
  });
  // catching() would report bad_alloc as an ordinary failure. It is thrown again here, so that
  // serve() reports it and ends the program.
  if (is_out_of_memory) throw std::bad_alloc{};
  if (!early_end.is_null()) last = std::move(early_end);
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
