// Written against release 0.8.0. It uses what that release added to the supported headers.
#include <cstdio>

#include "runtime/actor/actor.hpp"
#include "runtime/actor/sandbox.hpp"
#include "runtime/base/assert.hpp"
#include "runtime/record/types.hpp"

namespace {

using namespace mainstay;
using actor::Json;
using actor::Turn;

// Looks at a bin, and asks a clerk for approval.
actor::Kind make_audit() {
  actor::Kind audit{"audit"};
  audit.on("look", [](Turn& turn) {
    const Turn::Page page = turn.list("parts", "", "", 1);
    ASSERT(page.more && !turn.list("parts", "", page.rbegin()->first).more);
    const std::map<std::string, Json> found = turn.find("parts", "by-bin", turn.key);
    const std::vector<Turn::Balance> balances = turn.balances("stock", {{"at", turn.key}});
    turn.reply({{"part", found.begin()->first},
                {"lot", balances.at(1).at.at("lot")},
                {"quantity", balances.at(1).quantity},
                {"sum", turn.balance("stock", {{"at", turn.key}})},
                {"caller", turn.caller}});
  });
  audit.on("ask", [](Turn& turn) { turn.send("audit", "clerk", "approve", turn.body, "hear"); });
  audit.on("approve", [](Turn& turn) {
    if (turn.body.integer("amount") > 10) turn.refuse("the amount is too high");
    turn.reply("approved");
  });
  audit.on("hear", [](Turn& turn) { turn.state = turn.body; });
  return audit;
}

void fill(actor::Sandbox& sandbox) {
  sandbox.declare("parts", Json::parse(R"({"indexes":[{"name":"by-bin","pointer":"/bin"}]})"));
  sandbox.declare(
      "stock", Json::parse(R"({"kind":"ledger","ledger":{"dimensions":["at","lot"],"scale":0}})"));
  sandbox.put("parts", "P-1", {{"bin", "B1"}});
  sandbox.put("parts", "P-2", {{"bin", "A4"}});
  for (const char* lot : {"L1", "L2"})
    sandbox.post("stock", lot,
                 {{"quantity", 3},
                  {"from", {{"at", "SHOP"}, {"lot", lot}}},
                  {"to", {{"at", "A4"}, {"lot", lot}}}});
}

void queries_and_answers() {
  actor::Sandbox sandbox;
  fill(sandbox);
  sandbox.start(make_audit());
  sandbox.act_as("li", "count 7", "person");
  const Json seen = sandbox.call("audit", "A4", "look");
  ASSERT(seen.text("part") == "P-2" && seen.text("lot") == "L2");
  ASSERT(seen.integer("quantity") == 3 && seen.integer("sum") == 6);
  const Json caller = seen.at("caller");
  ASSERT(caller.text("kind") == "person" && caller.text("name") == "li" &&
         caller.text("note") == "count 7");

  sandbox.act_as("scanner");
  sandbox.call("audit", "A4", "ask", {{"amount", 2}});
  ASSERT(sandbox.get("audit", "A4").text("reply") == "approved");
  sandbox.call("audit", "A4", "ask", {{"amount", 20}});
  ASSERT(sandbox.get("audit", "A4").at("error").text("code") == "conflict");
}

void describes_ranges_and_steps() {
  record::RowRange range{.kind = record::RangeKind::records, .collection = "parts", .limit = 10};
  range.match = "P-", range.after = "P-1", range.index = "", range.dimensions = {};
  record::Command command;
  command.ranges.push_back(record::RangeCheck{.range = range, .digest = {}});
  command.steps = {1};
  ASSERT(command.ranges.at(0).range == range);
  ASSERT(range.kind != record::RangeKind::balances && range.kind != record::RangeKind::index);
}

}  // namespace

int main() {
  queries_and_answers();
  describes_ranges_and_steps();
  std::puts("code for 0.8.0 works");
}
