// The C++ library for writing durable actors. See docs/actors.md. Link with mainstay::actor.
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
// A handler may run more than once for a message, but its effects (writes, messages and timers) are
// committed only once. A handler must therefore make all changes through its Turn. All handlers run
// on the thread that calls serve().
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
  Json(WallTime value);  // Stores the time as an RFC 3339 string.
  Json(double value);
  template <std::integral Integer>
  Json(Integer value)
      : json::Value{std::same_as<Integer, bool> ? boolean(value != 0) : number(+value)} {}
  Json(std::initializer_list<std::pair<std::string, Json>> fields);
  // Throws std::runtime_error unless the text is JSON.
  static Json parse(std::string_view source);

  // These return a field of an object, or `otherwise` if the field is missing or null. They end the
  // turn with the error invalid_argument if the field has the wrong type, or if it is missing and
  // there is no default.
  using json::Value::text;
  std::string text(std::string_view field, std::optional<std::string> otherwise = {}) const;
  std::int64_t integer(std::string_view field, std::optional<std::int64_t> otherwise = {}) const;
  Decimal decimal(std::string_view field, std::optional<Decimal> otherwise = {}) const;
  bool flag(std::string_view field, std::optional<bool> otherwise = {}) const;
  WallTime time(std::string_view field, std::optional<WallTime> otherwise = {}) const;
  // Returns a copy of the field, or null if the field is missing.
  Json at(std::string_view field) const;
  // Sets a field. If this value is null, it first becomes an empty object.
  void set(std::string field, Json value);

  bool is_null() const { return is(json::Type::null); }
  std::string dump() const { return json::to_text(*this); }
};

// A position in a ledger, as a map from dimension names to values. A ledger entry needs a value for
// every dimension.
using Position = std::map<std::string, std::string>;

// A Turn is the handling of one message by one actor. The actor's state and all effects of the turn
// are committed atomically after the handler returns. The object is valid only while the handler
// runs.
class Turn {
 public:
  // Internal. It sends a request to the node and returns the response.
  using Ask = std::function<json::Value(const json::Value&)>;
  struct Balance {
    Position at;
    Decimal quantity;
  };
  // A page of records, by key. If `more` is set, pass the last key as `after` to get the next page.
  struct Page : std::map<std::string, Json> {
    using map::operator=;
    bool more = false;
  };

  // The key that identifies this actor within its kind.
  const std::string key;
  const std::string id;  // The idempotency key, the message's ID or the timer's name.
  // The origin of the message. It is KIND/KEY for an actor, COLLECTION/KEY for a followed record,
  // and "" otherwise.
  const std::string sender;
  const WallTime now;      // The cluster time.
  const WallTime sent_at;  // When the message was sent, the record changed or the timer was due.
  // True if the message is about a record that already existed when this kind of actor began to
  // follow (subscribe to) the record's collection.
  const bool initial;
  const Json& settings;  // The table [settings.values] of the kind's definition file.
  // The caller's identity, with the fields `kind`, `name` and optionally `note`. It is null if the
  // caller is unknown.
  const Json caller;
  const Json body;
  // The actor's state. It starts as an empty object. Setting it to null deletes the actor's record.
  Json state;

  void reply(const Json& value) { reply_ = value.dump(); }
  // Rejects the message and ends the turn by throwing. All effects are discarded, even if the
  // handler catches the exception. A client that called the actor, or an actor that passed
  // `reply_to` to send(), gets the error conflict. Any other message becomes a dead letter, which
  // is stored for an operator.
  [[noreturn]] void refuse(std::string reason) const;
  // Ends the turn by throwing, and discards all effects. A caller gets the error not_ready. A
  // stored message stays queued and is retried.
  [[noreturn]] void retry_later(std::string reason) const;

  // Reads see the turn's earlier writes. If a result changes before the commit, the turn runs
  // again.
  // Returns null if the record is missing.
  Json get(const std::string& collection, const std::string& record);
  Page list(const std::string& collection, const std::string& prefix = {},
            const std::string& after = {}, std::size_t limit = 100);
  // Returns all records that have this value in the index.
  std::map<std::string, Json> find(const std::string& collection, const std::string& index,
                                   const Json& value);
  // Returns the nonzero balances that match `at`, sorted by the ledger's dimensions.
  std::vector<Balance> balances(const std::string& ledger, const Position& at);
  // Returns the sum of the balances that match `at`. An omitted dimension matches every value.
  Decimal balance(const std::string& ledger, const Position& at);

  void put(const std::string& collection, const std::string& record, const Json& value);
  // Applies a JSON merge patch to an existing record.
  void patch(const std::string& collection, const std::string& record, const Json& changes);
  void remove(const std::string& collection, const std::string& record);
  // Posts a ledger entry that moves `quantity` from one position to another.
  void post(const std::string& ledger, const Decimal& quantity, const Position& from,
            const Position& to, const Json& data = {});
  // Sends a message to the actor with the key `receiver`. If `reply_to` is given, this actor's
  // method of that name later receives {"reply": ...}. If the receiver rejects the message, the
  // method receives {"error": {"code": ..., "message": ...}} instead.
  void send(const std::string& kind, const std::string& receiver, const std::string& method,
            const Json& message = {}, const std::string& reply_to = {});
  // Schedules a call to one of this actor's methods. `name` has the form METHOD or METHOD/SUFFIX.
  // The timer replaces the actor's timer of the same name.
  void set_timer(const std::string& name, WallTime due, const Json& message = {});
  void set_timer(const std::string& name, Millis delay, const Json& message = {});
  void cancel_timer(const std::string& name);
  // Adds to the metric mainstay_service_actor_custom_NAME_total when the turn commits.
  void count(const std::string& name, std::uint64_t more = 1);
  // Writes to the node's log immediately, even if the turn does not commit.
  void log(std::string_view text) const;

 private:
  friend class Kind;
  Turn(const json::Value& request, const Json& own_settings, const Ask& ask, Json& early_end);
  [[noreturn]] void end_early(const char* how, const std::string& reason) const;
  Json read(Json request);
  void add(Json effect) { effects_.push_back(std::move(effect)); }

  const Ask& ask_;
  // Records a call to refuse() or retry_later(). It outlives the turn and any exception.
  Json& early_end_;
  json::Array effects_;  // The effects that have not been sent to the node yet.
  std::string reply_;
};

// A kind of actor, with one handler for each method name.
class Kind {
 public:
  using Handler = std::function<void(Turn&)>;

  explicit Kind(std::string name) : name_{std::move(name)} {}
  void on(std::string method, Handler handler) {
    handlers_[std::move(method)] = std::move(handler);
  }

  const std::string& name() const { return name_; }
  const std::map<std::string, Handler>& handlers() const { return handlers_; }
  // Internal. Runs a turn and returns the protocol message that reports its result to the node.
  json::Value run(const json::Value& request, const Json& settings, const Turn::Ask& ask) const;

 private:
  std::string name_;
  std::map<std::string, Handler> handlers_;
};

// Runs turns for the node that has started this program. Returns the exit code for main().
int serve(const std::vector<Kind>& kinds);

}  // namespace mainstay::actor
