#include "handlers.hpp"

#include <cstdio>

#include "runtime/actor/sandbox.hpp"
#include "runtime/base/assert.hpp"

int main() {
  mainstay::actor::Sandbox sandbox;
  sandbox.start(make_kind());

  sandbox.call("my-kind", "A", "add", {{"amount", 2}});
  ASSERT(sandbox.call("my-kind", "A", "add", {{"amount", 3}}).integer("total") == 5);

  sandbox.send("my-kind", "A", "add", {{"amount", -6}});
  ASSERT(sandbox.dead_letters("my-kind").size() == 1);
  ASSERT(sandbox.get("my-kind", "A").integer("total") == 5);

  sandbox.run(std::chrono::hours{1});
  ASSERT(sandbox.get("my-kind", "A").is_null());
  std::puts("All tests passed.");
}
