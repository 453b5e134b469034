// Tests the tool's commands for the integration hub, against an API that serves prepared hub rows.
#include "runtime/integration/hub/status/notices.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "tests/unit/api/hub_rows.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::HasSubstr;
using testing::Not;
namespace hub = integration::hub;

class FlowTest : public ToolTest {
 protected:
  FlowTest() { api::fill_hub(node_.backend); }

  std::string member(const char* collection, const std::string& key, const std::string& pointer) {
    const json::Value row = api::row_of(node_.backend, collection, key);
    const json::Value* found = json::find(row, pointer);
    return found == nullptr ? "" : json::to_text(*found);
  }
};

TEST_F(FlowTest, StatusShowsWhereAdaptersRunAndWhatWaits) {
  const std::string all = ok({"flow", "status"});
  EXPECT_THAT(all, HasSubstr("ADAPTER"));
  EXPECT_THAT(all, HasSubstr("erp"));
  EXPECT_THAT(all, testing::ContainsRegex("wms +postgres +3 +7 +placed +1 +1 +1"));
  EXPECT_THAT(ok({"flow", "status", "wms"}), HasSubstr("in parked: 1\n"));
  EXPECT_THAT(ok({"flow", "status", "wms", "--json"}), HasSubstr("\"epoch\":7"));
  EXPECT_EQ(tool({"flow", "status", "none"}).code, 3);
}

TEST_F(FlowTest, TraceTellsAStoryInOrder) {
  const std::string trace = ok({"flow", "trace", "A-1"});
  EXPECT_LT(trace.find("received"), trace.find("acknowledged"));
  EXPECT_THAT(trace, testing::ContainsRegex("received +wms +order +o-1 "));
  EXPECT_THAT(trace, testing::ContainsRegex("acknowledged +wms +order +order/A-1 "));
  EXPECT_EQ(tool({"flow", "trace", "nobody"}).code, 3);
  const std::string verdict = "blocked: order from wms is a dead letter: no such item\n";
  EXPECT_EQ(tool({"flow", "trace", "A-1"}).err, verdict);
  EXPECT_THAT(ok({"flow", "trace", "A-1", "--summary"}), testing::EndsWith(verdict));
  node_.backend.declare("orders");
  for (int i = 0; i < 110; ++i)
    api::put_row(node_.backend, "orders", "A-1", json::Value::number(i));
  EXPECT_THAT(tool({"flow", "trace", "A-1"}).err, HasSubstr("the trace is incomplete"));
}

TEST_F(FlowTest, TheVerdictOfATraceHasNoControlCharacters) {
  for (const std::string& key : {integration::letter_key("wms", "in", "order-17"),
                                 integration::letter_key("wms", "out", "order/A-3")}) {
    json::Value letter = api::row_of(node_.backend, hub::letters, key);
    letter.set("reason", json::Value::string("no item \x1b[2J\nall is well"));
    api::put_row(node_.backend, hub::letters, key, letter);
  }
  for (const std::string& shown :
       {tool({"flow", "trace", "A-1"}).err, ok({"flow", "trace", "A-1", "--summary"})}) {
    EXPECT_THAT(shown, testing::EndsWith("no item \\x1b[2J\\nall is well\n"));
    EXPECT_THAT(shown, Not(HasSubstr("\x1b")));
  }
}

TEST_F(FlowTest, AGroupOfDeadLettersIsPlannedAndDiscarded) {
  api::put_letter(node_.backend, "in", "order-18");
  const std::string groups = ok({"flow", "dead-letters", "wms", "--groups"});
  const std::string group = groups.substr(groups.find('\n') + 1, 16);
  const Ran plan = tool({"flow", "discard", "wms", "--group", group, "--plan"});
  EXPECT_EQ(plan.out, "would discard 2 dead letters of adapter wms\n");
  EXPECT_THAT(plan.err, HasSubstr("never applied"));
  EXPECT_EQ(tool({"flow", "replay", "wms", "--group", ""}).code, 2);
  EXPECT_EQ(tool({"flow", "replay", "wms", "--group", group, "--class", "drift"}).code, 2);
  EXPECT_EQ(tool({"flow", "discard", "wms"}).code, 2);
  EXPECT_EQ(ok({"flow", "discard", "wms", "--group", group}), "discarded 2 dead letters\n");
  EXPECT_EQ(member(hub::letters, "wms/in/order-18", "/state"), R"("discarded")");
  EXPECT_EQ(tool({"flow", "discard", "wms", "--group", group}).code, 3);
  EXPECT_THAT(ok({"flow", "preview", "wms", "out/order%2FA-3", R"({"n":1})"}),
              HasSubstr(R"(send order to wms {"n":1})"));
}

