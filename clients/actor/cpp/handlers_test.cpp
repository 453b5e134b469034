#include "handlers.hpp"

#include <cstdio>

#include "runtime/actor/sandbox.hpp"
#include "runtime/base/assert.hpp"

int main() {
  mainstay::actor::Sandbox sandbox;
  sandbox.start(make_kind());

  sandbox.call(add, "A", {.amount = 2});
  ASSERT(sandbox.call(add, "A", {.amount = 3}).total == 5);

  sandbox.send(add, "A", {.amount = -6});
  ASSERT(sandbox.dead_letters("my-kind").size() == 1);
  ASSERT(sandbox.get<Tally>("my-kind", "A").value().total == 5);

  sandbox.run(std::chrono::hours{1});
  ASSERT(!sandbox.get<Tally>("my-kind", "A"));
  std::puts("All tests passed.");
}
