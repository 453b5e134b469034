// The C++ library for writing durable actors, whose states and messages are untyped JSON. typed.hpp
// adds structs to it. See docs/actors.md. Link with mainstay::actor.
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

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/actor/json.hpp"

namespace mainstay::actor {

// A line of the program's source code, which the message of a failure names. The functions below
// take it as a default argument, so you never pass it.
struct SourceLine {
  constexpr SourceLine(const char* path, int line) : file{path}, number{line} {}
  static constexpr SourceLine here(const char* path = __builtin_FILE(),
                                   int line = __builtin_LINE()) {
    return {path, line};
  }
  const char* file_name() const;  // Omits the directory.
  std::string text() const;       // Returns FILE:LINE.

  const char* file;
  int number;
};

// A position in a ledger, as a map from dimension names to values. A ledger entry needs a value for
// every dimension.
using Position = std::map<std::string, std::string>;

// A Turn is the handling of one message by one actor. The actor's state and all effects of the turn
// are committed atomically after the handler returns. The object is valid only while the handler
// runs. It is a handle, so a copy or a constant refers to the same turn.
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
  const Json& caller;
  const Json& body;
  // The actor's state. It starts as an empty object. Setting it to null deletes the actor's record.
  Json& state;

  void reply(const Json& value) const;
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
  Json get(const std::string& collection, const std::string& record,
           SourceLine line = SourceLine::here()) const;
  // With a limit, returns one page. Without one, returns all matching records or fails the turn.
  Page list(const std::string& collection, const std::string& prefix = {},
            const std::string& after = {}, std::optional<std::size_t> limit = {},
            SourceLine line = SourceLine::here()) const;
  // Returns all records that have this value in the index.
  std::map<std::string, Json> find(const std::string& collection, const std::string& index,
                                   const Json& value, SourceLine line = SourceLine::here()) const;
  // Returns the nonzero balances that match `at`, sorted by the ledger's dimensions.
  std::vector<Balance> balances(const std::string& ledger, const Position& at,
                                SourceLine line = SourceLine::here()) const;
  // Returns the sum of the balances that match `at`. An omitted dimension matches every value.
  // The turn fails if the balances have different units.
  Decimal balance(const std::string& ledger, const Position& at,
                  SourceLine line = SourceLine::here()) const;

  void put(const std::string& collection, const std::string& record, const Json& value,
           SourceLine line = SourceLine::here()) const;
  // Applies a JSON merge patch to an existing record.
  void patch(const std::string& collection, const std::string& record, const Json& changes,
             SourceLine line = SourceLine::here()) const;
  void remove(const std::string& collection, const std::string& record,
              SourceLine line = SourceLine::here()) const;
  // Posts a ledger entry that moves `quantity` from one position to another.
  void post(const std::string& ledger, const Decimal& quantity, const Position& from,
            const Position& to, const Json& data = {}, SourceLine line = SourceLine::here()) const;
  // Sends a message to the actor with the key `receiver`. If `reply_to` is given, this actor's
  // method of that name later receives {"reply": ...}. If the receiver rejects the message, the
  // method instead receives {"error": {"code": ..., "message": ...}, "request": {"method": ...,
  // "body": ...}}.
  void send(const std::string& kind, const std::string& receiver, const std::string& method,
            const Json& message = {}, const std::string& reply_to = {},
            SourceLine line = SourceLine::here()) const;
  // Schedules a call to one of this actor's methods. `name` has the form METHOD or METHOD/SUFFIX.
  // The timer replaces the actor's timer of the same name.
  void set_timer(const std::string& name, WallTime due, const Json& message = {},
                 SourceLine line = SourceLine::here()) const;
  void set_timer(const std::string& name, Millis delay, const Json& message = {},
                 SourceLine line = SourceLine::here()) const;
  void cancel_timer(const std::string& name, SourceLine line = SourceLine::here()) const;
  // Adds to the metric mainstay_service_actor_custom_NAME_total when the turn commits.
  void count(const std::string& name, std::uint64_t more = 1,
             SourceLine line = SourceLine::here()) const;
  // Writes to the node's log immediately, even if the turn does not commit.
  void log(std::string_view text) const;

 protected:
  // These serve the typed interface.
  bool has_stored_state() const;
  void store(json::Value new_state);  // Stores even an empty object.
  // Throws unless the method belongs to this actor's kind.
  void check_own(std::string_view kind, std::string_view method) const;

 private:
  friend class Kind;
  struct Shared;  // What all copies of this object share.

  Turn(const json::Value& request, const Json& own_settings, Shared& shared);
  [[noreturn]] void end_early(const char* how, const std::string& reason) const;
  Json read(Json request, SourceLine line) const;
  void add(Json effect, SourceLine line) const;

  Shared& shared_;
};

// A kind of actor, with one handler for each method name.
class Kind {
 public:
  using Handler = std::function<void(Turn&)>;

  explicit Kind(std::string name) : name_{std::move(name)} {}
  void on(std::string method, Handler handler, SourceLine line = SourceLine::here()) {
    lines_.insert_or_assign(method, line);
    handlers_[std::move(method)] = std::move(handler);
  }

  const std::string& name() const { return name_; }
  const std::map<std::string, Handler>& handlers() const { return handlers_; }
  // Internal. Runs a turn and returns the protocol message that reports its result to the node.
  json::Value run(const json::Value& request, const Json& settings, const Turn::Ask& ask) const;

 private:
  std::string name_;
  std::map<std::string, Handler> handlers_;
  std::map<std::string, SourceLine> lines_;  // Where each handler was registered.
};

// Runs turns for the node that has started this program. Returns the exit code for main().
int serve(const std::vector<Kind>& kinds);

}  // namespace mainstay::actor
