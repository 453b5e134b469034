// Tests a remap through the source worker and the exporter.
#include <gmock/gmock.h>

#include "runtime/integration/hub/manual_status.hpp"
#include "runtime/integration/hub/purge/erase.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/remap/remap_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

struct RemapTest : testing::Test, RemapLab {
  // Imports the messages with the wrong mapping, and then corrects the mapping.
  void import_and_correct() {
    work();
    map_date("/due");
  }
};

TEST_F(RemapTest, ADryRunShowsWhatTheRemapThenCorrectsOnce) {
  send("A", "May");
  import_and_correct();
  EXPECT_EQ(remap(R"({"dry_run":true,"type":"order"})"), "changed A;");
  EXPECT_EQ(json::to_text(*findings().at(0).find("fields")),
            R"([{"field":"/requested","before":"day 0","after":"May"}])");
  EXPECT_EQ(result("/progress/in/exported"), "1");
  EXPECT_EQ(date_of("A"), "day 0");
  EXPECT_EQ(remap(), "changed A;");
  EXPECT_EQ(remap(), "");
  EXPECT_THAT(sent("A"), ElementsAre("day 0", "May"));
}

TEST_F(RemapTest, TheNewestMessageCountsAlthoughItChangedNothing) {
  for (const char* due : {"May", "June", "July"}) send("A", due);
  import_and_correct();
  ASSERT_EQ(cluster.text("orders", "A", "/origin/id"), "m0");
  EXPECT_EQ(remap(), "changed A;");
  EXPECT_THAT(sent("A"), ElementsAre("day 0", "July"));
}

TEST_F(RemapTest, AMessageWhoseDeadLetterWasDiscardedDoesNotCount) {
  send("A", "May");
  send("A", "June");
  counterpart.messages.back().body = R"({"id":"A","due":"June","status":"confirmed"})";
  import_and_correct();
  cluster.run(record::single(patch_action(hub::letters, letter_key("erp", "in", "m1@1"),
                                          letter_patch(LetterState::discarded, ""))));
  ASSERT_EQ(cluster.count(hub::letters), 1U);
  EXPECT_EQ(remap(), "changed A;");
  EXPECT_EQ(date_of("A"), "May");
}

TEST_F(RemapTest, AnOlderMessageNeverReplacesOneThatTheSourceHasLost) {
  send("A", "May");
  send("A", "June", "released");
  import_and_correct();
  counterpart.messages.pop_back();
  EXPECT_EQ(remap(), "held A;");
  EXPECT_EQ(cluster.text("orders", "A", "/status"), "released");
}

TEST_F(RemapTest, EditsAreKeptAlsoAfterTheHistoryHasExpired) {
  for (const char* id : {"A", "B", "C"}) send(id, "May");
  import_and_correct();
  edit("A");
  // Earlier releases stored no hash for some records, so only the history shows an edit of C.
  auto derived = record::single(patch_action(
      "orders", "C", json::parse(R"({"note":"urgent","origin":{"hash":null}})").value()));
  derived.author = record::encode_author({record::AuthorKind::adapter, derivation_author});
  ASSERT_FALSE(cluster.run(std::move(derived)).refused);
  cluster.advance(Millis{30LL * 24 * 3'600'000});
  for (int i = 0; i < 20; ++i) cluster.put(hub::states, "tick", std::to_string(i));
  work();
  EXPECT_EQ(remap(R"({"type":"order"})"), "changed B;edited A;held C;");
  EXPECT_EQ(cluster.text("orders", "A", "/note"), "urgent");
}

TEST_F(RemapTest, AnEditOfAFieldThatTheHubCouldDeriveIsKept) {
  cluster.declare("production_orders");
  const auto map_job = [this](const char* column) {
    map_states(
        definition, "order",
        fmt::format(
            R"({{"mapping": "job", "version": 1, "records": [{{"collection": "production_orders",
            "key": "/id", "value": {{"order": "/id", "good": {{"$const": "0"}}, "due": "{}"}}}}]}})",
            column));
  };
  map_job("/entered");
  for (const char* id : {"A", "B", "C", "D"}) send(id, "May");
  work();
  for (const char* id : {"A", "C"}) {
    auto command = record::single(
        patch_action("production_orders", id, json::parse(R"({"good":"7"})").value()));
    command.author = record::encode_author({record::AuthorKind::person, "ann"});
    ASSERT_FALSE(cluster.run(std::move(command)).refused);
  }
  map_job("/due");
  EXPECT_EQ(remap(), "changed B;changed D;edited A;edited C;");
}

TEST_F(RemapTest, ARecordIsCorrectedTwiceUnderOneMappingVersion) {
  send("A", "May");
  work();
  for (const char* column : {"/id", "/due"}) {
    mappings = 0;
    map_date(column);
    EXPECT_EQ(remap(), "changed A;");
  }
  EXPECT_EQ(date_of("A"), "May");
}

