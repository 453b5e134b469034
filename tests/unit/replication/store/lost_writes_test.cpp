#include "runtime/replication/store/lost_writes.hpp"

#include <gtest/gtest.h>

#include "runtime/replication/store/row_export.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

class LostWritesTest : public StoreTest {
 protected:
  // This node has applied the writes "a" and "b".
  LostWritesTest() {
    formed();
    run({write_of(1, "a"), write_of(2, "b")});
  }

  static consensus::Entry write_of(consensus::Index index, const std::string& key) {
    return batch_entry(index, 1, {put(key, key, "1")});
  }

  // Receives the snapshot of another node that has applied `entries`. Returns whether the snapshot
  // lacks writes that this node has applied.
  bool snapshot_lacks_writes(const std::vector<consensus::Entry>& entries) {
    const TemporaryDirectory home;
    StoreOptions options = test_options(home.path() / "other");
    options.node = NodeId{2};
    const auto other = NodeStore::open(options, random_).value();
    EXPECT_TRUE(other->form(test_cluster, members({1, 2, 3})));
    EXPECT_TRUE(other->records().apply(entries));
    const auto made = other->records().make_snapshot(members({1, 2, 3})).value();
    const auto bytes = other->records().read_snapshot_chunk(made.id, 0, made.bytes).value();
    EXPECT_TRUE(records().stage_chunk(made, 0, bytes));
    EXPECT_TRUE(records().finish_staging(made));
    return records().staged_lacks_writes().value();
  }
};

TEST_F(LostWritesTest, ASnapshotIsComparedWithTheLastWrite) {
  EXPECT_FALSE(snapshot_lacks_writes({write_of(1, "a"), write_of(2, "b"), write_of(3, "c")}));
  EXPECT_TRUE(snapshot_lacks_writes({write_of(1, "a"), write_of(2, "x"), write_of(3, "y")}));
  EXPECT_TRUE(snapshot_lacks_writes({write_of(1, "a"), noop(2, 1), noop(3, 1)}));
  EXPECT_FALSE(snapshot_lacks_writes({write_of(1, "a")})) << "it is older, and never installed";
}

// The other node has rejected the same operation "a", so its revisions are one lower.
TEST_F(LostWritesTest, ANodeThatAppliedTheSameOperationsDifferentlyHasLostNoWrites) {
  record::Command rejected = put("a", "a", "1");
  rejected.actions.at(0).collection = "undeclared";
  const consensus::Entry first = batch_entry(1, 1, {rejected});
  EXPECT_FALSE(snapshot_lacks_writes({first, write_of(2, "b"), noop(3, 1)}));
  EXPECT_FALSE(snapshot_lacks_writes({first, write_of(2, "b"), write_of(3, "c")}));
  EXPECT_TRUE(snapshot_lacks_writes({noop(1, 1), write_of(2, "b"), noop(3, 1)}));
}

TEST_F(LostWritesTest, AMarkAppliesOnlyToItsIncarnation) {
  EXPECT_EQ(read_lost_writes(options_.directory, Incarnation{1}), "");
  ASSERT_TRUE(mark_lost_writes(options_.directory, Incarnation{1}, "why"));
  EXPECT_EQ(read_lost_writes(options_.directory, Incarnation{1}), "why");
  EXPECT_EQ(read_lost_writes(options_.directory, Incarnation{12}), "");
  write_whole(options_.directory / lost_writes_name, "");
  EXPECT_NE(read_lost_writes(options_.directory, Incarnation{1}), "");
}

TEST_F(LostWritesTest, DataThatWasSetAsideCanBeRescued) {
  ASSERT_TRUE(node_->mark_for_start_over("diverged"));
  reopen();
  const auto kept = *std::filesystem::directory_iterator{options_.directory / "evidence"};
  const auto rows = RowExport::open(kept.path());
  ASSERT_TRUE(rows) << rows.error().message;
  EXPECT_EQ((*rows)->counters().live_records, 2U);
}

}  // namespace
}  // namespace mainstay::store
