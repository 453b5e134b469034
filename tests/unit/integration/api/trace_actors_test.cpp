// Tests that a trace and a preview follow an order through the actors of the kind `gate`, and name
// the exports that leave it out. Adapter erp exports only the collection `released`.
#include "runtime/actor/follow.hpp"
#include "runtime/cluster/mail_changes.hpp"
#include "runtime/integration/hub/trace/left_out.hpp"
#include "runtime/record/author.hpp"
#include "tests/unit/api/flow_fixture.hpp"

namespace mainstay::api {
namespace {

ApiOptions exporting_released_orders() {
  const auto read = [](const std::string&) -> Result<std::string> {
    return std::string{R"({"mapping":"out","version":1,"trace":"/order","effects":[
        {"type":"sale","key":"/_record/key","revisions":true,"document":{"order":"/order"}}]})"};
  };
  const char* file = R"({"kind":"json","export":[
      {"collection":"released","mapping":"out.json","except":{"/site":"south"}}]})";
  auto erp = integration::parse_definition("erp", json::parse(file).value(), read, {}).value();
  auto all = std::make_shared<integration::Definitions>(*hub_definitions());
  erp.hash = all->usable.back()->hash;
  all->usable.back() = std::make_shared<const integration::AdapterDefinition>(std::move(erp));
  return with_hub({.adapters = [all] { return all; }}, without_auth());
}

class TraceActorsTest : public FlowFixture {
 protected:
  using Row = cluster::mail::Row;
  using Lane = cluster::mail::Lane;

  TraceActorsTest() : FlowFixture{exporting_released_orders()} {
    for (const char* name : {"released", "gate", actor::follow_positions,
                             placement::services.placed, placement::services.nodes})
      backend.declare(name);
    backend.declare(mailbox, cluster::mail::declaration);
    backend.tick();
    place(false);
    report({});
    route();
  }
  void place(bool is_paused) {
    put_row(
        backend, placement::services.placed, "gate",
        to_value(placement::services, placement::Placement{"gate", 1, "b", 1, is_paused, 0, ""}));
  }
  void report(placement::Progress progress) {
    const placement::Node node{
        1, "b", false, {{"gate", "actor", "h", false, "running", "", std::move(progress)}}, {}};
    put_row(backend, placement::services.nodes, "1", to_value(placement::services, node));
  }
  void commit(record::Command command) {
    clock.passed += Millis{10};
    command.operation = backend.make_operation_id();
    const record::Outcome outcome = backend.apply(std::move(command));
    ASSERT_FALSE(outcome.refused) << outcome.detail;
  }
  static record::Action put(const char* collection, const char* key, const std::string& value) {
    return record::put_action(collection, key, json::parse(value).value());
  }
  void order(const std::string& fields = R"("customer":"C")") {
    commit(record::single(put("orders", "SO-1", R"({"order":"SO-1",)" + fields + "}")));
  }
  void route() {
    actor::Following following{"gate", {{"orders", "/customer", "check", ""}}};
    while (auto command = following.next(*backend.state, true).value().command)
      commit(*std::move(command));
  }
  Row first(Lane lane) {
    std::string name;
    cluster::mail::scan(*backend.state, "gate", cluster::mail::queue_prefix(lane),
                        [&name](std::string_view, std::string_view found) {
                          name = found;
                          return false;
                        });
    return cluster::mail::find(*backend.state, "gate", name).value();
  }
  // Handles the first message with a turn that changes the actor's state and makes `writes`.
  void turn(std::vector<record::Action> writes = {}) {
    record::Command command;
    command.author = record::encode_author({record::AuthorKind::actor, "gate"});
    command.actions = std::move(writes);
    command.actions.push_back(record::remove_action(mailbox, first(Lane::message).name));
    command.actions.push_back(put("gate", "C", std::to_string(backend.revision())));
    commit(std::move(command));
  }
  void deliver(const std::string& key) {
    integration::EffectRow row = effect_named(key, "SO-1", integration::EffectState::acknowledged);
    row.adapter = "erp", row.source_collection = "released", row.source_key = key;
    row.source_revision = backend.state->find_record("released", key)->revision;
    put_effect(backend, row);
  }
  std::string traced(const std::string& pointer) {
    return at(get("/v1/trace/SO-1/summary"), pointer);
  }
  std::string verdict() { return traced("/status") + " " + traced("/verdict/code"); }