TEST_F(RemapTest, AFinishedOrderIsCorrectedButNotSent) {
  send("A", "May", "closed");
  import_and_correct();
  EXPECT_EQ(remap(), "changed A;finished A;");
  EXPECT_EQ(date_of("A"), "May");
  EXPECT_THAT(sent("A"), ElementsAre("day 0"));
}

TEST_F(RemapTest, ChangedKeysAreListedButNoRecordIsCreatedOrDeleted) {
  send("A", "May");
  work();
  map_states(definition, "order", R"({"mapping": "order", "version": 9,
    "records": [{"collection": "orders", "key": "/due", "value": {"order": "/id"}}]})");
  EXPECT_EQ(remap(), "missing May;leftover A;");
  EXPECT_EQ(cluster.count("orders"), 1U);
  map_date("/absent");
  EXPECT_EQ(remap(), "rejected m0;leftover A;");
}

TEST_F(RemapTest, AMergedMessageCountsIfItStatesTheWholeRecord) {
  const auto merge_date = [this](const char* column, const char* more) {
    map_states(
        definition, "order",
        fmt::format(
            R"({{"mapping": "order", "version": 1, "records": [{{"collection": "orders", "key": "/id",
            "operation": "merge", "value": {{"order": "/id", "requested": "{}"{}}}}}]}})",
            column, more));
  };
  merge_date("/entered", R"(,"note":"/due")");
  send("C", "May");
  work();
  merge_date("/entered", "");
  for (const char* id : {"A", "B"}) send(id, "May");
  work();
  edit("B");
  merge_date("/due", "");
  EXPECT_EQ(remap(R"({"type":"order"})"), "changed A;held C;edited B;");
  EXPECT_EQ(date_of("A"), "May");
  EXPECT_EQ(remap(R"({"type":"order"})"), "held C;edited B;");
}

TEST_F(RemapTest, SourcesThatCannotBeMappedAgainAreRefused) {
  send("A", "May");
  work();
  const std::string only_orders = R"({"type":"order"})";
  EXPECT_THAT(remap(R"({"type":"bill"})"), HasSubstr("no message type 'bill'"));
  map_states(definition, "order", R"({"mapping": "order", "version": 9, "records":
    [{"collection": "orders", "key": "/id", "operation": "merge", "value": {"due": "/due"}}]})");
  EXPECT_THAT(remap(only_orders), HasSubstr("were merged"));
  for (const char* kind : {"mqtt", "http"}) {
    use_kind(definition, kind);
    EXPECT_THAT(remap(only_orders), HasSubstr("does not keep its messages"));
  }
  EXPECT_EQ(remap(), "") << "the exports can still be remapped";
  EXPECT_THAT(result("/progress/refused/order"), HasSubstr("does not keep its messages"));
}

TEST_F(RemapTest, ATypeThatTheAdapterDoesNotReadStopsNoOther) {
  cluster.declare("notes");
  map_states(definition, "note", R"({"mapping": "note", "version": 1,
    "records": [{"collection": "notes", "key": "/id", "value": {"id": "/id"}}]})");
  counterpart.messages.push_back({"n", "1", "note", "N", "application/json", R"({"id":"N"})"});
  counterpart.without_past = {"note"};
  send("A", "May");
  import_and_correct();
  EXPECT_EQ(remap(), "changed A;");
  EXPECT_THAT(result("/progress/refused/note"), HasSubstr("no past of type"));
  EXPECT_THAT(remap(R"({"type":"note"})"), HasSubstr("cannot remap the type 'note'"));
}

TEST_F(RemapTest, ANodeWithAnotherDefinitionDoesNotContinue) {
  send("A", "May");
  import_and_correct();
  cluster.on_commit = [this](const record::Command&) {
    if (result("/state") == "running" && std::exchange(definition.content_hash, "other").empty())
      throw Killed{};
  };
  EXPECT_THAT(remap(), HasSubstr("definition changed"));
  EXPECT_EQ(date_of("A"), "day 0");
}

