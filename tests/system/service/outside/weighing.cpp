// A service whose child polls a scale and fails once. The service sends each reading to a durable
// actor, calls that actor, and stores the reply together with the edition of its build.
#include <atomic>
#include <stdexcept>

#include <caf/typed_event_based_actor.hpp>

#include "actors/kit/service.hpp"
#include "runtime/record/rows.hpp"

using namespace mainstay;

// GCC shares an inline variable between all builds of a library, unless it is told not to.
inline char edition[] = "edition-1";

namespace {

std::atomic<int> polls{0};

class Scale final : public caf::event_based_actor {
 public:
  Scale(caf::actor_config& config, caf::actor parent)
      : caf::event_based_actor{config}, parent_{std::move(parent)} {}

  caf::behavior make_behavior() override {
    send(this, true);
    return {[this](bool) {
      if (++polls == 3) throw std::runtime_error{"bad frame"};
      send(parent_, polls.load());
      delayed_send(this, std::chrono::seconds{2}, true);
    }};
  }

 private:
  const caf::actor parent_;
};

using Doubler = caf::typed_actor<caf::replies_to<int>::with<int>>;

class Weighing {
 public:
  explicit Weighing(service::Self& self) : self_{self} {}

  caf::behavior make_behavior() {
    scale_ = self_.spawn<Scale, caf::detached>(caf::actor_cast<caf::actor>(&self_));
    // A typed child compiles and runs as with CAF's own spawn().
    doubler_ =
        self_.spawn([]() -> Doubler::behavior_type { return {[](int n) { return 2 * n; }}; });
    return {[this](int reading) { on_reading(reading); }};
  }

 private:
  // The actor may not run yet. The reading is then dropped.
  void on_reading(int reading) {
    const auto body = json::Value::object({{"amount", json::Value::number(reading)}});
    const auto sent = self_.commit(
        service::must(self_.command_to_send({"credit_check", "C-1", "set_limit", body})));
    if (!sent || sent->refused) return;
    const auto account = self_.call({"credit_check", "C-1", "account"});
    if (!account) return;
    const auto value =
        json::Value::object({{"account", *account}, {"edition", json::Value::string(edition)}});
    service::must_accept(
        self_.commit(record::single(record::put_action("weights", "last", value))));
  }

  service::Self& self_;
  caf::actor scale_;
  Doubler doubler_;
};

}  // namespace

MAINSTAY_SERVICES(kinds) {
  kinds.add<Weighing>("weighing");
}
