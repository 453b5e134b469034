// Written against release 0.7.0. It uses what that release added to the supported headers.
#include <cstdio>

#include "actors/kit/service.hpp"
#include "actors/kit/supervisor.hpp"
#include "runtime/actor/actor.hpp"
#include "runtime/actor/sandbox.hpp"
#include "runtime/base/assert.hpp"
#include "runtime/record/author.hpp"

namespace {

using namespace mainstay;
using actor::Json;
using actor::Turn;

// Lends tools, and takes them back after a minute.
actor::Kind make_loan() {
  actor::Kind loan{"loan"};
  loan.on("lend", [](Turn& turn) {
    if (turn.get("people", turn.key).is_null()) turn.refuse("the person is unknown");
    if (turn.body.flag("later", false)) turn.retry_later("the store is closed");
    const Decimal quantity = turn.body.decimal("quantity");
    turn.post("tools", quantity, {{"at", turn.settings.text("store")}}, {{"at", turn.key}});
    turn.put("slips", turn.id, {{"since", turn.now}});
    turn.patch("slips", turn.id, {{"open", true}});
    turn.set_timer("end/early", turn.sent_at);
    turn.cancel_timer("end/early");
    turn.set_timer("end", Millis{60'000}, {{"slip", turn.id}});
    turn.count("loans");
    turn.state.set("held", turn.balance("tools", {{"at", turn.key}}));
    turn.reply(turn.state);
  });
  loan.on("end", [](Turn& turn) {
    ASSERT(turn.list("slips").at(turn.body.text("slip")).time("since") < turn.now);
    turn.remove("slips", turn.body.text("slip"));
    turn.send("loan", "all", "tally");
    turn.state = nullptr;
  });
  loan.on("tally", [](Turn& turn) {
    if (turn.initial) turn.log("an old record");
    turn.state = {{"ended", turn.state.integer("ended", 0) + 1}, {"last", turn.sender}};
  });
  return loan;
}

void runs_an_actor() {
  actor::Sandbox sandbox;
  sandbox.declare("people");
  sandbox.declare("slips");
  sandbox.declare("tools",
                  Json::parse(R"({"kind":"ledger","ledger":{"dimensions":["at"],"scale":0}})"));
  sandbox.post("tools", "in",
               Json::parse(R"({"quantity":9,"from":{"at":"SHOP"},"to":{"at":"H1"}})"));
  sandbox.start(make_loan(), Json::parse(R"({"values":{"store":"H1"}})"));
  sandbox.put("people", "li", true);
  ASSERT(sandbox.call("loan", "li", "lend", {{"quantity", 2}}, "L-1").at("held").dump() == "2");
  ASSERT(sandbox.balance("tools", {{"at", "H1"}}).to_string() == "7");
  ASSERT(sandbox.get("slips", "L-1").time("since") <= sandbox.now());
  sandbox.run(Millis{61'000});
  ASSERT(sandbox.get("loan", "all").text("last") == "loan/li");
  ASSERT(sandbox.view().find_record("loan", "all") && sandbox.get("slips", "L-1").is_null());

  sandbox.remove("people", "li");
  try {
    sandbox.call("loan", "li", "lend");
    ASSERT(false);
  } catch (const actor::Sandbox::Refused& refused) {
    ASSERT(refused.code == Errc::conflict);
  }
  sandbox.send("loan", "li", "lend", {{"quantity", 1}});
  ASSERT(sandbox.dead_letters("loan").at(0).text("method") == "lend");
  sandbox.put("people", "li", true);
  sandbox.retry_dead_letters("loan");
  sandbox.run();
  ASSERT(sandbox.dead_letters("loan").empty() && sandbox.problem().empty());
}

void names_an_author() {
  const record::Author author{.kind = record::AuthorKind::person, .name = "li", .note = "trial 7"};
  ASSERT(author.is_caller() && record::check_note(author.note) &&
         to_string(author.kind) == "person");
  record::Record row;
  row.author = record::encode_author(author);
  ASSERT(record::decode_author(row.author.view()) == author);
}

}  // namespace

// This only has to compile and link.
caf::actor spawn_helper(service::Self& self, kit::ChildSpec& child) {
  child.optional = true;
  return self.spawn<caf::detached>([] {});
}

int main(int argc, char**) {
  if (argc > 1) return actor::serve({make_loan()});
  runs_an_actor();
  names_an_author();
  std::puts("code for 0.7.0 works");
}
