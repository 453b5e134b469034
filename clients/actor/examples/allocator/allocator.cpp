#include "allocator.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

namespace {

using mainstay::Decimal;
using mainstay::actor::Json;
using mainstay::actor::Position;
using mainstay::actor::Turn;

// These keep the state and the effects of a turn within their limits.
constexpr std::size_t waiting_max = 500;
constexpr int allocations_per_turn_max = 50;

Position at(const Turn& turn, const char* location) {
  return {{"item", turn.key}, {"location", location}};
}

std::string record_of(const Turn& turn, const Json& request) {
  return turn.key + "/" + request.text("order");
}

mainstay::json::Array& waiting(Turn& turn) {
  if (turn.state.at("waiting").is_null()) turn.state.set("waiting", Json::array());
  return turn.state.find("waiting")->items();
}

void publish(Turn& turn, Json request, const char* status) {
  request.set("status", status);
  turn.put("allocations", record_of(turn, request), request);
}

void allocate(Turn& turn) {
  auto& queue = waiting(turn);
  for (int count = 0; !queue.empty(); ++count) {
    if (count == allocations_per_turn_max) return turn.send("allocator", turn.key, "allocate");
    const Json first = queue.front();
    if (turn.balance("shop_stock", at(turn, "STORE")) < first.decimal("quantity"))
      return turn.set_timer("allocate", std::chrono::minutes{1});
    turn.post("shop_stock", first.decimal("quantity"), at(turn, "STORE"), at(turn, "ALLOCATED"));
    publish(turn, first, "allocated");
    queue.erase(queue.begin());
  }
  turn.cancel_timer("allocate");
}

void on_request(Turn& turn) {
  const auto quantity = turn.body.integer("quantity"), priority = turn.body.integer("priority", 0);
  const Json request{
      {"order", turn.body.text("order")}, {"quantity", quantity}, {"priority", priority}};
  auto& queue = waiting(turn);
  if (quantity <= 0) turn.refuse("the quantity must be positive");
  if (queue.size() >= waiting_max) turn.refuse("too many requests wait for this item");
  if (!turn.get("allocations", record_of(turn, request)).is_null())
    turn.refuse("the order has already requested this item");
  const auto is_less_urgent = [priority](const Json& other) {
    return other.integer("priority") < priority;
  };
  queue.insert(std::find_if(queue.begin(), queue.end(), is_less_urgent), request);
  publish(turn, request, "waiting");
  allocate(turn);
  turn.reply(turn.get("allocations", record_of(turn, request)));
}

void on_cancel(Turn& turn) {
  const Json request = turn.get("allocations", record_of(turn, turn.body));
  if (request.is_null()) turn.refuse("the order has not requested this item");
  if (request.text("status") == "shipped") turn.refuse("the order has been shipped");
  if (request.text("status") == "allocated")
    turn.post("shop_stock", request.decimal("quantity"), at(turn, "ALLOCATED"), at(turn, "STORE"));
  std::erase_if(waiting(turn), [&request](const Json& other) {
    return other.text("order") == request.text("order");
  });
  turn.remove("allocations", record_of(turn, request));
  allocate(turn);
}

void on_ship(Turn& turn) {
  const Json request = turn.get("allocations", record_of(turn, turn.body));
  if (request.text("status", "") != "allocated") turn.refuse("the order has no allocated stock");
  turn.post("shop_stock", request.decimal("quantity"), at(turn, "ALLOCATED"), at(turn, "CUSTOMER"));
  publish(turn, request, "shipped");
}

void on_receive(Turn& turn) {
  const Decimal quantity = turn.body.decimal("quantity");
  turn.post("shop_stock", quantity, at(turn, "SUPPLIER"), at(turn, "STORE"));
  allocate(turn);
}

}  // namespace

mainstay::actor::Kind make_allocator() {
  mainstay::actor::Kind kind{"allocator"};
  kind.on("request", on_request);
  kind.on("cancel", on_cancel);
  kind.on("ship", on_ship);
  kind.on("receive", on_receive);
  kind.on("allocate", allocate);
  return kind;
}
