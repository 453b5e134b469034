// The C++ equivalent of script_actor.py. With the argument `sandbox`, it runs the script on its
// standard input and prints the results. With `calls SEED`, it prints the first random calls that
// the serial replay test generates for that seed.
#include <iostream>
#include <string>

#include "runtime/actor/sandbox.hpp"
#include "runtime/base/json_members.hpp"
#include "tests/unit/actor/script.hpp"

namespace {

using mainstay::actor::Json;
using mainstay::actor::Sandbox;
using mainstay::actor::Turn;
using mainstay::actor::script::run_step;
using mainstay::json::Array;

void on_run(Turn& turn) {
  Array seen{Json(turn.sender), turn.caller.text("kind", "") == "actor" ? turn.caller : Json{}};
  for (const auto& step : turn.body.items()) seen.push_back(run_step(turn, step.items()));
  turn.state = {{"turns", turn.state.integer("turns", 0) + 1}, {"seen", Json::array(seen)}};
  turn.reply(Json::array(seen));
}

void on_answered(Turn& turn) {
  const Json error = turn.body.at("error");
  turn.state.set("answer", error.is_null() ? turn.body.at("reply") : error.at("code"));
  turn.state.set("sender", turn.sender);
}

void run_in_sandbox(const mainstay::actor::Kind& kind, const Json& script) {
  Sandbox sandbox;
  for (const auto& [name, declaration] : script.find("collections")->members())
    sandbox.declare(name, declaration);
  sandbox.start(kind);
  for (const auto& call : items_at(script, "calls")) {
    try {
      std::cout << sandbox.call("script", call.items()[0].text(), "run", call.items()[1]).dump();
    } catch (const Sandbox::Refused& refused) {
      std::cout << '"' << to_string(refused.code) << '"';
    }
    std::cout << '\n';
    sandbox.run(mainstay::Millis{1'000});
  }
  std::cout << sandbox.dead_letters("script").size() << '\n';
}

}  // namespace

int main(int count, char** arguments) {
  if (count == 3) {
    mainstay::actor::script::Generator generator{std::stoull(arguments[2])};
    for (int left = 20; left != 0; --left) {
      const auto [key, steps] = generator.call();
      std::cout << Json(Json::array({Json(key), steps})).dump() << '\n';
    }
    return 0;
  }
  mainstay::actor::Kind kind{"script"};
  kind.on("run", on_run);
  kind.on("answered", on_answered);
  if (count == 1) return mainstay::actor::serve({kind});
  std::string line;
  std::getline(std::cin, line);
  run_in_sandbox(kind, Json::parse(line));
}
