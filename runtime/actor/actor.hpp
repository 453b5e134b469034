// Durable actors in C++. docs/actors.md is the guide. Link with mainstay::actor.
//
//   int main() {
//     mainstay::actor::Kind counter{"counter"};
//     counter.on("add", [](mainstay::actor::Turn& turn) {
//       turn.state.set("total", turn.state.integer("total", 0) + turn.body.integer("amount"));
//       turn.reply(turn.state);
//     });
//     return mainstay::actor::serve({counter});
//   }
//
// A handler may run more than once, but its effects commit once. It must therefore change nothing
// except through its Turn. All handlers run on the thread that calls serve().
#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/decimal.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::actor {

// A JSON value with exact numbers. Json{{"item", "bolt"}, {"quantity", 4}} is an object, and Json{}
// is null.
class Json : public json::Value {
 public:
  Json() = default;
  Json(json::Value value) : json::Value{std::move(value)} {}
  Json(std::nullptr_t) {}
  Json(std::string value) : json::Value{string(std::move(value))} {}
  Json(const char* value) : json::Value{string(value)} {}
  Json(const Decimal& value) : json::Value{number(value.to_string())} {}
  Json(WallTime value);  // As RFC 3339.
  Json(double value);
  template <std::integral Integer>
  Json(Integer value)
      : json::Value{std::same_as<Integer, bool> ? boolean(value != 0) : number(+value)} {}
  Json(std::initializer_list<std::pair<std::string, Json>> fields);
  // Throws std::runtime_error unless the text is JSON.
  static Json parse(std::string_view source);

  // These return a field of an object, or the default if the field is missing or null. If they can
  // do neither, they end the turn with the error invalid_argument.
  using json::Value::text;
  std::string text(std::string_view field, std::optional<std::string> otherwise = {}) const;
  std::int64_t integer(std::string_view field, std::optional<std::int64_t> otherwise = {}) const;
  Decimal decimal(std::string_view field, std::optional<Decimal> otherwise = {}) const;
  bool flag(std::string_view field, std::optional<bool> otherwise = {}) const;
  WallTime time(std::string_view field, std::optional<WallTime> otherwise = {}) const;
  // A copy of the field, or null.
  Json at(std::string_view field) const;
  // Null first becomes an empty object.
  void set(std::string field, Json value);

  bool is_null() const { return is(json::Type::null); }
  std::string dump() const { return json::to_text(*this); }
};

// The values of a ledger's dimensions. An entry needs all of them.
using Position = std::map<std::string, std::string>;

// One message to one actor. Its state and all its effects commit together after the handler
// returns.
class Turn {
 public:
  // Internal. It sends a request to the node and returns the response.
  using Ask = std::function<json::Value(const json::Value&)>;
  struct Balance {
    Position at;
    Decimal quantity;
  };
  // Records by their keys. If `more` is set, pass the last key as `after` to get the next page.
  struct Page : std::map<std::string, Json> {
    using map::operator=;
    bool more = false;
  };

  const std::string key;
  const std::string id;      // The idempotency key, the message's ID or the timer's name.
  const std::string sender;  // KIND/KEY of an actor, COLLECTION/KEY of a followed record, or "".
  const WallTime now;        // The cluster time.
  const WallTime sent_at;    // When the message was sent, the record changed or the timer was due.
  const bool initial;        // The followed record existed before the following began.
  const Json& settings;      // The table [settings.values] of the definition.
  const Json caller;         // It has `kind`, `name` and perhaps `note`. Null means unknown.
  const Json body;
  Json state;  // A new actor has an empty object. Null deletes the actor's record.

  void reply(const Json& value) { reply_ = value.dump(); }
  // Discards all effects, even if the handler catches the exception. A caller, or a sender with
  // `reply_to`, gets the error conflict. Other mail becomes a dead letter.
  [[noreturn]] void refuse(std::string reason) const;
  // Discards all effects. A caller gets the error not_ready, and stored mail waits and is retried.
  [[noreturn]] void retry_later(std::string reason) const;

  // Reads see the turn's earlier writes. If a result changes before the commit, the turn runs
  // again.
  Json get(const std::string& collection, const std::string& record);  // Null if it is missing.
  Page list(const std::string& collection, const std::string& prefix = {},
            const std::string& after = {}, std::size_t limit = 100);
  // All records that have this value in the index.
  std::map<std::string, Json> find(const std::string& collection, const std::string& index,
                                   const Json& value);
  // The balances that match `at` and are not zero, sorted by the ledger's dimensions.
  std::vector<Balance> balances(const std::string& ledger, const Position& at);
  // The sum over the dimensions that `at` leaves out.
  Decimal balance(const std::string& ledger, const Position& at);

  void put(const std::string& collection, const std::string& record, const Json& value);
  // Applies a JSON merge patch to an existing record.
  void patch(const std::string& collection, const std::string& record, const Json& changes);
  void remove(const std::string& collection, const std::string& record);
  void post(const std::string& ledger, const Decimal& quantity, const Position& from,
            const Position& to, const Json& data = {});
  // This actor's method `reply_to` later gets {"reply": ...}, or {"error": {"code": ...,
  // "message": ...}} after a refusal.
  void send(const std::string& kind, const std::string& receiver, const std::string& method,
            const Json& message = {}, const std::string& reply_to = {});
  // The name is METHOD or METHOD/SUFFIX. A timer replaces the actor's timer of the same name.
  void set_timer(const std::string& name, WallTime due, const Json& message = {});
  void set_timer(const std::string& name, Millis delay, const Json& message = {});
  void cancel_timer(const std::string& name);
  // Adds to the metric mainstay_service_actor_custom_NAME_total when the turn commits.
  void count(const std::string& name, std::uint64_t more = 1);
  // Writes to the node's log at once.
  void log(std::string_view text) const;

 private:
  friend class Kind;
  Turn(const json::Value& request, const Json& own_settings, const Ask& ask, Json& early_end);
  [[noreturn]] void end_early(const char* how, const std::string& reason) const;
  Json read(Json request);
  void add(Json effect) { effects_.push_back(std::move(effect)); }

  const Ask& ask_;
  Json& early_end_;      // It outlives the turn and any exception.
  json::Array effects_;  // Those that the node has not got yet.
  std::string reply_;
};

class Kind {
 public:
  using Handler = std::function<void(Turn&)>;

  explicit Kind(std::string name) : name_{std::move(name)} {}
  void on(std::string method, Handler handler) {
    handlers_[std::move(method)] = std::move(handler);
  }

  const std::string& name() const { return name_; }
  const std::map<std::string, Handler>& handlers() const { return handlers_; }
  // Internal. It runs a turn and returns the message that ends it.
  json::Value run(const json::Value& request, const Json& settings, const Turn::Ask& ask) const;

 private:
  std::string name_;
  std::map<std::string, Handler> handlers_;
};

// Runs turns for the node that has started this program. Returns the exit code for main().
int serve(const std::vector<Kind>& kinds);

}  // namespace mainstay::actor
