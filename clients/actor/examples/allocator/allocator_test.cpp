#include "allocator.hpp"

#include <chrono>
#include <cstdio>
#include <string>

#include "runtime/actor/sandbox.hpp"
#include "runtime/base/assert.hpp"

namespace {

using mainstay::Decimal;
using mainstay::actor::Json;

struct Shop : mainstay::actor::Sandbox {
  Shop() {
    declare("allocations");
    declare("shop_stock",
            Json::parse(R"({"kind":"ledger","ledger":{"dimensions":["item","location"]}})"));
    start(allocator::make_kind());
  }
  void request(const std::string& order, int quantity, int priority = 0) {
    send(allocator::request, "BOLT", {order, Decimal{quantity, 0}, priority});
  }
  void receive(int quantity) { call(allocator::receive, "BOLT", {Decimal{quantity, 0}}); }
  void cancel(const char* order) { call(allocator::cancel, "BOLT", {order}); }
  bool serves(const std::string& order) const {
    const auto found = get<allocator::Allocation>("allocations", "BOLT/" + order);
    return found.value().status == allocator::Status::allocated;
  }
  bool has_free(int quantity) const {
    return balance("shop_stock", {{"item", "BOLT"}, {"location", "STORE"}}) == quantity;
  }
};

void requests_are_served_by_priority_and_arrival() {
  Shop shop;
  shop.request("large", 8);
  shop.request("small", 1);
  shop.request("urgent", 5, 1);
  shop.receive(10);
  ASSERT(shop.serves("urgent") && !shop.serves("large") && !shop.serves("small"));
  shop.cancel("urgent");
  ASSERT(shop.serves("large") && shop.serves("small") && shop.has_free(1));
}

void a_long_queue_takes_several_turns() {
  Shop shop;
  for (int order = 1; order <= 110; ++order) shop.request(std::to_string(order), 1);
  shop.cancel("1");
  shop.receive(108);
  ASSERT(shop.serves("109") && !shop.serves("110") && shop.has_free(0));
}

void stock_that_others_book_is_found() {
  Shop shop;
  shop.request("A", 2);
  shop.post("shop_stock", "return",
            {{"quantity", 2},
             {"from", {{"item", "BOLT"}, {"location", "CUSTOMER"}}},
             {"to", {{"item", "BOLT"}, {"location", "STORE"}}}});
  shop.run(std::chrono::minutes{1});
  ASSERT(shop.serves("A"));
}

void wrong_requests_take_no_stock() {
  Shop shop;
  shop.receive(10);
  shop.request("A", 2);
  shop.request("A", 2);
  shop.request("B", -1);
  ASSERT(shop.dead_letters("allocator").size() == 2 && shop.has_free(8));
}

void a_shipped_order_leaves_the_stock_of_others_alone() {
  Shop shop;
  shop.receive(10);
  shop.request("A", 4);
  shop.request("B", 6);
  for (const auto& method : {allocator::ship, allocator::ship, allocator::cancel})
    shop.send(method, "BOLT", {"A"});
  ASSERT(shop.dead_letters("allocator").size() == 2 && shop.has_free(0));
  ASSERT(shop.balance("shop_stock", {{"item", "BOLT"}, {"location", "ALLOCATED"}}) == 6);
}

}  // namespace

int main() {
  requests_are_served_by_priority_and_arrival();
  a_long_queue_takes_several_turns();
  stock_that_others_book_is_found();
  wrong_requests_take_no_stock();
  a_shipped_order_leaves_the_stock_of_others_alone();
  std::puts("All tests passed.");
}
