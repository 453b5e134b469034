#include "runtime/actor/typed.hpp"
using namespace mainstay::actor;

struct Goods { std::string item; Decimal quantity; };
bool inspect(auto& f, Goods& x) { return f.object(x).fields(f.field("item", x.item), f.field("quantity", x.quantity)); }
using Held = std::optional<Goods>;  // The state of one reservation.

constexpr Method<Goods, Goods> hold{"reservation", "hold"};
constexpr Method<> release{"reservation", "release"};

int main() {
  KindOf<Held> reservation{"reservation"};
  const auto at = [](const Goods& goods, const char* place) { return Position{{"item", goods.item}, {"location", place}}; };
  reservation.on(hold, [at](TurnOf<Held>& turn, const Goods& goods) {
    if (turn.state || goods.quantity <= 0) turn.refuse("a reservation must be new and positive");
    turn.post("shop_stock", goods.quantity, at(goods, "STORE"), at(goods, "RESERVED"));
    turn.set_timer(release, 30min);
    return turn.state.emplace(goods);
  });
  reservation.on(release, [at](TurnOf<Held>& turn) {
    if (turn.state) turn.post("shop_stock", turn.state->quantity, at(*turn.state, "RESERVED"), at(*turn.state, "STORE"));
    turn.cancel_timer(release);
    turn.state.reset();
  });
  return serve({reservation});
}
