#include "runtime/integration/hub/letters/letter_changes.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/reread_lab.hpp"

namespace mainstay::integration {
namespace {

TEST_F(RereadTest, TheRecordsDecideAboutMessagesThatAnOldReleaseHasForgotten) {
  live();
  expire_in_old_release();
  give(order_message("lost", "1"));
  restore();
  run();
  expect_nothing_undone();
  EXPECT_EQ(state_of("lost"), "confirmed");
  EXPECT_EQ(conflicts(), 1u) << "only an operation shows that B existed";
}

TEST_F(RereadTest, AResetPositionIsRememberedThroughRestarts) {
  live();
  expire_in_old_release();
  reset();
  definition.source->messages_max = 1;
  while (run(1) == Step::worked) continue;
  expect_nothing_undone();
  give(order_message("B", "2"));
  run();
  EXPECT_EQ(state_of("B"), "confirmed");
}

TEST_F(RereadTest, APollingAdapterWithGapsRecoversFromItsPosition) {
  use_kind(definition, "http");
  live();
  expire_in_old_release();
  restore();
  give(order_message("lost", "1"));
  LabAdapter adapter{counterpart, executioner};
  Source source{definition, epoch, adapter, cluster, random};
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(source.step());
  expect_nothing_undone();
  EXPECT_EQ(state_of("lost"), "confirmed");
  EXPECT_EQ(conflicts(), 0u);
  EXPECT_FALSE(is_recovering(cluster.state, "erp"));
}

TEST_F(RereadTest, APersonDecidesBetweenALostMessageAndAChangeAfterTheRestore) {
  live();
  give(order_message("C", "3", "lost"));
  give(order_message("A", "2", "lost"));
  restore();
  correct("C");
  run();
  EXPECT_EQ(state_of("C"), "corrected");
  EXPECT_EQ(state_of("A"), "lost") << "its correction came first";
  cluster.run(replay_letter(cluster.state, {"erp", "in/C@3"}).value());
  run();
  EXPECT_EQ(state_of("C"), "lost");
}

TEST_F(RereadTest, ARepairCreatesMissingRecordsAndLeavesTheOthers) {
  live();
  write({record::remove_action("orders", "C")});
  expire();
  command("backfill", R"({"type":"order","again":true})");
  EXPECT_EQ(state_of("A"), "corrected");
  EXPECT_EQ(state_of("C"), "changed");
}

TEST_F(RereadTest, ARepairKeepsAnEditThatWasMadeWhileItWaited) {
  live();
  expire();
  correct("C");
  command("backfill", R"({"type":"order","again":true})");
  EXPECT_EQ(state_of("C"), "corrected");
}

TEST_F(RereadTest, APollFromTheRestoredPositionKeepsALaterCorrection) {
  use_kind(definition, "http");
  definition.source->messages_max = 1;
  live();
  restore();
  correct("C");
  give(order_message("C", "3", "lost"));
  give(order_message("A", "2", "lost"));
  give(order_message("A", "3", "new"));
  run();
  EXPECT_EQ(state_of("C") + " " + state_of("A"), "corrected new");
  EXPECT_EQ(conflicts(), 1u);
  give(order_message("C", "4", "new"));
  run();
  EXPECT_EQ(state_of("C"), "new");
}

TEST_F(RereadTest, AMessageWithoutAVersionIsNotTakenForAForgottenOne) {
  restore();
  for (const char* id : {"A", "B"}) give(order_message(id, ""));
  run();
  ASSERT_GT(cluster.state.find_record("orders", "B")->version, record::restored_revisions);
  correct("A");
  expire_in_old_release();
  counterpart.messages = {order_message("A", "", "new"), order_message("B", "", "new")};
  command("sweep");
  EXPECT_EQ(state_of("A") + " " + state_of("B"), "corrected new");
  EXPECT_EQ(conflicts(), 1u);
}

}  // namespace
}  // namespace mainstay::integration
