// Tests which later message resolves a dead letter, and when a replay needs a confirmation.
#include <gmock/gmock.h>

#include "runtime/integration/hub/letters/letter_changes.hpp"
#include "runtime/integration/hub/letters/letter_groups.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/reread_lab.hpp"

namespace mainstay::integration {
namespace {

// The mapping rejects the states "odd" and "rare" until it is corrected.
struct LetterIdentityTest : RereadTest {
  LetterIdentityTest() {
    use_kind(definition, "file");
    map_orders("");
  }
  void map_orders(const std::string& more, const std::string& options = "") {
    map_states(definition, "order",
               R"({"mapping":"in","version":1,"trace":"/ids/0","tables":{"states":{"good":"good")" +
                   more + R"(}},"records":[{"collection":"orders","each":"/ids","key":".",)" +
                   options + R"("value":{"state":{"$lookup":"/state","table":"states"}}}]})");
  }
  void correct_mapping() { map_orders(R"(,"odd":"odd","rare":"rare")"); }
  // Adds a message to the external system. Its version is its position there, counted from 1.
  void send(const std::string& id, const std::string& orders, const std::string& state) {
    give({id, std::to_string(counterpart.messages.size() + 1), "order", "", "application/json",
          R"({"ids":[)" + orders + R"(],"state":")" + state + R"("})"});
  }
  LetterRow letter(const std::string& name) {
    return find_letter(cluster.state, "erp/in/" + name).value();
  }
  void replay(const std::string& name) {
    ASSERT_FALSE(cluster.run(replay_letter(cluster.state, {"erp", "in/" + name}).value()).refused);
    run();
  }
};

TEST_F(LetterIdentityTest, AnotherOrderInTheSameRowLeavesTheLetterOpen) {
  send("day.csv#1", "17", "odd");
  send("day.csv#2", "{}", "good");
  run();
  send("day.csv#1", "18", "good");
  send("day.csv#2", "19", "good");
  run();
  EXPECT_EQ(cluster.count("orders"), 2u);
  EXPECT_EQ(letter("day.csv#1@1").state, LetterState::parked);
  EXPECT_EQ(letter("day.csv#1@1").trace, "17");
  EXPECT_EQ(letter("day.csv#2@2").state, LetterState::parked) << "it has no readable key";
}

TEST_F(LetterIdentityTest, ACorrectionUnderAnyNameMustReplaceAllRecords) {
  send("a#1", "1,2", "odd");
  send("a#2", "3", "odd");
  send("b#1", "1,3", "good");
  run();
  EXPECT_EQ(letter("a#1@1").state, LetterState::parked);
  EXPECT_EQ(letter("a#2@2").state, LetterState::resolved);
  send("c#9", "2,1", "good");
  run();
  EXPECT_EQ(letter("a#1@1").state, LetterState::resolved);
}

TEST_F(LetterIdentityTest, APartialOrOlderMessageIsNoCorrection) {
  for (const auto& [order, options] :
       {std::pair{"1", R"("operation":"merge",)"}, {"2", R"("sequence":"/state",)"}}) {
    map_orders("", options);
    send("a", order, "odd");
    send("b", order, "good");
    run();
    EXPECT_EQ(state_of(order), "good");
  }
  EXPECT_EQ(letter("a@1").state, LetterState::parked);
  EXPECT_EQ(letter("a@3").state, LetterState::parked);
}

TEST_F(LetterIdentityTest, AMergeWithAllLinesIsACorrectionUnlessItsKeyIsTheRowNumber) {
  for (const std::string key : {R"("/ids/0")", R"({"$context":"id"})"}) {
    map_states(definition, "order",
               R"({"mapping":"in","version":1,"records":[
        {"collection":"orders","operation":"merge","value":{"lines":[{"$decimal":"/state"}]},"key":)" +
                   key + "}]}");
    send("a#1", "1", "odd");
    send("a#1", "1", "5");
    run();
  }
  EXPECT_EQ(letter("a#1@1").state, LetterState::resolved);
  EXPECT_EQ(letter("a#1@3").state, LetterState::parked);
}

TEST_F(LetterIdentityTest, OnlyTheReplayOfOneLetterConfirmsOverwritingALaterArrival) {
  use_kind(definition, "lab");
  send("a", "1", "odd");
  send("b", "1", "good");
  run();
  correct_mapping();
  for (int i = 0; i < 2; ++i) command("replay");
  EXPECT_EQ(state_of("1"), "good");
  EXPECT_TRUE(letter("a@1").needs_confirmation());
  EXPECT_FALSE(LetterIndex{}.open_letters(cluster.state, "erp").at(0)->replays_with_group);
  correct("1");
  replay("a@1");
  EXPECT_EQ(state_of("1"), "corrected") << "the operator has not seen this change";
  replay("a@1");
  EXPECT_EQ(state_of("1"), "odd");
  EXPECT_EQ(letter("a@1").state, LetterState::resolved);
}

TEST_F(LetterIdentityTest, ALaterArrivalCountsIfItChangedNothingOrHasExpired) {
  use_kind(definition, "lab");
  send("a", "1", "good");
  send("b", "1", "odd");
  send("c", "1", "good");
  send("d", "2", "odd");
  send("e", "2", "good");
  run();
  correct_mapping();
  replay("b@2");
  expire();
  replay("d@4");
  EXPECT_EQ(state_of("1") + state_of("2"), "goodgood");
  EXPECT_EQ(conflicts(), 2u);
}

TEST_F(LetterIdentityTest, OfTwoReplayedLettersTheLaterOneWinsInAnyOrder) {
  send("a", "1", "odd");
  send("b", "1", "rare");
  send("z", "2", "odd");
  send("y", "2", "rare");
  run();
  correct_mapping();
  command("replay");
  EXPECT_EQ(state_of("1") + state_of("2"), "rarerare");
  EXPECT_EQ(letter("b@2").state, LetterState::resolved);
}

TEST_F(LetterIdentityTest, AReplayReadsOnlyItsTruncatedMessageAgain) {
  const std::string padding(900'000, ' ');
  for (const char* order : {"1", "2", "3"}) send(order, order + padding, "odd");
  run();
  correct_mapping();
  replay("1@1");
  EXPECT_EQ(state_of("1") + state_of("2"), "odd");
  EXPECT_EQ(letter("1@1").state, LetterState::resolved);
  counterpart.messages.pop_back();
  command("replay");
  EXPECT_EQ(state_of("2"), "odd");
  EXPECT_EQ(letter("3@3").state, LetterState::parked);
  EXPECT_THAT(letter("3@3").reason, testing::EndsWith("the source no longer has it"));
}

}  // namespace
}  // namespace mainstay::integration
