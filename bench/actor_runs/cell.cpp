// The actor program that the benchmark bench/actors calls. cell.mjs implements the same method
// `set` for Restate, which the benchmark uses for comparison.
#include <chrono>

#include "runtime/actor/actor.hpp"

namespace {

using mainstay::actor::Turn;

void set(Turn& turn) {
  turn.state.set("calls", turn.state.integer("calls", 0) + 1);
  turn.state.set("value", turn.body);
  turn.reply(turn.state.integer("calls"));
}

}  // namespace

int main() {
  mainstay::actor::Kind cell{"cell"};
  cell.on("set", set);
  cell.on("sleep", [](Turn& turn) {
    set(turn);
    turn.set_timer("set", std::chrono::hours{24});
  });
  cell.on("arm", [](Turn& turn) { turn.set_timer("ring/" + turn.id, std::chrono::seconds{1}); });
  cell.on("ring", [](Turn& turn) {
    turn.put("lateness", turn.id, (turn.now - turn.sent_at) / std::chrono::milliseconds{1});
  });
  return mainstay::actor::serve({cell});
}