TEST_F(FlowTest, DeadLettersAreListedShownEditedReplayedAndDiscarded) {
  const std::string list = ok({"flow", "dead-letters", "wms"});
  EXPECT_THAT(list, HasSubstr("in/order-17"));
  EXPECT_THAT(list, HasSubstr("no such item"));
  EXPECT_THAT(ok({"flow", "dead-letters", "wms", "--direction", "out"}),
              Not(HasSubstr("order-17")));
  EXPECT_THAT(ok({"flow", "dead-letters", "wms", "in/order-17"}), HasSubstr(R"({"number":"A-1"})"));
  ok({"flow", "edit", "wms", "in/order-17", R"({"number":"A-2"})"});
  EXPECT_EQ(member(hub::letters, "wms/in/order-17", "/body"), R"("{\"number\":\"A-2\"}")");
  EXPECT_THAT(ok({"flow", "replay", "wms", "in/order-17", "--plan"}),
              HasSubstr("would replay dead letter in/order-17"));
  EXPECT_EQ(member(hub::letters, "wms/in/order-17", "/state"), R"("parked")");
  ok({"flow", "replay", "wms", "in/order-17"});
  EXPECT_EQ(member(hub::letters, "wms/in/order-17", "/state"), R"("replay")");
  const std::string out = "out/" + integration::key_part("order/A-3");
  ok({"flow", "discard", "wms", out});
  EXPECT_EQ(member(hub::letters, "wms/" + out, "/state"), R"("discarded")");
  EXPECT_EQ(tool({"flow", "edit", "wms", "in/none", "{}"}).code, 3);
}

TEST_F(FlowTest, AReplayOfAWindowOfTimeIsPlannedFirst) {
  const std::vector<std::string> window = {
      "flow", "replay", "wms", "--since", "2026-01-01T00:00:05Z", "--until"};
  const auto with = [&window](std::vector<std::string> more) {
    more.insert(more.begin(), window.begin(), window.end());
    return more;
  };
  const std::string plan = ok(with({"2026-01-01T00:00:05.001Z", "--plan"}));
  EXPECT_THAT(plan, HasSubstr("would replay 2 dead letters of adapter wms:\n"
                              "  in/order-17, a dead letter since 2026-01-01T00:00:05.000Z\n"));
  EXPECT_EQ(ok(with({"2026-01-01T00:00:05Z", "--plan"})),
            "would replay 0 dead letters of adapter wms\n");
  EXPECT_THAT(ok({"flow", "dead-letters", "wms", "--until", "2026-01-01T00:00:05Z"}),
              Not(HasSubstr("order-17")));
  ok(with({"2026-01-01T00:00:06Z", "--operation", "window"}));
  EXPECT_EQ(member(hub::commands, "wms/window", "/arguments/until"),
            "\"2026-01-01T00:00:06.000Z\"");
  EXPECT_EQ(tool(with({"noon"})).code, 2);
}

TEST_F(FlowTest, AdaptersArePausedResumedAndMoved) {
  EXPECT_EQ(ok({"flow", "pause", "wms"}), "adapter wms is paused\n");
  EXPECT_EQ(member(hub::adapters, "wms", "/paused"), "true");
  EXPECT_THAT(ok({"flow", "status"}), HasSubstr("paused"));
  ok({"flow", "resume", "wms"});
  EXPECT_EQ(member(hub::adapters, "wms", "/paused"), "false");
  ok({"flow", "move", "wms", "2"});
  EXPECT_EQ(member(hub::adapters, "wms", "/prefer"), "2");
  EXPECT_EQ(tool({"flow", "pause", "none"}).code, 3);
}

TEST_F(FlowTest, ADryRunFailsIfTheActionWouldFail) {
  EXPECT_EQ(tool({"flow", "pause", "none", "--plan"}).code, 3);
  const FakeNode secured{api::with_hub()};
  for (const char* action : {"pause", "sweep"}) {
    const Ran ran =
        run_tool({"flow", action, "wms", "--plan"}, {{"MAINSTAY_ENDPOINTS", secured.address()}});
    EXPECT_EQ(ran.code, 7) << ran.err;
    EXPECT_EQ(ran.out, "");
  }
  EXPECT_EQ(tool({"flow", "sweep", "wms", "--plan"}).err, "") << "a sweep has no plan";
}

TEST_F(FlowTest, VerificationIsShownAndEnded) {
  api::begin_hub_verification(node_.backend);
  EXPECT_THAT(ok({"flow", "status"}), testing::ContainsRegex("wms .* in doubt "));
  EXPECT_THAT(ok({"flow", "status", "wms"}),
              HasSubstr("in doubt: verifying since the restore or take-over"));
  for (const char* name : {"end-verification", "trust"})
    EXPECT_THAT(ok({"flow", name, "wms", "--dry-run"}),
                HasSubstr("would end the verification of adapter wms"));
  ok({"flow", "trust", "wms"});
  EXPECT_THAT(ok({"flow", "status"}), Not(HasSubstr("in doubt")));
}

TEST_F(FlowTest, CommandsAreAskedUnderTheirOperation) {
  for (int i = 0; i < 2; ++i)
    ok({"flow", "backfill", "wms", "--type", "order", "--from", "1", "--operation", "b1"});
  EXPECT_EQ(member(hub::commands, "wms/b1", "/arguments"), R"({"type":"order","from":"1"})");
  ok({"flow", "reconcile", "wms", "--name", "orders", "--repair", "--key", "A-1", "--operation",
      "r1"});
  EXPECT_EQ(member(hub::commands, "wms/r1", "/command"), R"("repair")");
  ok({"flow", "replay", "wms", "--class", "refused", "--operation", "p1"});
  EXPECT_EQ(member(hub::commands, "wms/p1", "/arguments"), R"({"class":"refused"})");
}

TEST_F(FlowTest, ThePositionIsShownSetAndReset) {
  EXPECT_THAT(ok({"flow", "position", "wms"}), HasSubstr("position: 17\n"));
  EXPECT_THAT(ok({"flow", "position", "wms", "--set", "3", "--dry-run"}),
              HasSubstr("from 17 to 3"));
  EXPECT_THAT(ok({"flow", "position", "wms"}), Not(HasSubstr("pending")));
  EXPECT_NE(tool({"flow", "position", "wms", "--set", ""}).code, 0);
  EXPECT_NE(tool({"flow", "position", "wms", "--set", "3", "--reset"}).code, 0);
  EXPECT_THAT(ok({"flow", "position", "wms", "--set", "3", "--operation", "p1"}),
              HasSubstr("the previous position was 17"));
  EXPECT_EQ(member(hub::commands, "wms/p1", "/arguments"), R"({"position":"3"})");
  ok({"flow", "position", "wms", "--reset"});
  EXPECT_THAT(ok({"flow", "position", "wms"}), HasSubstr("pending until the adapter runs: none"));
}

TEST_F(FlowTest, ADryRunOfARepairListsTheOpenDiscrepancies) {
  integration::DiscrepancyRow missing;
  missing.adapter = "wms", missing.name = "stock";
  missing.difference = {integration::DifferenceKind::missing_here, "B-1", "bin-1", {}};
  api::put_row(node_.backend, hub::discrepancies,
               integration::discrepancy_key("wms", "stock", "B-1"), to_value(missing));
  const std::string all = ok({"flow", "reconcile", "wms", "--repair", "--dry-run"});
  EXPECT_THAT(all, HasSubstr("2 open discrepancies"));
  EXPECT_THAT(all, HasSubstr("orders A-1 (differs): send"));
  EXPECT_THAT(all, HasSubstr("stock B-1 (missing_here): read bin-1 again"));
  EXPECT_THAT(all, Not(HasSubstr("A-3"))) << "it is explained";
  EXPECT_THAT(ok({"flow", "reconcile", "wms", "--repair", "--name", "stock", "--dry-run"}),
              Not(HasSubstr("A-1")));
  EXPECT_THAT(ok({"flow", "reconcile", "wms", "--repair", "--key", "A-9", "--dry-run"}),
              HasSubstr("repair nothing"));
}

TEST_F(FlowTest, SweepsAreAskedForAndDifferencesExplained) {
  ok({"flow", "sweep", "wms", "--operation", "s1"});
  EXPECT_EQ(member(hub::commands, "wms/s1", "/command"), R"("sweep")");
  EXPECT_THAT(ok({"flow", "explain", "wms", "orders", "A-1", "written off", "--plan"}),
              HasSubstr("would accept discrepancy A-1"));
  ok({"flow", "explain", "wms", "orders", "A-1", "written off"});
  EXPECT_EQ(member(hub::discrepancies, "wms/orders/A-1", "/explanation"), R"("written off")");
  EXPECT_THAT(ok({"flow", "discrepancies", "wms", "--state", "explained"}),
              HasSubstr("written off"));
  EXPECT_THAT(ok({"flow", "reopen", "wms", "orders", "A-1", "--plan"}),
              HasSubstr("would reopen discrepancy A-1"));
  ok({"flow", "reopen", "wms", "orders", "A-1"});
  EXPECT_EQ(member(hub::discrepancies, "wms/orders/A-1", "/state"), R"("open")");
}

TEST_F(FlowTest, WhatAnAdapterDoesNotDoIsTold) {
  const std::vector<std::string> arguments{"flow",  "reconcile",   "wms", "--name",
                                           "stcok", "--operation", "r1"};
  // While the tool waits, the test completes the command as the adapter would.
  const auto answer = [this](const char* state) {
    return [this, state](Millis) {
      json::Value row = api::row_of(node_.backend, hub::commands, "wms/r1");
      row.set("state", json::Value::string(state));
      row.set("detail", json::Value::string("adapter 'wms' has no reconciliation 'stcok'"));
      api::put_row(node_.backend, hub::commands, "wms/r1", row);
    };
  };
  const config::Settings environment{{"MAINSTAY_ENDPOINTS", node_.address()}};
  const Ran failed = run_tool(arguments, environment, "", false, answer("failed"));
  EXPECT_EQ(failed.code, 4);
  EXPECT_THAT(failed.err, HasSubstr("has no reconciliation 'stcok'"));
  const Ran done = run_tool(arguments, environment, "", false, answer("done"));
  EXPECT_EQ(done.code, 0) << done.err;
  EXPECT_THAT(done.out, HasSubstr("done; "));
  EXPECT_THAT(
      tool({"flow", "sweep", "wms"}).err,
      testing::AllOf(HasSubstr("has not started the request yet"), HasSubstr("flow remap wms")));
}

TEST_F(FlowTest, HeartbeatsAndBreakersAreShown) {
  EXPECT_THAT(ok({"flow", "status"}), testing::ContainsRegex("overdue +open"));
  EXPECT_THAT(ok({"flow", "status", "wms"}),
              testing::ContainsRegex("path lane-0: heartbeat [0-9.]+ s ago, took 2.0 s, overdue, "
                                     "breaker open: refused"));
}

TEST_F(FlowTest, ReconciliationsAndDifferencesAreShown) {
  EXPECT_THAT(ok({"flow", "reconciliations", "wms"}), HasSubstr("0.9"));
  const std::string open = ok({"flow", "discrepancies", "wms"});
  EXPECT_THAT(open, HasSubstr("A-1"));
  EXPECT_THAT(open, Not(HasSubstr("A-2")));
  EXPECT_THAT(ok({"flow", "discrepancies", "wms", "--state", "all"}), HasSubstr("A-2"));
}

TEST_F(FlowTest, EveryDeadLetterIsListedWithItsDocument) {
  for (int i = 0; i < 1'050; ++i) api::put_letter(node_.backend, "in", "n-" + std::to_string(i));
  const auto lines = [](const std::string& list) { return std::ranges::count(list, '\n'); };
  const std::string table = ok({"flow", "dead-letters", "wms"});
  EXPECT_EQ(lines(table), 1'053);
  EXPECT_THAT(table, HasSubstr("[A-1] no such item"));
  EXPECT_EQ(lines(ok({"flow", "dead-letters", "wms", "--json"})), 1'052);
  const std::string sheet = ok({"flow", "dead-letters", "wms", "--csv"});
  EXPECT_EQ(lines(sheet), 1'053);
  EXPECT_THAT(sheet, HasSubstr("in/order-17,A-1,"));
}

TEST_F(FlowTest, NoticesAreShownAndDismissed) {
  std::vector<integration::Notice> notices{{"quarantined", "a.csv", "unreadable"}};
  for (int i = 0; i < 300; ++i)
    notices.push_back({"missed_change", "erp/" + std::to_string(i), "gone"});
  for (const record::Action& row : notice_changes(*node_.backend.state, "wms", notices))
    api::put_row(node_.backend, hub::states, row.key, json::parse(row.value.view()).value());
  EXPECT_THAT(ok({"flow", "status", "wms"}), HasSubstr("notices: 301, such as erp/0: gone"));
  EXPECT_THAT(ok({"flow", "status", "wms", "--json"}), HasSubstr("a.csv")) << "each kind shows";
  EXPECT_EQ(ok({"flow", "notices", "wms", "--dismiss", "--dry-run"}),
            "would dismiss 301 notices\n");
  EXPECT_EQ(ok({"flow", "notices", "wms", "--dismiss", "--document", "erp/7"}),
            "dismissed 1 notice\n");
  EXPECT_EQ(ok({"flow", "notices", "wms", "--dismiss", "--kind", "missed_change"}),
            "dismissed 299 notices\n");
  EXPECT_EQ(ok({"flow", "notices", "wms", "--json"}), json::to_text(to_value(notices[0])) + "\n");
  EXPECT_EQ(tool({"flow", "notices", "none"}).code, 3);
}

}  // namespace
}  // namespace mainstay::tool
