#include <gmock/gmock.h>

#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/inbound/source.hpp"
#include "runtime/integration/hub/letters/letter_changes.hpp"
#include "runtime/record/version_ranges.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/pair_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::ElementsAre;

// An adapter whose external system silently ignores an operation with a key that it already has.
struct BlindAdapter final : ExtendedAdapter {
  AdapterTraits traits() const override { return {.has_effects = true, .idempotent = true}; }
  Result<std::vector<json::Value>> decode(const RawMessage&) override {
    return fail(Errc::unsupported, "");
  }
  EffectResult apply(const Effect& effect) override {
    types.emplace(effect.key, effect.type);
    if (keys.insert(effect.key).second) states.push_back(text_of(effect.document, "state"));
    last_key = effect.key;
    return EffectResult::done();
  }
  Result<bool> has_key(const Effect& effect) override {
    return types.contains(effect.key) && types[effect.key] == effect.type;
  }
  std::set<std::string> keys;
  std::map<std::string, std::string> types;
  std::vector<std::string> states;
  std::string last_key;
};

struct RevisionsTest : PairTest {
  void deliver(LabHub& region, int seconds = 1) {
    const AdapterEpoch epoch = start(region);
    Exporter exporter{definition, epoch, region, true};
    Lane lane{definition, epoch, 0, blind, region, random};
    for (int second = 0; second < seconds; ++second) {
      pass(Millis{1'000});
      drain(exporter);
      drain(lane);
    }
  }
  // Changes the order and delivers the change. Returns the revision number at the end of the
  // delivered operation's key.
  std::uint64_t change(LabHub& region, const std::string& state, int seconds = 1) {
    order(region, "A", state);
    deliver(region, seconds);
    return std::stoull(blind.last_key.substr(blind.last_key.rfind('/') + 1));
  }
  void restore(const record::MemoryState& backup) {
    north.state = backup;
    record::Counters counters = backup.counters();
    counters.revision = record::last_restore(counters.revision) + record::restored_revisions;
    north.state.set_counters(counters);
  }
  BlindAdapter blind;
};

TEST_F(RevisionsTest, RevisionsJumpOnceAfterATakeOver) {
  change(north, "a");
  pair();
  change(north, "b");
  lose_north();
  const std::uint64_t jumped = change(south, "c", 16);
  EXPECT_EQ(change(south, "d", 3), jumped + 1);
  return_north();
  deliver(south);
  hand_over(south);
  EXPECT_EQ(change(north, "e", 3), jumped + 2);
  EXPECT_THAT(blind.states, ElementsAre("a", "b", "c", "d", "e"));
  order(north, "B", "new");
  deliver(north);
  EXPECT_EQ(blind.last_key, "ship/B/1") << "nothing is lost any more";
}

TEST_F(RevisionsTest, ARecoveredMessageKeepsItsNumber) {
  pair();
  counterpart.messages = {order_message("A", "1")};
  for (LabHub* region : {&north, &south}) {
    if (region == &south) lose_north();
    Source source{definition, start(*region), adapter, *region, random};
    drain(source);
    deliver(*region, region == &south ? 16 : 1);
  }
  EXPECT_EQ(south.text(hub::effects, effect_key("erp", "ship/A/1"), "/state"), "acknowledged");
  EXPECT_THAT(blind.states, ElementsAre("confirmed"));
}

TEST_F(RevisionsTest, TwoRestoresOfOneBackupShareNoNumber) {
  const record::MemoryState backup = north.state;
  for (const char* state : {"a", "b", "c"}) {
    change(north, state);
    restore(backup);
  }
  EXPECT_THAT(blind.states, ElementsAre("a", "b", "c"));
}

TEST_F(RevisionsTest, ABookingThatWaitsThroughASecondRestoreIsBookedOnce) {
  north.declare("production_reports");
  definition.exports[0].collection = "production_reports";
  definition.exports[0].since = WallTime{};
  definition.exports[0].changed_bookings = ChangedBookings::hold;
  deliver(north);
  restore(record::MemoryState{north.state});
  north.put("production_reports", "A", R"({"id":"A","state":"a"})");
  const record::MemoryState backup = north.state;
  deliver(north, 3);
  restore(backup);
  deliver(north, 3);
  EXPECT_THAT(blind.states, ElementsAre("a"));
  EXPECT_EQ(blind.last_key, "ship/A/1");
}

TEST_F(RevisionsTest, AChangeThatWaitsThroughASecondRestoreSkipsTheLostNumbers) {
  change(north, "a");
  const record::MemoryState backup = north.state;
  change(north, "b");
  restore(backup);
  order(north, "A", "c");
  restore(record::MemoryState{north.state});
  deliver(north, 3);
  EXPECT_THAT(blind.states, ElementsAre("a", "b", "c"));

  order(north, "A", "d");
  const record::MemoryState later = north.state;
  deliver(north);
  restore(later);
  deliver(north, 3);
  EXPECT_THAT(blind.states, ElementsAre("a", "b", "c", "d")) << "the series was ahead";
}

TEST_F(RevisionsTest, AChangeThatWaitsThroughASecondRestoreIsNotMistakenForALostOne) {
  order(north, "A", "a");
  work(north);
  const record::MemoryState backup = north.state;
  order(north, "A", "b");
  work(north);
  restore(backup);
  order(north, "A", "c");
  restore(record::MemoryState{north.state});
  work(north, 3);
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/A/1", "ship/A/2", "ship/A/3"));
}

TEST_F(RevisionsTest, AChangeThatEqualsAnOvertakenRevisionIsSent) {
  use_kind(definition, "file");
  const record::MemoryState backup = north.state;
  for (const char* state : {"held", "free", "held"}) change(north, state);
  restore(backup);
  EXPECT_EQ(change(north, "held", 5), 3u);
}

TEST_F(RevisionsTest, ALookupPrecedesTheFirstRevisionEvenAfterTheVerification) {
  order(north, "A", "a");
  work(north);
  const record::MemoryState backup = north.state;
  order(north, "A", "b");
  work(north);
  restore(backup);
  order(north, "A", "c");
  work(north, 3);
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/A/1", "ship/A/2", "ship/A/3"));
}

TEST_F(RevisionsTest, ACancellationSkipsTheLostRevisionsOfAnotherType) {
  use_kind(definition, "postgres");
  definition.exports[0].mapping = lab_mapping(R"({"mapping":"m","version":1,"effects":[
      {"type":"order","when":{"value":"/state","in":["a","b","c"]},"key":"/id","revisions":true,"document":{"state":"/state"}},
      {"type":"cancel","when":{"value":"/state","in":["off"]},"key":"/id","revisions":true,"document":{"state":"/state"}}]})");
  change(north, "a");
  const record::MemoryState backup = north.state;
  change(north, "b");
  change(north, "c");
  restore(backup);
  EXPECT_EQ(change(north, "off", 60), 4U);
  EXPECT_THAT(blind.states, ElementsAre("a", "b", "c", "off"));

