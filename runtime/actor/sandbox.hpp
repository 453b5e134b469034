// Runs durable actors in a unit test, with the node's own logic but without a cluster or processes.
// It works with any test framework. Link with mainstay::actor_sandbox, and use it from one thread.
//
//   Sandbox sandbox;
//   sandbox.start(counter);
//   assert(sandbox.call("counter", "A", "add", {{"amount", 2}}).integer("total") == 2);
//   assert(sandbox.call(add, "A", {.amount = 3}).total == 5);  // With a Method of typed.hpp.
#pragma once

#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "runtime/actor/typed.hpp"
#include "runtime/base/result.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::actor {

class Sandbox {
 public:
  // The functions below throw this exception in cases where a client would get an error.
  struct Refused : std::runtime_error {
    explicit Refused(const Error& error, bool is_failure = false)
        : std::runtime_error{error.message}, code{error.code}, has_failed{is_failure} {}
    Errc code;
    bool has_failed;  // True if the turn has failed, and false if the message was rejected.
  };

  // The clock starts at 2030-01-01T00:00:00Z.
  Sandbox();
  ~Sandbox();
  Sandbox(const Sandbox&) = delete;
  Sandbox& operator=(const Sandbox&) = delete;

  // Starts a kind of actor. `settings` is the table [settings] of its definition file, with fields
  // such as `follow` and `values`. Starting a kind again replaces its code and keeps its data.
  void start(const Kind& kind, Json settings = {});
  // Starts a kind whose handlers are in another program, such as {"python3", "credit_actor.py"}.
  // It runs as a worker process in the current directory, and prints to the standard error. Python
  // searches PYTHONPATH for modules, and always finds mainstay_actor.
  void start_program(const std::string& kind, const std::vector<std::string>& command,
                     Json settings = {});
  // call() returns the actor's reply, and send() sends an asynchronous message. Both also deliver
  // all further messages that the actors send as a result. `id` is the idempotency key.
  Json call(const std::string& kind, const std::string& key, const std::string& method,
            const Json& body = {}, const std::string& id = {});
  void send(const std::string& kind, const std::string& key, const std::string& method,
            const Json& body = {}, const std::string& id = {});
  // The same for a Method. A reply that does not match its type throws FieldError.
  template <class Body, class Reply>
  Reply call(Method<Body, Reply> method, const std::string& key, const Payload<Body>& body,
             const std::string& id = {}) {
    const Json reply =
        call(std::string{method.kind}, key, std::string{method.name}, to_json(body), id);
    if constexpr (!std::is_void_v<Reply>) return from_json<Reply>(reply, "the reply");
  }
  template <class Reply>
  Reply call(Method<void, Reply> method, const std::string& key) {
    return call(method, key, std::monostate{});
  }
  template <class Body, class Reply>
  void send(Method<Body, Reply> method, const std::string& key, const Payload<Body>& body,
            const std::string& id = {}) {
    send(std::string{method.kind}, key, std::string{method.name}, to_json(body), id);
  }
  template <class Reply>
  void send(Method<void, Reply> method, const std::string& key) {
    send(method, key, std::monostate{});
  }
  // Sets `turn.caller` for later calls, messages and writes to followed collections. `kind` is
  // "token" or "person".
  void act_as(const std::string& name, const std::string& note = {},
              const std::string& kind = "token");
  // Advances the clock. Meanwhile timers fire, and changes and messages are delivered.
  void run(Millis time = Millis{0});
  WallTime now() const;

  // These write as a client would. Actors see the changes in the next run().
  void declare(const std::string& collection, const Json& declaration = Json::object());
  void put(const std::string& collection, const std::string& key, const Json& value);
  template <class Record>
  requires(!std::convertible_to<const Record&, Json>) void put(const std::string& collection,
                                                               const std::string& key,
                                                               const Record& value) {
    put(collection, key, to_json(value));
  }
  void remove(const std::string& collection, const std::string& key);
  void post(const std::string& ledger, const std::string& id, const Json& entry);

  // Returns the record's value, or null if it is missing. To read an actor's state, pass its kind
  // as `collection` and its key as `key`.
  Json get(const std::string& collection, const std::string& key) const;
  template <class Record>
  std::optional<Record> get(const std::string& collection, const std::string& key) const {
    return from_json<std::optional<Record>>(get(collection, key), "the record");
  }
  Decimal balance(const std::string& ledger, const Position& at) const;
  const record::StateReader& view() const;
  // Returns the dead letters as the HTTP API does, with the fields key, method, body and error.
  std::vector<Json> dead_letters(const std::string& kind) const;
  void retry_dead_letters(const std::string& kind);
  // Returns the reason why a kind of actor is stuck or retries later, or "" if none does.
  std::string problem() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace mainstay::actor
