#include "handlers.hpp"

using namespace mainstay::actor;

Kind make_kind() {
  KindOf<Tally> kind{"my-kind"};
  kind.on(add, [](TurnOf<Tally>& turn, const Addition& body) {
    turn.state.total += body.amount;
    if (turn.state.total < 0) turn.refuse("the total cannot be negative");
    turn.set_timer(forget, 1h);
    return turn.state;
  });
  kind.on(forget, [](TurnOf<Tally>& turn) { turn.delete_state(); });
  return kind;
}
