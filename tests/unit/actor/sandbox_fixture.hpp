// A sandbox with the kind `probe`, a collection and a ledger.
#pragma once

#include <gmock/gmock.h>

#include "runtime/actor/sandbox.hpp"

namespace mainstay::actor {

class ActorSandboxTest : public testing::Test {
 protected:
  ActorSandboxTest() {
    sandbox.declare("things");
    sandbox.declare("stock",
                    Json::parse(R"({"kind":"ledger","ledger":{"dimensions":["at"],"scale":1}})"));
    kind.on("count", [](Turn& turn) {
      turn.state = {{"count", turn.state.integer("count", 0) + 1},
                    {"initial", turn.initial},
                    {"sender", turn.sender},
                    {"has_body", !turn.body.is_null()}};
    });
  }

  void start(Kind::Handler handler, const char* settings = "{}") {
    kind.on("do", std::move(handler));
    sandbox.start(kind, Json::parse(settings));
  }
  // Returns the reply or the error.
  std::string call(const Json& body = {}, const std::string& id = {}) {
    try {
      return sandbox.call("probe", "A", "do", body, id).dump();
    } catch (const Sandbox::Refused& refused) {
      return to_string(Error{refused.code, refused.what()});
    }
  }
  std::int64_t count(const std::string& key) {
    return sandbox.get("probe", key).integer("count", 0);
  }

  Sandbox sandbox;
  Kind kind{"probe"};
  const Position here{{"at", "A"}}, there{{"at", "B"}};
};

}  // namespace mainstay::actor
