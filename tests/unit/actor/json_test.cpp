#include "runtime/actor/json.hpp"

#include <gmock/gmock.h>

#include "runtime/actor/sandbox.hpp"

namespace mainstay::actor {
namespace {

// GCC cannot see that each temporary shares the value of `order`.
#pragma GCC diagnostic push
#ifndef __clang__
#pragma GCC diagnostic ignored "-Wdangling-reference"
#endif
TEST(ActorJson, ReferencesIntoATemporaryStayValid) {
  const Json order =
      Json::parse(R"({"a":{"lines":[{"n":3},{"n":5}],"note":"a text on the heap"}})");
  const json::Value& first = order.at("a").at("lines").items().front();
  const std::string& note = order.at("a").at("note").text();
  const json::Value* found = order.at("a").find("note");
  const json::Value* deep = json::find(order.at("a"), "/lines/1/n");
  std::string seen;
  for (const Json line : order.at("a").at("lines").items()) seen += line.at("n").text();
  for (const auto& [name, value] : order.at("a").members()) seen += name;
  EXPECT_EQ(seen + to_text(first) + deep->text(), R"(35linesnote{"n":3}5)");
  EXPECT_EQ(note, "a text on the heap");
  EXPECT_EQ(found->text(), note);
}
#pragma GCC diagnostic pop

TEST(ActorJson, AWriteThroughFindTakesEffectAfterOtherFieldsHaveMoved) {
  Json state = Json::parse(R"({"first":1,"held":{"oil":{}},"lines":[3,5],"total":0})");
  auto* held = state.find("held");
  auto* oil = held->find("oil");
  auto* total = state.find("total");
  auto& lines = state.find("lines")->items();
  state.erase("first");
  for (int at = 0; at < 100; ++at) {
    state.set(std::to_string(at), at);
    held->set(std::to_string(at), at);
  }
  oil->set("litres", 4);
  *total = *oil->find("litres");
  lines.erase(lines.begin());
  lines.push_back(Json(7));
  EXPECT_EQ(state.at("held").at("oil").dump() + state.at("lines").dump(), R"({"litres":4}[5,7])");
  EXPECT_EQ(state.integer("total"), 4);
  EXPECT_EQ(state.find("held"), held);
  EXPECT_EQ(held->find("absent"), nullptr);
  state.erase("held");
  EXPECT_THROW(*oil = 1, std::logic_error);
}

TEST(ActorJson, OnlyAWrongFieldOfTheBodyRejectsTheMessage) {
  const auto first = [](const Json& whole) { return Json(whole.at("lines").items().front()); };
  const std::vector<std::pair<bool, Kind::Handler>> cases{
      {false, [](Turn& turn) { turn.body.integer("n"); }},
      {false, [](Turn& turn) { turn.body.at("absent").integer("n"); }},
      {false, [first](Turn& turn) { first(turn.body).integer("n"); }},
      {false, [](Turn& turn) { Json(turn.body.at("lines").items().back()).integer("n"); }},
      {false, [](Turn& turn) { from_json<Json>(turn.body.at("absent")).integer("n"); }},
      {false,
       [first](Turn& turn) {
         turn.state.set("lines", turn.body.at("lines"));
         first(turn.body).integer("n");
       }},
      {true, [](Turn& turn) { turn.state.integer("n"); }},
      {true, [first](Turn& turn) { first(turn.state).integer("n"); }},
      {true, [](Turn& turn) { turn.settings.integer("n"); }},
      {true, [](Turn& turn) { turn.get("probe", "absent").integer("n"); }}};
  Sandbox sandbox;
  sandbox.start(Kind{"probe"});
  sandbox.put("probe", "A", Json::parse(R"({"lines":[{"old":1}]})"));
  for (const auto& [is_failure, handler] : cases) {
    Kind kind{"probe"};
    kind.on("do", handler);
    sandbox.start(kind);
    try {
      sandbox.call("probe", "A", "do", Json::parse(R"({"lines":[{"new":1},{"old":1},7]})"));
      ADD_FAILURE() << "the call has succeeded";
    } catch (const Sandbox::Refused& refused) {
      EXPECT_EQ(refused.has_failed, is_failure) << refused.what();
      EXPECT_EQ(refused.code, is_failure ? Errc::conflict : Errc::invalid_argument);
    }
  }
}

TEST(ActorJson, ACopyOfATurnLosesNoWrite) {
  Kind kind{"probe"};
  kind.on("do", [](Turn& turn) {
    Turn copy = turn;
    copy.state.set("n", 1);
    copy.put("probe", "B", 2);
    copy.reply(3);
  });
  Sandbox sandbox;
  sandbox.start(kind);
  EXPECT_EQ(sandbox.call("probe", "A", "do").dump(), "3");
  EXPECT_EQ(sandbox.get("probe", "A").dump() + sandbox.get("probe", "B").dump(), R"({"n":1}2)");
}

}  // namespace
}  // namespace mainstay::actor