  const std::string mailbox = cluster::mail::collection_of("gate");
};

TEST_F(TraceActorsTest, AnOrderWaitsAtTheRuleInTheMailboxAndBehindThePausedAdapter) {
  order();
  EXPECT_EQ(verdict(), "in_progress actor_waiting");
  EXPECT_EQ(traced("/verdict/params/place"), "follow_rule");
  route();
  EXPECT_EQ(traced("/verdict/text"), "orders waits in the mailbox of actor gate/C");
  place(true);
  EXPECT_EQ(verdict(), "blocked actor_waiting");
  place(false);
  post("/v1/adapters/erp/pause");
  turn({put("released", "r1", R"({"order":"SO-1"})")});
  EXPECT_EQ(verdict(), "blocked waiting");
  EXPECT_EQ(traced("/verdict/params/adapter"), "erp");
  deliver("r1");
  EXPECT_EQ(verdict(), "done delivered");
}

TEST_F(TraceActorsTest, ADeferredActorGivesItsReason) {
  order();
  route();
  EXPECT_EQ(at(get("/v1/actors/gate/C"), "/waiting"), "null");
  report({.deferred = {{"C", "the rating is missing"}}});
  EXPECT_EQ(traced("/verdict/params/detail"), "the rating is missing");
  EXPECT_EQ(at(get("/v1/actors/gate/C"), "/waiting"),
            R"({"why":"deferred","detail":"the rating is missing"})");
  EXPECT_EQ(at(get("/v1/actors/gate/D"), "/waiting"), "null");
}

