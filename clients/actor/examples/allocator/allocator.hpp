// A stock allocator. Each item is one actor, so its requests never race for the same stock.
// Requests are served whole, by priority and then by arrival. None overtakes one that waits.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/actor/typed.hpp"

namespace allocator {

using mainstay::Decimal;
using mainstay::actor::Method;

struct Request {
  std::string order;
  Decimal quantity;
  int priority = 0;
};
bool inspect(auto& f, Request& x) {
  return f.object(x).fields(f.field("order", x.order), f.field("quantity", x.quantity),
                            f.field("priority", x.priority).fallback(0));
}

enum class Status : std::uint8_t { waiting, allocated, shipped };
bool inspect(auto& f, Status& x) {
  using enum Status;
  return f.enumeration(x, {{waiting, "waiting"}, {allocated, "allocated"}, {shipped, "shipped"}});
}

// The record ITEM/ORDER of the collection `allocations`. It has the request's fields and a status.
struct Allocation {
  Request request;
  Status status = Status::waiting;
};
bool inspect(auto& f, Allocation& x) {
  return inspect(f, x.request) && f.object(x).fields(f.field("status", x.status));
}

struct Order {
  std::string order;
};
bool inspect(auto& f, Order& x) {
  return f.object(x).fields(f.field("order", x.order));
}

struct Delivery {
  Decimal quantity;
};
bool inspect(auto& f, Delivery& x) {
  return f.object(x).fields(f.field("quantity", x.quantity));
}

inline constexpr Method<Request, Allocation> request{"allocator", "request"};
// Withdraws a request, and frees its stock.
inline constexpr Method<Order> cancel{"allocator", "cancel"};
// Books the stock out. The request is then final.
inline constexpr Method<Order> ship{"allocator", "ship"};
inline constexpr Method<Delivery> receive{"allocator", "receive"};
// Looks for stock that others have booked.
inline constexpr Method<> allocate{"allocator", "allocate"};

mainstay::actor::Kind make_kind();

}  // namespace allocator
