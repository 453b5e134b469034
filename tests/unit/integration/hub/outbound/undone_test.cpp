// Tests the rules of "Operations that the restore has undone" in
// docs/integration/hub-rules.md.
#include "runtime/integration/hub/outbound/undone.hpp"

#include <map>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "runtime/integration/canonical/collections.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/memory_state.hpp"
#include "runtime/record/restored.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/outbound/delivery_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

struct UndoneTest : DeliveryLab {
  // Takes a backup. Later commits play the role of the archived log, from which the restore lists
  // the outbound operations that it undoes.
  void back_up() {
    backup = cluster.state;
    cluster.on_commit = [this](const record::Command& command) {
      for (const record::Action& action : command.actions)
        if (action.collection == hub::effects)
          list_undone(backup, action.key, action.value.view(), undone);
    };
  }
  void restore() {
    cluster.state = backup;
    record::Counters counters = backup.counters();
    counters.revision = record::restored_revisions;
    cluster.state.set_counters(counters);
    for (record::Action& action : begin_verification(cluster.state, {"erp"}))
      cluster.run(record::single(std::move(action)));
    for (const auto& [key, action] : undone) cluster.run(record::single(action));
    epoch = cluster.begin("erp");
    received.clear();
  }
  void deliver(const std::string& id, const std::string& state) {
    order(id, state);
    settle();
  }
  void lose_cancellation() {
    deliver("A", "confirmed");
    back_up();
    deliver("A", "cancelled");
    restore();
    settle();
  }
  void lose_order() {
    back_up();
    deliver("A", "confirmed");
    restore();
  }
  void deliver_as_actor(const char* state) {
    record::Command command = record::single(
        put_action("orders", "A", json::parse(order_message("A", "1", state).body).value()));
    command.author = record::encode_author({record::AuthorKind::actor, "planner"});
    cluster.run(std::move(command));
    settle();
  }
  void export_postings() {
    export_with(R"({"type":"post","key":{"$format":"post/{/id}"},"document":{"state":"/state"}})");
  }
  // Returns the ordering key of each open dead letter.
  Texts reported() const {
    Texts subjects;
    scan_open(cluster.state, hub::letters, "erp",
              [&subjects](std::string_view, const json::Value& row, const record::Record&) {
                subjects.push_back(text_of(row, "subject"));
                return true;
              });
    return subjects;
  }

  record::MemoryState backup;
  std::map<std::string, record::Action> undone;
};

