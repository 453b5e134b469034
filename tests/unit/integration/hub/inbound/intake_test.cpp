#include "runtime/integration/hub/inbound/intake.hpp"

#include <gmock/gmock.h>

#include "runtime/integration/hub/status/notices.hpp"
#include "tests/unit/integration/hub/reread_lab.hpp"

namespace mainstay::integration {
namespace {

struct IntakeTest : RereadTest {
  void send(const std::string& id, const std::string& body, const std::string& version = "1") {
    give({id, version, "order", "", "application/json", body});
  }
  std::string letter(const std::string& id, const char* field) {
    return cluster.text(hub::letters, "erp/in/" + id + "@1", field);
  }
  std::string noticed() {
    std::string all;
    for (const Notice& one : notices_of(cluster.state, "erp"))
      all += one.kind + " " + one.document + ";";
    return all;
  }
  // Installs a mapping that writes the order and posts one ledger move for each of its lines.
  void map_moves(const std::string& data = "", const std::string& bound = "") {
    cluster.declare("moves",
                    R"({"kind":"ledger","ledger":{"dimensions":["location"])" + bound + "}}");
    map_states(definition, "order",
               R"({"mapping":"in","version":1,"records":[
        {"collection":"orders","key":"/id","value":{"lines":"/lines"}},
        {"collection":"moves","operation":"post","each":"/lines",
         "key":{"$key":["/id",{"$text":{"$index":1}}]},
         "value":{"quantity":".","from":{"$const":{"location":"A"}},"to":{"$const":{"location":"B"}},
                  "data":{"origin":{"id":{"$context":"id"},"version":{"$context":"version"}})" +
                   data + "}}}]}");
  }
  static std::string invoice(const std::string& id, int lines) {
    std::string body = R"({"id":")" + id + R"(","lines":[1)";
    for (int i = 1; i < lines; ++i) body += ",1";
    return body + "]}";
  }
};

TEST_F(IntakeTest, SchemaViolationsNameTheValueAndCostNoCommit) {
  cluster.declare("orders", R"({"schema":{"properties":{"state":{"pattern":"^[0-9]+$"}}}})");
  for (const char* state : {"1", "-3", "2", "many", "4"}) give(order_message(state, "1", state));
  int commits = 0;
  cluster.on_commit = [&commits](const record::Command&) { ++commits; };
  run(1);
  EXPECT_EQ(commits, 1);
  EXPECT_EQ(cluster.count("orders"), 3u);
  EXPECT_EQ(letter("-3", "/reason"),
            "invalid_argument: at '/state': must not be negative. The value is '-3'");
  EXPECT_THAT(letter("many", "/reason"), testing::EndsWith("^[0-9]+$. The value is 'many'"));
}

TEST_F(IntakeTest, OtherRejectionsDoNotRepeatTheWholePage) {
  map_moves("", R"(,"never_below":"0")");
  definition.source->messages_max = 100;
  for (int i = 0; i < 70; ++i) send(std::to_string(i), invoice(std::to_string(i), 1));
  std::size_t actions = 0;
  cluster.on_commit = [&actions](const record::Command& one) { actions += one.actions.size(); };
  run();
  EXPECT_EQ(cluster.count(hub::letters), 70u);
  EXPECT_LT(actions, 70u * 20);
}

TEST_F(IntakeTest, ABrokenBoundParksOnlyTheMessageThatBreaksIt) {
  map_moves("", R"(,"never_below":"-5")");
  send("large", invoice("large", 9));
  send("small", invoice("small", 1));
  run();
  EXPECT_EQ(letter("large", "/class"), "conflict");
  EXPECT_EQ(cluster.count("moves"), 1u);
}

TEST_F(IntakeTest, ALongInvoiceIsPostedOnceWhereverTheWorkerDies) {
  map_moves();
  std::size_t invoices = 0;
  for (bool was_killed = true; was_killed;) {
    const std::string id = std::to_string(invoices);
    send(id, invoice(id, 400));
    executioner.kill_after(invoices++);
    try {
      run(1);
      was_killed = false;
    } catch (const Killed&) {
      run();
    }
    ASSERT_EQ(cluster.count("moves"), 400 * invoices);
  }
  EXPECT_EQ(cluster.count("orders"), invoices);
  EXPECT_EQ(cluster.count(hub::letters), 0u);
}

TEST_F(IntakeTest, AnInvoiceMayHaveAsManyMovesAsAnOrderHasLines) {
  map_moves();
  send("A", invoice("A", 5'000));
  run();
  EXPECT_EQ(cluster.count("moves"), 5'000u) << letter("A", "/reason");
}

TEST_F(IntakeTest, ALongInvoiceWhoseLastLineBreaksABoundPostsNothing) {
  map_moves("", R"(,"never_below":"-599")");
  send("A", invoice("A", 600));
  run();
  EXPECT_EQ(cluster.count("moves") + cluster.count("orders"), 0u);
  EXPECT_EQ(letter("A", "/class"), "conflict");
}

TEST_F(IntakeTest, OnlyTheSameMessageMayRepeatAnEntryWithMoreData) {
  definition.capabilities.polls = true;
  definition.capabilities.other_messages.reading = Reading::scans;
  map_moves(R"(,"day":1)");
  send("A", invoice("A", 1));
  run();
  map_moves(R"(,"day":1,"order":"/id")");
  command("backfill", R"({"type":"order","again":true})");
  send("A", invoice("A", 1), "2");
  run();
  EXPECT_EQ(conflicts(), 0u);
  map_moves(R"(,"day":2)");
  send("A", invoice("A", 1), "3");
  run();
  EXPECT_EQ(conflicts(), 1u);
  send("other", invoice("A", 1));
  send("A", R"({"id":"A","lines":[2]})", "4");
  run();
  EXPECT_EQ(conflicts(), 3u);
  EXPECT_EQ(cluster.text("moves", "A/1", "/data/day"), "1");
}

TEST_F(IntakeTest, OnlyTheMappingJudgesTheStructureOfAMessage) {
  map_states(definition, "order", R"({"mapping":"in","version":1,"records":[{"collection":"orders",
      "key":{"$context":"id"},"value":{"lot":{"$path":"/lot","required":true},"value":"/value"}}]})");
  for (int i = 0; i < 60; ++i) send(std::to_string(i), R"({"lot":"L","value":1})");
  send("text", R"({"lot":"L","value":"NG"})");
  send("remark", R"({"lot":"L","remark":"rush"})");
  send("renamed", R"({"batch":"L","value":1})");
  run();
  EXPECT_EQ(cluster.count("orders"), 62u);
  EXPECT_EQ(letter("renamed", "/class"), "refused");
  EXPECT_EQ(noticed(), "");
}

TEST_F(IntakeTest, ATimeAtAClockChangeWaitsUntilItsOffsetIsDeclared) {
  const auto map_time = [this](const std::string& option) {
    map_states(definition, "order",
               R"({"mapping":"in","version":1,"records":[
      {"collection":"orders","key":{"$context":"id"},
       "value":{"at":{"$date":"/at","zone":"Europe/Berlin")" +
                   option + "}}}]}");
    definition.hash = "with" + option;
  };
  map_time("");
  send("clear", R"({"at":"2026-10-25T04:30:00"})");
  send("repeated", R"({"at":"2026-10-25T02:30:00"})");
  run();
  EXPECT_EQ(cluster.count("orders"), 1u);
  EXPECT_EQ(letter("repeated", "/missing"), "in.assume_old_offset");
  map_time(R"(,"assume_old_offset":true)");
  run();
  EXPECT_EQ(cluster.text("orders", "repeated", "/at"), "2026-10-25T00:30:00Z");
  EXPECT_EQ(letter("repeated", "/state"), "resolved");
  map_time("");
  send("repeated", R"({"at":"2026-10-25T02:30:00"})", "2");
  run();
  EXPECT_EQ(cluster.count(hub::letters), 1u) << "a stored time is not questioned again";
}

TEST_F(IntakeTest, OldContentIsAppliedAgainAfterItHasExpired) {
  const RawMessage held = order_message("A", std::string(32, 'a'), "held");
  for (const RawMessage& one :
       {held, held, order_message("A", std::string(32, 'b'), "free"), held}) {
    give(one);
    run();
    expire();
  }
  EXPECT_EQ(state_of("A"), "held");
  EXPECT_EQ(noticed(), "");
}

TEST_F(IntakeTest, AnEventIdThatIsReusedAfterItHasExpiredIsHeld) {
  definition.source->contracts["order"] = {};
  send("A", R"({"id":"A","state":"first"})", "");
  run();
  expire();
  send("A", R"({"id":"A","state":"second"})", "");
  run();
  EXPECT_EQ(state_of("A"), "first");
  EXPECT_EQ(conflicts(), 1u);
}

}  // namespace
}  // namespace mainstay::integration
