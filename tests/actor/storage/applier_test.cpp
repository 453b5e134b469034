#include "actors/storage/applier.hpp"

#include <filesystem>
#include <fstream>
#include <set>
#include <thread>

#include <gtest/gtest.h>

#include "actors/storage/copier.hpp"
#include "actors/storage/log_writer.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "tests/actor/storage/storage_fixture.hpp"

namespace mainstay::storage {
namespace {

using namespace std::chrono_literals;

class ApplierTest : public StorageTest {
 protected:
  void start(std::uint64_t snapshot_entries = 1'000'000, std::uint64_t bytes_max = 512ULL << 20,
             NodeId node = NodeId{1}, consensus::Membership membership = one_member()) {
    writer = spawn<LogWriter>(store->log(), metrics, shared, listeners, fatal());
    if (!copier) copier = spawn<Copier>(store->records(), listeners);
    ApplierOptions options;
    options.node = node;
    options.boot = BootId{7};
    options.membership = std::move(membership);
    options.retention = replica::retention_for(snapshot_entries, 16ULL << 30);
    options.retention.bytes_min = options.retention.bytes_max = bytes_max;
    options.holds_return = holds_return;
    options.snapshot = store->log().snapshot();
    options.log_first = store->log().first_index();
    options.log_entries = store->records().applied() + 1 - options.log_first;
    options.log_bytes = log_before;
    options.sync_every = 100ms;
    options.wall_millis = [this, began = now()] {
      return static_cast<std::uint64_t>((wall_at_start + now() - began) / 1ms);
    };
    options.log_writer = writer;
    options.copier = copier;
    applier = spawn<Applier>(options, store->records(), metrics, shared, listeners, fatal());
    settle();
  }

  void log_and_apply(consensus::Index from, consensus::Index to, std::uint64_t origin = 1,
                     std::uint64_t boot = 7) {
    for (consensus::Index i = from; i <= to; ++i) {
      const consensus::Entry entry = put_entry(i, NodeId{origin}, BootId{boot});
      send_to(writer, persist_of(i, {entry}));
      send_to(applier, ApplyEntries{{entry}});
    }
    settle();
  }

  // Stages another node's snapshot at entry 40, and switches the log to it.
  consensus::SnapshotMeta stage_another_nodes() {
    TestStore maker{2};
    std::vector<consensus::Entry> entries;
    for (consensus::Index i = 1; i <= 40; ++i)
      entries.push_back(put_entry(i, NodeId{2}, BootId{7}));
    EXPECT_TRUE(maker->records().apply(entries));
    consensus::SnapshotMeta made = *maker->records().make_snapshot(one_member());
    const auto data = maker->records().read_snapshot_chunk(made.id, 0, made.bytes);
    EXPECT_TRUE(store->records().stage_chunk(made, 0, *data));
    EXPECT_TRUE(store->records().finish_staging(made));
    WritePersist install;
    install.persist.mark = {1, 1, 40};
    install.persist.snapshot = made;
    send_to(writer, std::move(install));
    settle();
    return made;
  }

  // Acts as the snapshot copier. It waits for the applier's request, makes the copy and reports it.
  void make_the_copy(fixtures::Inbox<CopySnapshot, PruneSnapshots>& copies) {
    run_for(200ms);
    ASSERT_EQ(copies.take<CopySnapshot>().size(), 1u);
    send_to(applier, SnapshotCopied{store->records().copy_snapshot()});
    settle();
  }

  void follow(consensus::Index index, consensus::EntryKind kind, std::string payload = "") {
    consensus::Entry entry = put_entry(index, NodeId{1}, BootId{7});
    entry.kind = kind;
    entry.payload = Bytes{std::move(payload)};
    send_to(writer, persist_of(index, {entry}));
    send_to(applier, ApplyEntries{{entry}});
    run_for(500ms);
  }

  // Starts a node that keeps 100 log entries and has already discarded the first 100.
  void start_with_cut_log() {
    start(100);
    log_and_apply(1, 200);
    run_for(500ms);
    ASSERT_EQ(store->log().first_index(), 101u);
  }

  void plan_upgrade() {
    shared->upgrading = shared->upgrade_ahead = true;
    run_for(500ms);
  }