TEST_F(TraceActorsTest, ADeadLetterBlocksAndADiscardIsNoSuccess) {
  order();
  route();
  Row message = first(Lane::message);
  message.error = Error{Errc::invalid_argument, "no total"};
  const Row letter = cluster::mail::dead_letter_of(message, 1'000);
  commit(record::single(put(mailbox.c_str(), letter.name.c_str(), to_text(letter))));
  EXPECT_EQ(verdict(), "blocked actor_dead_letter");
  EXPECT_EQ(traced("/verdict/params/letter"), cluster::mail::letter_id(letter));
  EXPECT_EQ(traced("/verdict/params/reason"), "no total");
  commit(cluster::mail::discard_and_note(*backend.state, "gate", first(Lane::dead)));
  EXPECT_EQ(verdict(), "discarded actor_discarded");
}

TEST_F(TraceActorsTest, AChangeThatTheActorKeepsIsUnknownUntilItIsPassedOn) {
  order();
  route();
  turn({put("released", "other", R"({"order":"SO-2"})")});
  EXPECT_EQ(verdict(), "unknown with_actor") << "another order does not count";
  order(R"("customer":"C","total":1)");
  route();
  turn({put("released", "r1", R"({"order":"SO-1"})")});
  deliver("r1");
  EXPECT_EQ(verdict(), "done delivered");
  order(R"("customer":"C","total":9000)");
  route();
  turn();
  EXPECT_EQ(verdict(), "unknown with_actor") << "the earlier delivery does not cover the increase";
  EXPECT_EQ(at(get("/v1/collections/gate/records/C/history"), "/versions/0/turn/method"), "check");
}

TEST_F(TraceActorsTest, AnotherTurnReleasesAHeldOrder) {
  order();
  route();
  turn();
  EXPECT_EQ(verdict(), "unknown with_actor");
  record::Command release = record::single(put("released", "r1", R"({"order":"SO-1"})"));
  release.author = record::encode_author({record::AuthorKind::actor, "gate"});
  commit(std::move(release));
  deliver("r1");
  EXPECT_EQ(verdict(), "done delivered");
}

TEST_F(TraceActorsTest, AnOrderIsFollowedToTheActorThatGetsAMessageAboutIt) {
  backend.declare("second");
  backend.declare("hub-mail-second", cluster::mail::declaration);
  const Row message{.name = cluster::mail::message_name("X", "1"),
                    .queue = cluster::mail::message_queue("X", {}),
                    .method = "approve",
                    .body = "null"};
  order();
  route();
  turn({put("hub-mail-second", message.name.c_str(), to_text(message))});
  EXPECT_EQ(traced("/verdict/params/actor_kind"), "second");
  EXPECT_EQ(traced("/verdict/params/place"), "mailbox");
  record::Command hold;
  hold.actions = {record::remove_action("hub-mail-second", message.name), put("second", "X", "1")};
  commit(std::move(hold));
  EXPECT_EQ(verdict(), "unknown with_actor");
  EXPECT_EQ(traced("/verdict/params/actor_kind"), "second");
}

TEST_F(TraceActorsTest, EachRuleOfAnExportIsToldApart) {
  const auto rule = [this](const std::string& settings, const std::string& status) {
    const auto read = [](const std::string&) -> Result<std::string> {
      return std::string{R"({"mapping":"out","version":1,"effects":[{
          "when":{"value":"/status","equals":"confirmed"},
          "type":"sale","key":"/order","document":{"order":"/order"}}]})"};
    };
    const auto file =
        json::parse(R"({"kind":"json","export":[{"collection":"orders",)" + settings + "}]}");
    const auto definition = integration::parse_definition("erp", file.value(), read, {}).value();
    order(R"("status":")" + status +
          R"(","lines":[{"line":"1","item":"A","quantity":"1","unit":"EA"}])");
    const auto stored = backend.state->find_record("orders", "SO-1").value();
    return integration::rule_leaving_out(*backend.state, definition, {"orders", "SO-1", stored},
                                         clock.wall());
  };
  EXPECT_EQ(rule(R"("input":"instruction")", "confirmed"), "");
  EXPECT_EQ(rule(R"("input":"instruction")", "draft"), "status");
  EXPECT_EQ(rule(R"("mapping":"out.json")", "confirmed"), "");
  EXPECT_EQ(rule(R"("mapping":"out.json")", "draft"), "mapping");
  EXPECT_EQ(rule(R"("mapping":"out.json","since":"2090-01-01T00:00:00Z")", "confirmed"), "since");
}

TEST_F(TraceActorsTest, ARuleThatLeavesTheOrderOutIsNamed) {
  order(R"("total":1)");
  route();
  EXPECT_EQ(verdict(), "done no_actor");
  order();
  route();
  turn({put("released", "r1", R"({"order":"SO-1","site":"south"})")});
  integration::PathRow exported;
  clock.passed += Millis{10};
  exported.adapter = "erp", exported.path = "export", exported.every_ms = 10'000;
  exported.since = exported.sent = exported.arrived = now();
  put_row(backend, integration::hub::paths, "erp/export", to_value(exported));
  EXPECT_EQ(verdict(), "done left_out");
  EXPECT_EQ(traced("/verdict/params/why"), "filter");
}

TEST_F(TraceActorsTest, APreviewNamesFollowingActorsAndExcludingFilters) {
  const auto followed = post("/v1/collections/orders/records/SO-1/preview", R"({"body":"{}"})");
  EXPECT_EQ(at(followed, "/outcome"), "unknown");
  EXPECT_EQ(at(followed, "/warnings/0/params/kind"), "gate");
  const auto excluded = post("/v1/collections/released/records/r1/preview",
                             R"({"body":"{\"order\":\"SO-1\",\"site\":\"south\"}"})");
  EXPECT_EQ(at(excluded, "/outcome"), "accepted");
  EXPECT_EQ(at(excluded, "/warnings/0/params/why"), "filter");
}

}  // namespace
}  // namespace mainstay::api