TEST_F(RemapTest, ALedgerGetsItsCorrectionsOnlyFromAnImport) {
  cluster.declare("moves", R"({"kind":"ledger","ledger":{"dimensions":["location"],"scale":0}})");
  const auto post = [this](const char* quantity) {
    map_states(
        definition, "order",
        fmt::format(
            R"({{"mapping": "move", "version": 1, "records": [{{"collection": "moves", "key": "/id",
            "operation": "post", "value": {{"quantity": {{"$const": "{}"}},
            "from": {{"location": "/entered"}}, "to": {{"location": "/due"}}}}}}]}})",
            quantity));
  };
  post("1");
  send("A", "May");
  work();
  for (const char* quantity : {"12", "10"}) {
    post(quantity);
    const std::size_t entries = cluster.count("moves");
    ASSERT_EQ(remap(), "ledger A;");
    EXPECT_EQ(cluster.count("moves"), entries);
    const json::Value finding = findings().at(0);
    for (const json::Value& line : json::items_at(finding, "entries"))
      ASSERT_FALSE(cluster
                       .run(record::single(
                           record::post_action("moves", text_of(line, "id"), *line.find("entry"))))
                       .refused);
    EXPECT_EQ(cluster.state.find_balance("moves", std::string{"May\0", 4})->quantity.to_string(),
              quantity);
    EXPECT_EQ(remap(), "");
  }
}

TEST_F(RemapTest, ACorrectedExportReachesOpenOrdersOnce) {
  send("A", "May");
  send("B", "May", "closed");
  work();
  export_field("/order");
  EXPECT_EQ(remap(R"({"dry_run":true})"), "changed A;finished B;");
  EXPECT_THAT(sent("A"), ElementsAre("day 0"));
  EXPECT_EQ(remap(R"({"collection":"orders"})", remap_exports_command), "changed A;finished B;");
  EXPECT_EQ(remap(), "finished B;");
  EXPECT_THAT(sent("A"), ElementsAre("day 0", "A"));
  EXPECT_THAT(remap(R"({"collection":"items"})", remap_exports_command),
              HasSubstr("does not export"));
}

TEST_F(RemapTest, AnErasureRemovesTheValuesOfSamples) {
  send("A", "Ann Smith");
  import_and_correct();
  ASSERT_EQ(remap(R"({"dry_run":true})"), "changed A;");
  ASSERT_FALSE(cluster.run(plan_erase(cluster.state, "Ann Smith", "").command).refused);
  EXPECT_EQ(findings().at(0).find("fields"), nullptr);
}

TEST_F(RemapTest, AnEventKeepsItsFirstMessage) {
  definition.source->contracts["order"] = {};
  for (const char* due : {"May", "June"}) send("A", due);
  import_and_correct();
  definition.source->contracts["order"] = {};  // The lab's new mapping came with its own contract.
  EXPECT_EQ(remap(), "changed A;");
  EXPECT_EQ(date_of("A"), "May");
}

TEST_F(RemapTest, FindingsExpireWithTheirCommand) {
  send("A", "May");
  import_and_correct();
  ASSERT_EQ(remap(), "changed A;");
  for (int round = 0; round < 2; ++round) {
    record::Command command;
    command.actions = old_commands(cluster.state, "erp", cluster.wall() + 2 * commands_kept);
    ASSERT_FALSE(cluster.run(std::move(command)).refused);
  }
  EXPECT_FALSE(cluster.value(hub::states, remap_findings_key("erp", "r1", 0)));
}

// Both mappings are wrong at first. Messages arrive and workers are killed during the remap.
TEST(RemapProperty, UneditedRecordsAndTheirReceiverEqualThoseOfAFreshHub) {
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    SCOPED_TRACE(seed);
    SeededRandom random{seed};
    RemapLab wrong{"/entered", "/entered"}, fresh{"/due", "/requested"};
    const auto send_any = [&](std::uint64_t orders) {
      const std::string id = fmt::format("O{}", random.next() % orders);
      const std::string due = fmt::format("day {}", random.next() % 4);
      for (RemapLab* lab : {&wrong, &fresh}) lab->send(id, due);
    };
    wrong.send("E", "May");
    for (int i = 0; i < 35; ++i) send_any(15);
    wrong.work();
    wrong.edit("E");
    wrong.map_date("/due");
    wrong.export_field("/requested");
    wrong.ask();
    std::uint64_t starts = 0;
    wrong.work([&] {
      if (++starts < 5) send_any(18);
      wrong.executioner.kill_after(starts < 12 ? 20 + random.next() % 80 : Executioner::spared);
    });
    wrong.executioner.kill_after(Executioner::spared);
    fresh.work();
    ASSERT_EQ(wrong.result("/state"), "done");
    scan_rows(fresh.cluster.state, "orders", "",
              [&](std::string_view key, const json::Value& right) {
                const std::string id{key};
                EXPECT_EQ(without_origin(wrong.cluster.value("orders", id).value()),
                          without_origin(right));
                EXPECT_EQ(wrong.sent(id).back(), fresh.sent(id).back()) << id;
                return true;
              });
    EXPECT_EQ(wrong.cluster.text("orders", "E", "/note"), "urgent");
    const std::size_t operations = wrong.cluster.count(hub::effects);
    EXPECT_EQ(wrong.remap(), "edited E;");
    EXPECT_EQ(wrong.cluster.count(hub::effects), operations);
  }
}

}  // namespace
}  // namespace mainstay::integration