  caf::actor writer;
  caf::actor copier;
  std::uint64_t log_before = 0;
  Millis wall_at_start{0};
  Millis holds_return{0};
};

TEST_F(ApplierTest, WhatIsQueuedIsAppliedInOneGoAndToldOnce) {
  start();
  log_and_apply(1, 5);
  ASSERT_EQ(applied.size(), 1u);
  EXPECT_EQ(applied[0].index, 5u);
  ASSERT_EQ(outcomes.size(), 1u);
  EXPECT_EQ(outcomes[0].index, 5u);
  EXPECT_EQ(outcomes[0].term, 1u);
  EXPECT_FALSE(outcomes[0].jumped);
  ASSERT_EQ(outcomes[0].outcomes.size(), 5u);
  EXPECT_EQ(outcomes[0].outcomes[4].sequence, 5u);
  EXPECT_EQ(shared->applied, 5u);
  EXPECT_EQ(shared->revision, 5u);
}

TEST_F(ApplierTest, ReadersSeeWhatItAppliesBeforeATickWritesIt) {
  start();
  const std::uint64_t empty = store->records().bytes_used();
  log_and_apply(1, 5);
  EXPECT_EQ(store->records().read().value()->state().counters().applied_index, 5U);
  EXPECT_EQ(store->records().bytes_used(), empty);
  run_for(200ms);
  EXPECT_GT(store->records().bytes_used(), empty);
}

TEST_F(ApplierTest, AWriteWakesTheWatchesOfItsCollectionAndASnapshotWakesAll) {
  start();
  const auto own = shared->watches.add({record::system_collection::audit}, [] {});
  const auto other = shared->watches.add({"other"}, [] {});
  own->is_armed = other->is_armed = true;
  log_and_apply(1, 1);
  EXPECT_FALSE(own->is_armed);
  EXPECT_TRUE(other->is_armed);
  send_to(applier, InstallSnapshot{stage_another_nodes()});
  settle();
  EXPECT_FALSE(other->is_armed);
}

TEST_F(ApplierTest, ARestartedApplierShowsWhatTheRecordsSay) {
  start();
  log_and_apply(1, 5);
  stop(applier);
  shared = std::make_shared<SharedState>();
  start();
  EXPECT_EQ(shared->applied, 5u);
  EXPECT_EQ(shared->revision, 5u);
}

TEST_F(ApplierTest, ItSyncsAtItsNodesMomentOfTheWallClock) {
  wall_at_start = 1010ms;
  start(1'000'000, 512ULL << 20, NodeId{3});
  Millis wall = wall_at_start;
  consensus::Index last = 0;
  const auto next_sync = [&] {
    ++last;
    log_and_apply(last, last);
    for (; shared->durable_applied < last && wall < 2s; ++wall) run_for(1ms);
    return wall.count();
  };
  EXPECT_EQ(next_sync(), 1075);
  EXPECT_EQ(next_sync(), 1175);
  wall_at_start += 20ms;  // The wall clock jumps forward.
  wall += 20ms;
  EXPECT_EQ(next_sync(), 1295);
  EXPECT_EQ(next_sync(), 1375);
}

TEST_F(ApplierTest, OutcomesOfOthersAreNotOurs) {
  start();
  log_and_apply(1, 1, 2, 7);
  log_and_apply(2, 2, 1, 8);  // This entry is from an earlier boot of this node.
  for (const OwnOutcomes& event : outcomes) EXPECT_TRUE(event.outcomes.empty());
  EXPECT_EQ(shared->applied, 2u);
}

TEST_F(ApplierTest, ACheckEntryGivesTheStateHash) {
  start();
  log_and_apply(1, 1);
  consensus::Entry check;
  check.index = 2;
  check.term = 1;
  check.kind = consensus::EntryKind::check;
  send_to(applier, ApplyEntries{{check}});
  settle();
  ASSERT_EQ(applied.back().checks.size(), 1u);
  EXPECT_EQ(applied.back().checks[0].index, 2u);
  EXPECT_NE(applied.back().checks[0].hash, Hash128{});
}

TEST_F(ApplierTest, TheLogIsForgottenWithoutASnapshot) {
  start_with_cut_log();
  log_and_apply(201, 1000);
  run_for(500ms);
  EXPECT_EQ(failures, std::vector<std::string>{});
  EXPECT_EQ(store->log().first_index(), 901u);
  EXPECT_EQ(metrics.snapshots_made.value(), 0);
  EXPECT_TRUE(store.snapshots().empty());
}

TEST_F(ApplierTest, LargeEntriesDoNotFillTheLog) {
  start(1'000'000, 20 * put_entry(100, NodeId{1}, BootId{7}).bytes());
  log_and_apply(1, 200);
  run_for(500ms);
  EXPECT_EQ(store->log().first_index(), 181u);
}

TEST_F(ApplierTest, ARestartDoesNotForgetHowLongTheLogIs) {
  start();
  log_and_apply(1, 100);
  stop(applier);
  stop(writer);
  log_before = 100'000;
  start(1'000'000, 20'000);
  run_for(500ms);
  EXPECT_EQ(store->log().first_index(), 81u);
}

TEST_F(ApplierTest, MembersAndServicesHoldTheLog) {
  start(10);
  shared->needed_from = 100;
  shared->holds.hold("backup", 150);
  shared->holds.hold("audit", 200);
  log_and_apply(1, 250);
  run_for(500ms);
  EXPECT_EQ(store->log().first_index(), 100u);
  shared->needed_from = 0;
  run_for(500ms);
  EXPECT_EQ(store->log().first_index(), 150u);
  shared->holds.hold("backup", 0);
  run_for(500ms);
  EXPECT_EQ(store->log().first_index(), 200u);
  shared->log_used = 5ULL << 30;
  run_for(200ms);
  EXPECT_EQ(store->log().first_index(), 241u) << "up to a bound";
}

TEST_F(ApplierTest, NobodyHoldsTheLastOfTheDisk) {
  start(10);
  shared->needed_from = 1;
  shared->on_trial = true;
  log_and_apply(1, 250);
  run_for(500ms);
  EXPECT_EQ(store->log().first_index(), 1u);
  shared->disk_low = true;
  run_for(200ms);
  EXPECT_EQ(store->log().first_index(), 241u);
}

TEST_F(ApplierTest, AfterAStartTheLogWaitsUntilAllHoldsAreKnown) {
  holds_return = 60s;
  start(10);
  shared->holds.hold("one service", 150);
  log_and_apply(1, 250);
  run_for(500ms);
  EXPECT_EQ(store->log().first_index(), 1u);
  shared->holds.hold_for_all("all services", 120);
  run_for(500ms);
  EXPECT_EQ(store->log().first_index(), 120u);
}

TEST_F(ApplierTest, AFileForAnOlderMemberHoldsTheLogAndIsRemovedAfterUse) {
  start_with_cut_log();
  shared->snapshot_wanted = true;
  run_for(500ms);
  ASSERT_EQ(store->log().snapshot().index, 200u);
  EXPECT_EQ(store->log().snapshot().membership, one_member());
  shared->snapshot_wanted = false;
  shared->served.note(200, MonotonicTime{});
  log_and_apply(201, 500);
  run_for(60s);
  EXPECT_EQ(store->log().first_index(), 201u);
  EXPECT_EQ(store.snapshots().size(), 1u);
  shared->served.forget_before(MonotonicTime::max());
  run_for(31s);
  EXPECT_EQ(store->log().snapshot().index, 0u);
  EXPECT_EQ(store->log().first_index(), 401u);
  EXPECT_TRUE(store.snapshots().empty());
  EXPECT_EQ(metrics.snapshots_made.value(), 1);
}

TEST_F(ApplierTest, AStartWithAnUnknownUpgradePlanOrdersNoCopy) {
  start_with_cut_log();
  shared->upgrading = true;
  run_for(500ms);
  EXPECT_EQ(metrics.snapshots_made.value(), 0);
  EXPECT_EQ(shared->rollback_point, RollbackPoint::missing);
}

// A rollback needs the snapshot and the log after it to undo what the upgraded release has applied.
TEST_F(ApplierTest, AnUpgradeKeepsASnapshotAndTheLogAfterItUntilItEnds) {
  start_with_cut_log();
  plan_upgrade();
  ASSERT_EQ(store->log().snapshot().index, 200u);
  EXPECT_EQ(shared->rollback_point, RollbackPoint::ready);
  stop(applier);
  stop(writer);
  shared = std::make_shared<SharedState>();
  shared->on_trial = true;
  start(100);
  log_and_apply(201, 500);
  run_for(60s);
  EXPECT_EQ(store->log().snapshot().index, 200u);
  EXPECT_EQ(store->log().first_index(), 201u);
  shared->on_trial = false;
  run_for(500ms);
  EXPECT_EQ(store->log().first_index(), 401u);
  EXPECT_TRUE(store.snapshots().empty());
}

TEST_F(ApplierTest, AnUpgradeKeepsAWholeLogInsteadOfASnapshot) {
  start(100);
  log_and_apply(1, 20);
  plan_upgrade();
  log_and_apply(21, 300);
  run_for(500ms);
  EXPECT_EQ(store->log().first_index(), 1u);
  EXPECT_EQ(shared->rollback_point, RollbackPoint::ready);
  EXPECT_EQ(metrics.snapshots_made.value(), 0);
}

TEST_F(ApplierTest, AnUpgradeLearnsThatItsSnapshotDoesNotFit) {
  start_with_cut_log();
  store.disk_bytes = 0;
  plan_upgrade();
  EXPECT_EQ(shared->rollback_point, RollbackPoint::no_space);
  store.disk_bytes = 1ULL << 30;
  run_for(31s);
  EXPECT_EQ(shared->rollback_point, RollbackPoint::ready);
  EXPECT_EQ(failures, std::vector<std::string>{});
}

TEST_F(ApplierTest, ADowngradeCutsTheLogAndReplacesTheSnapshotOnceAllIsConverted) {
  using consensus::EntryKind;
  start(100);
  log_and_apply(1, 5);
  follow(6, EntryKind::version, wire::encode(record::VersionChange{1, 2}));
  EXPECT_EQ(store->needed_version(), 2U) << "cut for releases that know only version 2";
  plan_upgrade();
  ASSERT_EQ(store->log().snapshot().index, 6U);
  follow(7, EntryKind::version, wire::encode(record::VersionChange{2, 1}));
  log_and_apply(8, 200);
  run_for(500ms);
  ASSERT_EQ(store->records().newest_row_version(), 2U);
  EXPECT_EQ(store->log().snapshot().index, 6U);
  follow(201, EntryKind::check);
  EXPECT_EQ(store->log().snapshot().index, 201U);
  EXPECT_EQ(store.snapshots().size(), 1U);
  EXPECT_EQ(store->needed_version(), 1U);
}

// The test acts as the snapshot copier, so it controls when the copy finishes.
TEST_F(ApplierTest, ApplyingGoesOnDuringACopyAndTheSnapshotHasTheMembershipOfItsEntry) {
  fixtures::Inbox<CopySnapshot, PruneSnapshots> slow{*this};
  copier = slow.handle();
  start(100);
  log_and_apply(1, 150);
  shared->snapshot_wanted = true;
  run_for(200ms);
  ASSERT_EQ(slow.take<CopySnapshot>().size(), 1u);
  auto copied = store->records().copy_snapshot();
  ASSERT_TRUE(copied);
  EXPECT_EQ(copied->index, 150u);

  consensus::Entry change;
  change.index = 151;
  change.term = 1;
  change.kind = consensus::EntryKind::membership;
  consensus::Membership next = one_member();
  consensus::Member second;
  second.id = NodeId{2};
  next.members.push_back(second);
  change.membership = std::make_shared<const consensus::Membership>(next);
  send_to(writer, persist_of(151, {change}));
  send_to(applier, ApplyEntries{{change}});
  log_and_apply(152, 400);
  run_for(500ms);
  EXPECT_EQ(shared->applied, 400u);
  EXPECT_TRUE(slow.take<CopySnapshot>().empty()) << "one copy at a time";
  EXPECT_EQ(metrics.snapshots_made.value(), 0);

  send_to(applier, SnapshotCopied{std::move(copied)});
  settle();
  EXPECT_EQ(failures, std::vector<std::string>{});
  EXPECT_EQ(store->log().snapshot().index, 150u);
  EXPECT_EQ(store->log().snapshot().membership, one_member()) << "not the one of entry 151";
  EXPECT_EQ(store->log().first_index(), 151u) << "nothing that the snapshot lacks is forgotten";
}

TEST_F(ApplierTest, ACopyThatFailedIsTriedAgainLater) {
  fixtures::Inbox<CopySnapshot, PruneSnapshots> slow{*this};
  copier = slow.handle();
  start(100);
  log_and_apply(1, 150);
  shared->snapshot_wanted = true;
  for (const Errc why : {Errc::busy, Errc::storage_full}) {
    run_for(200ms);
    EXPECT_EQ(slow.take<CopySnapshot>().size(), 1u);
    send_to(applier, SnapshotCopied{fail(why, "no copy")});
    run_for(29s);
    EXPECT_TRUE(slow.take<CopySnapshot>().empty());
    run_for(1s);
  }
  make_the_copy(slow);
  EXPECT_EQ(failures, std::vector<std::string>{});
  EXPECT_EQ(store->log().snapshot().index, 150u);
  EXPECT_EQ(store->log().first_index(), 51u);
}

TEST_F(ApplierTest, ASnapshotThatIsLostIsMadeAgainWhenSomebodyNeedsIt) {
  start(100);
  log_and_apply(1, 150);
  shared->snapshot_wanted = true;
  run_for(500ms);
  shared->snapshot_wanted = false;
  const consensus::SnapshotMeta lost = store->log().snapshot();
  ASSERT_EQ(lost.index, 150u);
  send_to(applier, SnapshotLost{"another"});
  run_for(500ms);
  EXPECT_EQ(store->log().snapshot(), lost);
  send_to(applier, SnapshotLost{lost.id});
  run_for(500ms);
  EXPECT_EQ(store->log().snapshot().index, 0u) << "nobody is offered it";
  log_and_apply(151, 160);
  shared->snapshot_wanted = true;
  run_for(500ms);
  EXPECT_EQ(store->log().snapshot().index, 160u);
}

// After a node has installed a snapshot, its log begins after that snapshot, and it no longer has
// the snapshot's file.
TEST_F(ApplierTest, ALeaderMakesTheSnapshotThatAMemberCannotDoWithout) {
  start();
  send_to(applier, InstallSnapshot{stage_another_nodes()});
  run_for(500ms);
  ASSERT_EQ(failures, std::vector<std::string>{});
  ASSERT_EQ(store->log().first_index(), 41u);
  ASSERT_EQ(store->log().snapshot().index, 0u);
  EXPECT_EQ(checks, std::vector<std::string>{""}) << "its rows are read soon";

  shared->snapshot_wanted = true;
  run_for(1000ms);
  EXPECT_EQ(store->log().snapshot().index, 40u);
  EXPECT_EQ(store->log().first_index(), 41u);
  EXPECT_EQ(metrics.snapshots_made.value(), 1) << "one is enough, even if the wish stays";
}

TEST_F(ApplierTest, AReaderWhoStaysDelaysAnInstallationAndDoesNotEndTheProcess) {
  start();
  const consensus::SnapshotMeta made = stage_another_nodes();
  auto view = store->records().read();
  std::thread reader{[&] {
    const auto deadline = std::chrono::steady_clock::now() + 10s;
    // A read that starts during an attempt to install the snapshot blocks until the attempt ends.
    // Release the view after two attempts have failed.
    for (int attempts = 0; attempts < 2 && std::chrono::steady_clock::now() < deadline;) {
      const auto began = std::chrono::steady_clock::now();
      const auto other = store->records().read();
      if (!other || std::chrono::steady_clock::now() - began > 20ms) ++attempts;
    }
    view->reset();
  }};
  send_to(applier, InstallSnapshot{made});
  settle();
  reader.join();
  EXPECT_EQ(failures, std::vector<std::string>{});
  EXPECT_EQ(shared->applied, 40u);
}

TEST_F(ApplierTest, AShortLogIsLeftAlone) {
  start(1000);
  log_and_apply(1, 200);
  run_for(500ms);
  EXPECT_EQ(metrics.snapshots_made.value(), 0);
  EXPECT_EQ(store->log().first_index(), 1u);
}

// A node that installed a snapshot without a membership would not know the members of its cluster.
TEST_F(ApplierTest, WithoutAMembershipThereIsNoSnapshot) {
  start(100, 512ULL << 20, NodeId{1}, {});
  shared->snapshot_wanted = true;
  log_and_apply(1, 200);
  run_for(500ms);
  EXPECT_EQ(failures, std::vector<std::string>{});
  EXPECT_EQ(metrics.snapshots_made.value(), 0);
}

TEST_F(ApplierTest, ASnapshotThatTheDiskDoesNotTakeIsFatal) {
  start(100);
  std::filesystem::remove_all(store.path() / "snapshots");
  std::ofstream{store.path() / "snapshots"} << "in the way";
  shared->snapshot_wanted = true;
  log_and_apply(1, 200);
  run_for(150ms);
  EXPECT_FALSE(failures.empty());
}

TEST_F(ApplierTest, AStoreThatCannotApplyIsFatal) {
  start();
  consensus::Entry damaged = put_entry(1, NodeId{1}, BootId{7});
  damaged.payload = Bytes{std::string("nonsense")};
  send_to(applier, ApplyEntries{{damaged}});
  settle();
  EXPECT_EQ(failures.size(), 1u);
  EXPECT_TRUE(applied.empty());
}

}  // namespace
}  // namespace mainstay::storage