  change(north, "a");
  restore(backup);
  EXPECT_EQ(change(north, "off", 60), 6U) << "the lost cancellation was followed by a reopening";
}

TEST_F(RevisionsTest, AChangeThatALookupMayMistakeForALostOneWaitsForAReplay) {
  definition.exports[0].mapping = lab_mapping(R"({"mapping":"m","version":1,"effects":[
      {"type":"t","key":"/id","document":{"state":"/state"}}]})");
  pair();
  order(north, "A", "a");
  work(north);
  lose_north();
  order(south, "A", "b");
  work(south, 20);
  EXPECT_THAT(counterpart.effects, ElementsAre("A"));
  EXPECT_EQ(south.text(hub::effects, effect_key("erp", "A"), "/state"), "parked");
  south.run(replay_letter(south.state, {"erp", "out/A"}).value());
  work(south, 20);
  EXPECT_EQ(south.text(hub::effects, effect_key("erp", "A"), "/state"), "acknowledged");
  EXPECT_THAT(counterpart.effects, ElementsAre("A"));
}

TEST_F(RevisionsTest, ARewriteThatMayCorrectALostRevisionIsSentOnce) {
  for (const char* id : {"A", "B"}) order(north, id, "a");
  work(north);
  pair();
  order(north, "A", "wrong");
  work(north);
  lose_north();
  work(south, 20);
  EXPECT_EQ(counterpart.effects.size(), 3U);
  for (int write = 0; write < 2; ++write) {
    order(south, "A", "a");
    work(south, 20);
  }
  EXPECT_EQ(south.text(hub::effects, effect_key("erp", "ship/A/3"), "/document/state"), "a");
  EXPECT_THAT(counterpart.effects,
              testing::UnorderedElementsAre("ship/A/1", "ship/B/1", "ship/A/2", "ship/A/3"));
}

TEST_F(RevisionsTest, AKeyThatBothRegionsUsedForDifferentContentIsReported) {
  definition.exports[0].mapping = lab_mapping(R"({"mapping":"m","version":1,"effects":[
      {"type":"t","key":{"$format":"{/id}/1"},"document":{"state":"/state"}}]})");
  pair();
  change(north, "a");
  lose_north();
  change(south, "b", 16);
  return_north();
  deliver(south, 3);
  EXPECT_EQ(south.text(hub::letters, letter_key("erp", "export", "A/1"), "/state"), "parked");
}

TEST_F(RevisionsTest, AnExportedVersionCountsTheWrites) {
  definition.exports[0].mapping = lab_mapping(R"({"mapping":"m","version":1,"effects":[
      {"type":"t","key":"/state","document":["/_record/version",{"$context":"version"}]}]})");
  order(north, "A", "a");
  restore(record::MemoryState{north.state});
  order(north, "A", "b");
  deliver(north);
  for (const char* field : {"/document/0", "/document/1"})
    EXPECT_EQ(north.text(hub::effects, effect_key("erp", "b"), field), "2");
}

}  // namespace
}  // namespace mainstay::integration
