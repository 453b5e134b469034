// Runs durable actors in a unit test, with the node's own logic but without a cluster or processes.
// It works with any test framework. Link with mainstay::actor_sandbox, and use it from one thread.
//
//   Sandbox sandbox;
//   sandbox.start(counter);
//   assert(sandbox.call("counter", "A", "add", {{"amount", 2}}).integer("total") == 2);
#pragma once

#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "runtime/actor/actor.hpp"
#include "runtime/base/result.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::actor {

class Sandbox {
 public:
  // The functions below throw this exception in cases where a client would get an error.
  struct Refused : std::runtime_error {
    explicit Refused(const Error& error) : std::runtime_error{error.message}, code{error.code} {}
    Errc code;
  };

  // The clock starts at 2030-01-01T00:00:00Z.
  Sandbox();
  ~Sandbox();
  Sandbox(const Sandbox&) = delete;
  Sandbox& operator=(const Sandbox&) = delete;

  // Starts a kind of actor. `settings` is the table [settings] of its definition file, with fields
  // such as `follow` and `values`. Starting a kind again replaces its code and keeps its data.
  void start(const Kind& kind, Json settings = {});
  // call() returns the actor's reply, and send() sends an asynchronous message. Both also deliver
  // all further messages that the actors send as a result. `id` is the idempotency key.
  Json call(const std::string& kind, const std::string& key, const std::string& method,
            const Json& body = {}, const std::string& id = {});
  void send(const std::string& kind, const std::string& key, const std::string& method,
            const Json& body = {}, const std::string& id = {});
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
  void remove(const std::string& collection, const std::string& key);
  void post(const std::string& ledger, const std::string& id, const Json& entry);

  // Returns the record's value, or null if it is missing. To read an actor's state, pass its kind
  // as `collection` and its key as `key`.
  Json get(const std::string& collection, const std::string& key) const;
  Decimal balance(const std::string& ledger, const Position& at) const;
  const record::StateReader& view() const;
  // Returns the dead letters as the HTTP API does, with the fields key, method, body and error.
  std::vector<Json> dead_letters(const std::string& kind) const;
  void retry_dead_letters(const std::string& kind);
  // Returns the reason why a kind of actor is stuck, or "" if none is.
  std::string problem() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace mainstay::actor
