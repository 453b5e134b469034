#include "runtime/operations/region/settle.hpp"

#include "runtime/cluster/mail.hpp"
#include "runtime/record/rows.hpp"
#include "tests/unit/operations/region/linked_regions.hpp"

namespace mainstay::region {
namespace {

class SettleTest : public LinkedRegions {
 protected:
  SettleTest() {
    north.must(writing("drafts", "k", R"({"by": "north"})"));
    wait(second);
    south.must(writing("drafts", "k", R"({"by":"south"})"));
    exchange();
    conflict = north.conflicts().at(0);
  }
  record::Conflict conflict;
};

TEST_F(SettleTest, AConflictShowsBothValues) {
  const json::Value shown = json::parse(conflict_with_values(north.state, conflict)).value();
  EXPECT_EQ(json::find(shown, "/loser/region")->text(), "north");
  EXPECT_EQ(json::find(shown, "/loser/value/by")->text(), "north");
  EXPECT_EQ(json::find(shown, "/current/value/by")->text(), "south");
}

TEST_F(SettleTest, EachConflictOfAnActorNamesItsCall) {
  namespace mail = cluster::mail;
  const std::string receipts = mail::collection_of("drafts");
  north.must(record::declaration("", receipts, mail::declaration));
  exchange();
  for (const std::string operation : {"first", "second"}) {
    const mail::Row receipt =
        mail::receipt_of({mail::call_name("A", operation), "", "reserve"}, "{}", north.now);
    record::Command turn = writing("drafts", "A", '"' + operation + '"');
    record::append(turn, writing(receipts, receipt.name, to_text(receipt)));
    north.must(turn);
  }
  wait(second);
  south.must(writing("drafts", "A", R"("after the take-over")"));
  exchange();
  for (const TestRegion* region : {&north, &south}) {
    EXPECT_EQ(region->conflicts().size(), 3U);
    for (const record::Conflict& one : region->conflicts()) {
      const json::Value shown = json::parse(conflict_with_values(region->state, one)).value();
      ASSERT_EQ(shown.find("call") != nullptr, one.key == "A");
      if (one.key != "A") continue;
      EXPECT_EQ(json::find(shown, "/call/method")->text(), "reserve");
      EXPECT_EQ(*json::find(shown, "/call/operation"), *json::find(shown, "/loser/value"));
    }
  }
}

TEST_F(SettleTest, TakingRequiresTheVersionThatTheOperatorSaw) {
  const record::Version version = north.state.find_record("drafts", "k").value().version;
  EXPECT_EQ(plan_take(north.state, conflict, version - 1).refusal.value().reason, "record_changed");
  carry_out(north, plan_take(north.state, conflict, version));
  exchange();
  EXPECT_EQ(south.state.find_record("drafts", "k").value().value.view(), R"({"by": "north"})");
  EXPECT_THAT(south.conflicts(), testing::IsEmpty());
}

TEST_F(SettleTest, DroppingKeepsTheWinner) {
  carry_out(south, plan_drop(south.state, conflict));
  exchange();
  EXPECT_EQ(north.state.find_record("drafts", "k").value().value.view(), R"({"by":"south"})");
  EXPECT_THAT(north.conflicts(), testing::IsEmpty());
}

}  // namespace
}  // namespace mainstay::region
