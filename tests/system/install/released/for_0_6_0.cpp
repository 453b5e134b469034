// Written against release 0.6.0. It uses what that release added to the supported headers.
#include <cstdio>

#include "actors/kit/service.hpp"
#include "actors/service_host/sandbox.hpp"
#include "actors/service_host/temporary_error.hpp"
#include "runtime/base/assert.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/record/balances.hpp"
#include "runtime/record/rows.hpp"

namespace {

using namespace mainstay;

// Keeps the previous value of a changed order for a minute.
class Undo {
 public:
  explicit Undo(service::Self& self) : self_{self} {}

  caf::behavior make_behavior() {
    self_.follow({"orders"});
    return {[this](const service::Changes& changes) { on_changes(changes); },
            [this](const service::Timer& timer) {
              auto command =
                  record::guarded_remove(*service::must(self_.view()), "undo", timer.name);
              service::must_accept(self_.commit(std::move(command)));
            }};
  }

 private:
  void on_changes(const service::Changes& changes) {
    record::Command command;
    for (const service::Change& change : changes.changes) {
      if (change.key == "offline") throw service::TemporaryError{"the printer is offline"};
      if (change.key == "faulty" && !changes.is_retry) throw json::TypeError{"not an order"};
      if (!change.previous) continue;
      ASSERT(change.revision > 0 && change.position == 0);
      command.actions.push_back(record::put_action("undo", change.key, *change.previous));
      self_.set_timer(change.key, Millis{1});
      self_.cancel_timer(change.key);
      self_.set_timer(change.key, change.time + Millis{60'000});
    }
    service::must_accept(self_.finish(changes, std::move(command)));
  }

  service::Self& self_;
};

void runs_a_service() {
  service::Sandbox sandbox;
  ASSERT(sandbox.now() >= time_of("2030-01-01T08:00:00+08:00").value());
  sandbox.declare("orders");
  sandbox.declare("undo");
  sandbox.start<Undo>();
  sandbox.put("orders", "A-1", "1");
  sandbox.run();
  sandbox.remove("orders", "A-1");
  sandbox.run();
  ASSERT(sandbox.get("undo", "A-1") == "1");
  sandbox.run(Millis{61'000});
  ASSERT(!sandbox.get("undo", "A-1"));

  sandbox.put("orders", "faulty", "1");
  sandbox.run(Millis{10'000});
  ASSERT(sandbox.dead_letters().at(0).change.key == "faulty");
  sandbox.retry_dead_letters();
  sandbox.run();
  sandbox.put("orders", "offline", "1");
  sandbox.run(Millis{10'000});
  ASSERT(sandbox.dead_letters().empty() && !sandbox.problem().empty());
}

void posts_to_a_ledger() {
  const std::string entry = R"({"quantity":"2","from":{"at":"A"},"to":{"at":"B"}})";
  service::Sandbox sandbox;
  sandbox.declare("stock", R"({"kind":"ledger","ledger":{"dimensions":["at"],"scale":0}})");
  sandbox.post("stock", "M-1", entry);
  sandbox.commit(record::single(record::post_action("stock", "M-2", *json::parse(entry))));
  ASSERT(record::balance_of(sandbox.view(), "stock", {{"at", "B"}}).to_string() == "4");
  ASSERT(record::remove_action("orders", "A-1").kind == record::ActionKind::remove);
}

void marks_a_message() {
  integration::RawMessage message;
  integration::set_version_covers_content(message);
  ASSERT(integration::version_covers_content(message));
}

}  // namespace

int main() {
  runs_a_service();
  posts_to_a_ledger();
  marks_a_message();
  std::puts("code for 0.6.0 works");
}
