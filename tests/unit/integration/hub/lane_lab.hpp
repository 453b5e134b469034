// A fixture for testing the delivery workers (Lane) of one adapter on the in-memory cluster of
// hub_lab.hpp. An effect is one outbound operation.
#pragma once

#include "runtime/integration/hub/outbound/exporter.hpp"
#include "runtime/integration/hub/outbound/lane.hpp"
#include "tests/unit/integration/hub/hub_lab.hpp"

namespace mainstay::integration {

struct LaneTest : HubLabTest {
  LaneTest() { cluster.declare("orders"); }

  void order(const std::string& id, const std::string& state = "confirmed") {
    cluster.put("orders", id, R"({"id":")" + id + R"(","state":")" + state + R"("})");
  }
  // Exports all changes, and then runs two fresh delivery workers until `time` has passed and both
  // are idle.
  Step run(Millis time = Millis{0}) {
    export_all();
    LabAdapter first{counterpart, executioner};
    LabAdapter second{counterpart, executioner};
    Lane lanes[] = {{definition, epoch, 0, first, cluster, random},
                    {definition, epoch, 1, second, cluster, random}};
    const MonotonicTime until = cluster.monotonic() + time;
    for (int i = 0; i < 10'000; ++i) {
      bool worked = false;
      for (Lane& lane : lanes) {
        const auto step = lane.step();
        EXPECT_TRUE(step) << to_string(step.error());
        if (!step || *step == Step::ended) return Step::ended;
        worked = worked || *step == Step::worked;
      }
      if (worked) continue;
      if (cluster.monotonic() >= until) return Step::idle;
      cluster.advance(std::max(Millis{1}, std::min(lanes[0].pause(), lanes[1].pause())));
    }
    ADD_FAILURE() << "the lanes do not end";
    return Step::idle;
  }
  // Marks an operation as sent, which is the state left by a worker that died during the call.
  void leave_sent(const std::string& effect) {
    const std::string key = effect_key("erp", effect);
    auto row = effect_row(*cluster.value(hub::effects, key)).value();
    row.state = EffectState::sent, row.attempt = 1, row.sent = time_text(cluster.wall());
    cluster.put(hub::effects, key, json::to_text(to_value(row)));
  }
  // Simulates a worker that died during a call. Returns how long the next worker waits before it
  // retries that call.
  Millis until_another_repeats(const std::string& id) {
    order(id);
    export_all();
    leave_sent("ship/" + id + "/1");
    const MonotonicTime called = cluster.monotonic();
    MonotonicTime repeated{};
    counterpart.answer = [&](const Effect&) {
      repeated = cluster.monotonic();
      return EffectResult::done();
    };
    run(Millis{60'000});
    counterpart.answer = nullptr;
    return std::chrono::duration_cast<Millis>(repeated - called);
  }
  std::string effect(const std::string& key, const std::string& pointer) {
    return cluster.text(hub::effects, effect_key("erp", key), pointer);
  }
};

}  // namespace mainstay::integration
