#include <fmt/format.h>
#include <gmock/gmock.h>

#include "runtime/integration/hub/letters/letter_changes.hpp"
#include "runtime/integration/hub/trace/trace_summary.hpp"
#include "tests/unit/integration/hub/lane_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::ElementsAre;

struct ReusedKeysTest : LaneTest {
  ReusedKeysTest() {
    map(R"("document":{"state":"/state","at":"/_record/time"})");
    write(1, "confirmed");
  }
  void map(const std::string& fields) {
    definition.exports[0].mapping = lab_mapping(
        R"({"mapping":"m","version":1,"effects":[{"type":"t","key":{"$format":"{/id}/{/r}"},)" +
        fields + "}]}");
  }
  void put(int revision, const std::string& state) {
    cluster.advance(Millis{1'000});
    cluster.put("orders", "A", fmt::format(R"({{"id":"A","r":{},"state":"{}"}})", revision, state));
  }
  void write(int revision, const std::string& state) {
    put(revision, state);
    run();
  }
  void replay() {
    cluster.run(replay_letter(cluster.state, name).value());
    run();
  }
  std::string letter() const { return cluster.text(hub::letters, name.key(), "/state"); }
  std::string verdict() {
    const Definitions definitions{{std::make_shared<AdapterDefinition>(definition)}, {}, {}};
    LetterIndex letters;
    return summarize_trace(
               {cluster.state, definitions, letters, cluster.wall(), {}},
               [](std::string_view) { return true; }, "A")
        .verdict.status;
  }
  const LetterName name{"erp", "export/orders%2FA@unsent%2Fm"};
};

TEST_F(ReusedKeysTest, EditsUnderAUsedKeyAreOneDeadLetterUntilANewKeyIsSent) {
  write(1, "edited");
  write(1, "edited again");
  replay();
  EXPECT_EQ(letter(), "parked");
  EXPECT_EQ(cluster.count(hub::letters), 1u);
  EXPECT_EQ(verdict(), "blocked");
  write(2, "edited again");
  EXPECT_EQ(letter(), "resolved");
  EXPECT_EQ(verdict(), "done");
  EXPECT_THAT(counterpart.effects, ElementsAre("A/1", "A/2"));
}

TEST_F(ReusedKeysTest, ADiscardedOperationThatIsRequestedAgainIsADeadLetterWithAResult) {
  cluster.declare("results");
  definition.exports[0].results = "results";
  const auto result = [this] {
    return cluster.text("results", effect_key("erp", "A/2"), "/state");
  };
  const LetterName operation{"erp", letter_key("erp", "out", "A/2").substr(4)};
  counterpart.answer = [](const Effect&) { return EffectResult::failed(Verdict::refused, "no"); };
  write(2, "asked");
  cluster.run(discard_letter(cluster.state, operation, "kim", "now").value());
  counterpart.answer = nullptr;
  write(2, "asked");
  EXPECT_EQ(result(), "discarded") << "the request has not changed";
  cluster.run(record::single(record::remove_action("orders", "A")));
  write(2, "asked");
  EXPECT_EQ(result(), "parked");
  cluster.run(replay_letter(cluster.state, operation).value());
  run(Millis{30'000});
  EXPECT_EQ(result(), "acknowledged");
  EXPECT_THAT(counterpart.effects, ElementsAre("A/1", "A/2"));
}

TEST_F(ReusedKeysTest, TakingTheEditBackResolvesTheLetter) {
  write(1, "edited");
  write(1, "confirmed");
  EXPECT_EQ(letter(), "resolved");
}

TEST_F(ReusedKeysTest, AnEditIsNoticedBeforeItsKeyIsCommitted) {
  put(2, "a");
  write(2, "b");
  EXPECT_EQ(letter(), "parked");
}

TEST_F(ReusedKeysTest, ARestoredVersionIsReportedAndRevisionsSendIt) {
  write(2, "cancelled");
  write(1, "confirmed");
  replay();
  EXPECT_EQ(letter(), "parked");
  map(R"("revisions":true,"document":{"state":"/state"})");
  replay();
  EXPECT_EQ(letter(), "resolved");
  EXPECT_THAT(counterpart.effects, ElementsAre("A/1", "A/2", "A/1/1"));
}

TEST_F(ReusedKeysTest, NeitherARewriteNorANewMappingIsAChange) {
  write(1, "confirmed");
  EXPECT_EQ(verdict(), "done");
  map(R"("document":{"status":"/state"})");
  write(1, "confirmed");
  EXPECT_EQ(cluster.count(hub::letters), 0u);
}

TEST_F(ReusedKeysTest, OnlyTheTraceShowsAnEditThatAnOldReleaseDropped) {
  put(1, "edited");
  cluster.put(hub::positions, "erp/feed",
              fmt::format(R"({{"position":"{}","exports":["orders"]}})",
                          cluster.state.counters().revision));
  write(1, "edited");
  EXPECT_EQ(cluster.count(hub::letters), 0u);
  EXPECT_EQ(verdict(), "unknown");
}

TEST_F(ReusedKeysTest, OtherContentAtTheExternalSystemIsNoDelivery) {
  counterpart.answer = [](const Effect&) { return known_otherwise(EffectResult::done()); };
  write(2, "confirmed");
  EXPECT_EQ(effect("A/2", "/state"), "parked");
}

}  // namespace
}  // namespace mainstay::integration
