// Runs one service in a unit test, without a cluster, files or sockets. The sandbox has the real
// record store logic in memory, and a clock that only run() advances. It works with any test
// framework. Link with mainstay::actors_sandbox. Use a sandbox from one thread.
//
//   service::Sandbox sandbox;
//   sandbox.declare("orders");
//   sandbox.start<Counter>();
//   sandbox.put("orders", "A-1", R"({"customer": "Acme"})");
//   sandbox.run();
//   assert(sandbox.get("totals", "orders") == R"({"count":1})");
//
// Values are JSON texts. A function throws std::runtime_error if a text is invalid or a write is
// rejected. The service cannot use Self::store() or spawn detached actors.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/kit/service.hpp"

// MAINSTAY_SERVICES defines this function.
extern "C" void mainstay_add_services(mainstay::service::Kinds& kinds);

namespace mainstay::service {

class Sandbox {
 public:
  // A change that the service failed to process, with the reason.
  struct DeadLetter {
    Change change;
    std::string error;
  };

  // The clock starts at 2030-01-01T00:00:00Z.
  Sandbox();
  ~Sandbox();
  Sandbox(const Sandbox&) = delete;
  Sandbox& operator=(const Sandbox&) = delete;

  // Checks the settings, starts the service and calls run(). A service that is already running is
  // stopped first, so a second call tests a restart. Pass `mainstay_add_services` as `add`.
  void start(AddServices add, const std::string& kind, const std::string& settings = "{}");
  template <class Actor>
  void start(const std::string& settings = "{}") {
    start([](Kinds& kinds) { kinds.add<Actor>("test"); }, "test", settings);
  }

  // Advances the clock. Meanwhile the service handles changes, and its timers expire. Each failed
  // attempt to process a change takes 100 ms of this time.
  void run(Millis time = Millis{1'000});
  WallTime now() const;

  // These functions write as a client would. The service sees the changes in the next run().
  void declare(const std::string& collection, const std::string& declaration = "{}");
  void put(const std::string& collection, const std::string& key, const std::string& value);
  void remove(const std::string& collection, const std::string& key);
  void post(const std::string& ledger, const std::string& id, const std::string& entry);
  void commit(record::Command command);

  // Returns the record's value as compact JSON, or nullopt if the record does not exist.
  std::optional<std::string> get(const std::string& collection, const std::string& key) const;
  const record::StateReader& view() const;

  // Stands in for a kind of durable actors. `reply` answers each Self::call() to that kind.
  using Reply = std::function<Result<json::Value>(const ActorMessage& call)>;
  void fake_actors(const std::string& kind, Reply reply = nullptr);
  // Returns the committed messages for one actor of a faked kind, in the order of their delivery.
  std::vector<ActorMessage> messages_for(const std::string& kind, const std::string& key) const;

  std::vector<DeadLetter> dead_letters() const;
  // Retries all dead letters, like `mainstay service retry --all`. The service receives the changes
  // in the next run().
  void retry_dead_letters();
  // Returns the reason why the service has failed, is stuck or has lost a write. Returns "" if
  // there is no problem.
  std::string problem() const;
  // Returns the metrics in the Prometheus text format.
  std::string metrics() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace mainstay::service
