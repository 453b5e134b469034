#include "runtime/replication/store/rehearsal.hpp"

#include "runtime/replication/wire/codec.hpp"
#include "tests/next/form.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

class RehearsalTest : public StoreTest {
 protected:
  RehearsalTest() {
    options_.apply.forms = {};
    formed();
  }

  // Appends and applies entries up to index `last`, with timestamps one minute apart.
  void work(consensus::Index last) {
    for (consensus::Index i = records().applied() + 1; i <= last; ++i)
      run({batch_entry(i, 1, {put("op-" + std::to_string(i), std::to_string(i % 7), "1")},
                       1'700'000'000'000 + i * 60'000)});
  }
  void forget_log() {
    ASSERT_TRUE(records().sync());
    ASSERT_TRUE(log().compact(records().applied()));
  }
  void make_snapshot() {
    ASSERT_TRUE(log().set_snapshot(records().make_snapshot(members({1, 2, 3})).value()));
  }
  Result<Staged> stage() { return stage_rehearsal(*node_, always); }
  Result<record::Counters> rehearse_with(record::RecordForms forms) {
    StoreOptions later = options_;
    later.apply.forms = forms;
    return rehearse(later, random_, 1);
  }
  bool has_copy() const { return std::filesystem::exists(options_.directory / "rehearsal"); }
};

TEST_F(RehearsalTest, AWholeLogIsAppliedFromItsBeginning) {
  work(5);
  make_snapshot();
  work(20);
  const Staged staged = stage().value();
  EXPECT_EQ(staged.entries, 20U);
  EXPECT_EQ(staged.end, (*records().read())->state().counters());
  work(25);
  EXPECT_EQ(rehearse_with({}).value(), staged.end);
}

TEST_F(RehearsalTest, ElseTheLogBehindTheSnapshotWhichStaysAsItIs) {
  work(12);
  make_snapshot();
  forget_log();
  work(20);
  const Staged staged = stage().value();
  EXPECT_EQ(staged.entries, 8U);
  EXPECT_EQ(rehearse_with({}).value(), staged.end);
  EXPECT_TRUE(records().check_snapshot(log().snapshot().id));
}

TEST_F(RehearsalTest, AReleaseThatAppliesDifferentlyPrintsAnotherLine) {
  work(20);
  const Staged staged = stage().value();
  options_.apply.window_ms = 1'000;
  EXPECT_NE(rehearsed_line(rehearse_with({}).value()), rehearsed_line(staged.end));
}

TEST_F(RehearsalTest, TheLineIsWhatEveryReleaseLooksFor) {
  EXPECT_EQ(rehearsed_line({.applied_index = 7, .stamp = {}, .hash = {1, 255}}),
            "behind entry 7 the state hash is 000000000000000100000000000000ff\n");
}

TEST_F(RehearsalTest, TheCopyGoesToTheNewestVersionAndBack) {
  work(20);
  const Staged staged = stage().value();
  EXPECT_EQ(rehearse_with(next::forms).value(), staged.end);
  EXPECT_EQ(records().version(), 1U);
}

TEST_F(RehearsalTest, AClusterBelowTheFloorMustBeFinalizedFirst) {
  options_.apply.forms = record::known_forms();
  reopen();
  work(3);
  ASSERT_TRUE(stage());
  EXPECT_EQ(rehearse(options_, random_).error().message,
            "the cluster has version 1, but this release needs version 5 or later. Run `mainstay "
            "upgrade finalize`, and then start the upgrade again");
  consensus::Entry change = noop(4, 1);
  change.kind = consensus::EntryKind::version;
  change.payload = Bytes{wire::encode(record::VersionChange{1, record::version_floor})};
  run({change});
  const Staged staged = stage().value();
  EXPECT_EQ(rehearse(options_, random_).value(), staged.end);
}

TEST_F(RehearsalTest, AVersionWithoutAWayBackIsFound) {
  work(20);
  ASSERT_TRUE(stage());
  static constexpr std::array<record::RecordForm, 1> one_way{
      {{next::take_form, record::same_form.leave}}};
  EXPECT_EQ(rehearse_with(one_way).error().message,
            "the rollback test failed: converting the records to cluster version 2 and back to "
            "version 1 changed them");
}

TEST_F(RehearsalTest, WaitsForASnapshotThatTheLogReachesBackTo) {
  work(12);
  forget_log();
  EXPECT_EQ(stage().error().code, Errc::busy);
  make_snapshot();
  EXPECT_EQ(stage().value().entries, 0U);
}

TEST_F(RehearsalTest, LeavesTheNodeItsRoom) {
  work(3);
  options_.free_bytes = [room = options_.free_bytes_resume + 1](const auto&) { return room; };
  reopen();
  EXPECT_EQ(stage().error().code, Errc::storage_full);
  EXPECT_FALSE(has_copy());
}

TEST_F(RehearsalTest, HalfACopyIsNoneAndTheNextStartRemovesIt) {
  work(3);
  EXPECT_EQ(stage_rehearsal(*node_, [] { return false; }).error().code, Errc::busy);
  EXPECT_EQ(rehearse_with({}).error().code, Errc::not_found);
  EXPECT_TRUE(has_copy());
  reopen();
  EXPECT_FALSE(has_copy());
}

}  // namespace
}  // namespace mainstay::store
