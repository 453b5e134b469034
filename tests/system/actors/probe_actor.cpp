// A worker that misbehaves on request, like probe_actor.py.
#include <csignal>
#include <list>
#include <stdexcept>

#include <unistd.h>

#include "runtime/actor/actor.hpp"

using mainstay::actor::Turn;

int main() {
  std::list<std::string> leaked;
  mainstay::actor::Kind probe{"probe"};
  probe.on("add", [](Turn& turn) {
    turn.state.set("total", turn.state.integer("total", 0) + turn.body.integer("amount"));
    turn.reply(turn.state.at("total"));
  });
  probe.on("pid", [](Turn& turn) { turn.reply(::getpid()); });
  probe.on("misbehave", [&leaked](Turn& turn) {
    turn.state.set("total", -1);
    if (turn.body.flag("reads", true)) turn.get("probe", "other");
    const std::string how = turn.body.text("how");
    if (how == "crash") std::raise(SIGSEGV);
    if (how == "dawdle") ::usleep(30'000);
    if (how == "throw") throw std::runtime_error{"planted"};
    if (how == "garbage" && ::write(3, "garbage\n", 8) < 0) return;
    while (how == "spin") ::getppid();
    while (how == "leak") leaked.emplace_back().reserve(8 << 20);
  });
  return mainstay::actor::serve({probe});
}