TEST_F(UndoneTest, ALaterRevisionIsADeadLetterWhoseReplaySendsTheRestoredContent) {
  lose_cancellation();
  EXPECT_THAT(letters(), ElementsAre("conflict"));
  EXPECT_THAT(received, IsEmpty());
  replay();
  EXPECT_THAT(received, ElementsAre("ship/A/3 confirmed"));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(UndoneTest, RepeatingTheUndoneChangeResolvesTheDeadLetter) {
  lose_cancellation();
  deliver("A", "cancelled");
  EXPECT_THAT(letters(), IsEmpty());
  EXPECT_THAT(received, IsEmpty());
}

TEST_F(UndoneTest, AnActorsChangeWaitsForTheDeadLetterButAClientsDoesNot) {
  lose_cancellation();
  deliver_as_actor("picked");
  EXPECT_THAT(received, IsEmpty());
  EXPECT_THAT(letters(), ElementsAre("conflict"));
  deliver("A", "packed");
  EXPECT_THAT(received, ElementsAre("ship/A/3 packed"));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(UndoneTest, AClientOverwritesALostObjectOnlyWithTheSameContent) {
  lose_order();
  settle();
  EXPECT_THAT(reported(), ElementsAre("A"));
  deliver("A", "draft");
  deliver("A", "picked");
  EXPECT_THAT(reported(), ElementsAre("A"));
  deliver("A", "confirmed");
  EXPECT_THAT(received, IsEmpty());
  EXPECT_THAT(reported(), IsEmpty());
}

TEST_F(UndoneTest, AReplayLetsAClientReuseALostNumber) {
  lose_order();
  deliver("A", "draft");
  replay();
  EXPECT_THAT(received, ElementsAre("ship/A/2 draft"));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(UndoneTest, AnActorThatReusesALostNumberDoesNotOverwriteThatObject) {
  lose_order();
  settle();
  deliver_as_actor("draft");
  EXPECT_THAT(received, IsEmpty());
  EXPECT_THAT(letters(), ElementsAre("conflict"));
}

TEST_F(UndoneTest, AnOperationThatTheBackupHadPlannedIsNotReported) {
  order("A");
  export_all();
  back_up();
  settle();
  restore();
  settle();
  EXPECT_THAT(received, IsEmpty());
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(UndoneTest, APostingIsReportedOnlyIfItIsRepeatedWithOtherContent) {
  export_postings();
  back_up();
  order("A", "five");
  deliver("B", "five");
  restore();
  order("A", "five");
  deliver("B", "nine");
  EXPECT_THAT(received, IsEmpty());
  EXPECT_THAT(reported(), ElementsAre("post/B"));
  EXPECT_EQ(effect("post/A", "/state"), "acknowledged");
  replay();
  EXPECT_EQ(effect("post/B", "/state"), "parked") << "it never gets the other posting's receipt";
  std::erase(counterpart.effects, "post/B");
  replay();
  EXPECT_THAT(received, ElementsAre("post/B nine"));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(UndoneTest, AFileThatTheReceiverHasCollectedIsNotWrittenAgain) {
  use_kind(definition, "file");
  order("A");
  export_all();
  back_up();
  settle();
  counterpart.effects.clear();
  restore();
  settle();
  EXPECT_THAT(received, IsEmpty());
  EXPECT_THAT(letters(), ElementsAre("conflict"));
}

TEST_F(UndoneTest, ALongListIsReportedCompletely) {
  export_postings();
  back_up();
  for (int number = 0; number < 60; ++number) order(std::to_string(number));
  settle();
  restore();
  settle();
  EXPECT_EQ(letters().size(), 60U);
}

TEST_F(UndoneTest, ADiscardedOperationIsSentOnlyByAReplay) {
  order("A");
  export_all();
  back_up();
  fail_calls(Verdict::refused);
  settle();
  ASSERT_TRUE(cluster.commit(
      discard_letter(cluster.state, {"erp", open_letter()}, "ann", time_text(cluster.wall()))
          .value()));
  restore();
  accept_calls();
  run(Millis{60'000});
  EXPECT_THAT(received, IsEmpty());
  EXPECT_THAT(letters(), ElementsAre("conflict"));
  replay();
  EXPECT_THAT(received, ElementsAre("ship/A/1 confirmed"));
}

TEST_F(UndoneTest, ASecondRestoreReportsARecordAboutWhichTheTwoClustersDisagreed) {
  lose_cancellation();
  const auto first_log = undone;
  replay();
  ASSERT_THAT(received, ElementsAre("ship/A/3 confirmed"));
  mark_disputed(first_log, undone);
  restore();
  settle();
  EXPECT_THAT(letters(), ElementsAre("conflict"));
}

TEST_F(UndoneTest, APassedTestDoesNotLiftAnUndoneHoldButAFailedOneBlocksTheLot) {
  for (const auto& one : canonical_collections())
    if (one.name != "orders") cluster.declare(one.name, one.declaration);
  definition.exports.front().collection = "lot_status";
  export_with(R"({"type":"lot","key":{"$format":"lot/{/lot}"},"revisions":true,
                  "document":{"state":"/status","result":"/result"}})");
  const auto report = [this](const char* id, const char* verdict) {
    cluster.put(
        "quality_results", id,
        fmt::format(R"({{"result":"{0}","lot":"L","characteristic":"{0}","verdict":"{1}"}})", id,
                    verdict));
    settle();
  };
  report("Q1", "passed");
  back_up();
  report("Q2", "hold");
  ASSERT_THAT(received, ElementsAre("lot/L/1 released", "lot/L/2 hold"));
  restore();
  settle();
  report("Q3", "passed");
  EXPECT_THAT(received, IsEmpty());
  report("Q4", "failed");
  EXPECT_THAT(received, ElementsAre("lot/L/3 rejected"));
  EXPECT_THAT(letters(), ElementsAre("conflict"));
}

TEST_F(UndoneTest, AnOperationThatTheLookupMissesWaitsUntilALostCallHasEnded) {
  definition.effects.settle = Millis{600'000};
  order("A");
  export_all();
  back_up();
  restore();
  run(Millis{590'000});
  EXPECT_THAT(received, IsEmpty());
  run(Millis{60'000});
  EXPECT_EQ(received.size(), 1U);
}

TEST_F(UndoneTest, WithoutSettleAnOperationThatMayBeRunningIsHeldAndLookedUpAgain) {
  definition.effects.settle.reset();
  order("A");
  export_all();
  back_up();
  restore();
  settle();
  EXPECT_EQ(cluster.text(hub::letters, "erp/" + open_letter(), "/missing"), "effects.settle");
  counterpart.effects = {"ship/A/1"};
  definition.effects.settle = Millis{2'000};
  definition.hash = "declared";
  settle();
  EXPECT_EQ(effect("ship/A/1", "/state"), "acknowledged");
  EXPECT_THAT(received, IsEmpty());
  EXPECT_THAT(letters(), IsEmpty());
}

}  // namespace
}  // namespace mainstay::integration
