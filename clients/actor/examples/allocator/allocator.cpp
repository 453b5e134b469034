#include "allocator.hpp"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <functional>

namespace allocator {

namespace {

using namespace mainstay::actor;

// These keep the state and the effects of a turn within their limits.
constexpr std::size_t waiting_max = 500;
constexpr int allocations_per_turn_max = 50;

struct Item {
  std::deque<Request> waiting;  // The most urgent request is the first.
};
bool inspect(auto& f, Item& x) {
  return f.object(x).fields(f.field("waiting", x.waiting));
}

using ItemTurn = TurnOf<Item>;

Position at(const ItemTurn& turn, const char* location) {
  return {{"item", turn.key}, {"location", location}};
}

std::optional<Allocation> allocation_of(ItemTurn& turn, const std::string& order) {
  return turn.get<Allocation>("allocations", turn.key + "/" + order);
}

void publish(ItemTurn& turn, const Request& wanted, Status status) {
  turn.put("allocations", turn.key + "/" + wanted.order, Allocation{wanted, status});
}

// The ledger counts whole pieces. Posting any other quantity would fail the turn.
void check_quantity(const ItemTurn& turn, const Decimal& quantity) {
  if (quantity <= 0 || quantity != rounded(quantity, 0))
    turn.refuse("the quantity must be a positive whole number");
}

void on_allocate(ItemTurn& turn) {
  auto& queue = turn.state.waiting;
  for (int count = 0; !queue.empty(); ++count, queue.pop_front()) {
    if (count == allocations_per_turn_max) return turn.send(allocate, turn.key);
    const Request& first = queue.front();
    if (turn.balance("shop_stock", at(turn, "STORE")) < first.quantity)
      return turn.set_timer(allocate, 1min);
    turn.post("shop_stock", first.quantity, at(turn, "STORE"), at(turn, "ALLOCATED"));
    publish(turn, first, Status::allocated);
  }
  turn.cancel_timer(allocate);
}

Allocation on_request(ItemTurn& turn, const Request& wanted) {
  auto& queue = turn.state.waiting;
  check_quantity(turn, wanted.quantity);
  if (queue.size() >= waiting_max) turn.refuse("too many requests wait for this item");
  if (allocation_of(turn, wanted.order)) turn.refuse("the order has already requested this item");
  queue.insert(std::ranges::upper_bound(queue, wanted.priority, std::greater{}, &Request::priority),
               wanted);
  publish(turn, wanted, Status::waiting);
  on_allocate(turn);
  return allocation_of(turn, wanted.order).value();
}

void on_cancel(ItemTurn& turn, const Order& body) {
  const auto found = allocation_of(turn, body.order);
  if (!found) turn.refuse("the order has not requested this item");
  if (found->status == Status::shipped) turn.refuse("the order has been shipped");
  if (found->status == Status::allocated)
    turn.post("shop_stock", found->request.quantity, at(turn, "ALLOCATED"), at(turn, "STORE"));
  std::erase_if(turn.state.waiting,
                [&body](const Request& one) { return one.order == body.order; });
  turn.remove("allocations", turn.key + "/" + body.order);
  on_allocate(turn);
}

void on_ship(ItemTurn& turn, const Order& body) {
  const auto found = allocation_of(turn, body.order);
  if (!found || found->status != Status::allocated) turn.refuse("the order has no allocated stock");
  turn.post("shop_stock", found->request.quantity, at(turn, "ALLOCATED"), at(turn, "CUSTOMER"));
  publish(turn, found->request, Status::shipped);
}

void on_receive(ItemTurn& turn, const Delivery& delivery) {
  check_quantity(turn, delivery.quantity);
  turn.post("shop_stock", delivery.quantity, at(turn, "SUPPLIER"), at(turn, "STORE"));
  on_allocate(turn);
}

}  // namespace

Kind make_kind() {
  KindOf<Item> kind{"allocator"};
  kind.on(request, on_request);
  kind.on(cancel, on_cancel);
  kind.on(ship, on_ship);
  kind.on(receive, on_receive);
  kind.on(allocate, on_allocate);
  return kind;
}

}  // namespace allocator
