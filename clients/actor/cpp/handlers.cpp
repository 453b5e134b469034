#include "handlers.hpp"

using mainstay::actor::Kind;
using mainstay::actor::Turn;

Kind make_kind() {
  Kind kind{"my-kind"};
  kind.on("add", [](Turn& turn) {
    const auto total = turn.state.integer("total", 0) + turn.body.integer("amount");
    if (total < 0) turn.refuse("the total cannot be negative");
    turn.state.set("total", total);
    turn.set_timer("forget", std::chrono::hours{1});
    turn.reply(turn.state);
  });
  kind.on("forget", [](Turn& turn) { turn.state = nullptr; });
  return kind;
}
