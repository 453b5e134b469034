#include <filesystem>
#include <fstream>
#include <utility>

#include <gtest/gtest.h>

#include "actors/storage/scrubber.hpp"
#include "tests/actor/storage/storage_fixture.hpp"

namespace mainstay::storage {
namespace {

using namespace std::chrono_literals;

// Node 1 has a snapshot, and node 2 fetches it. The predicate `lose` selects the frames that are
// dropped between them.
class SnapshotsTest : public StorageTest {
 protected:
  SnapshotsTest() {
    std::vector<consensus::Entry> entries;
    // The snapshot must be larger than one window of chunks.
    for (consensus::Index i = 1; i <= 8000; ++i)
      entries.push_back(put_entry(i, NodeId{1}, BootId{7}));
    const auto result = store->records().apply(entries);
    EXPECT_TRUE(result);
    snapshot = *store->records().make_snapshot(one_member());
    EXPECT_TRUE(store->log().set_snapshot(snapshot));
    EXPECT_GT(snapshot.bytes, 6 * limits::snapshot_chunk_bytes);

    auto from_source = std::make_shared<Listeners>();
    from_source->send = [this](NodeId, wire::Body body) { carry(1, target, std::move(body)); };
    from_source->scrubbed = listeners->scrubbed;
    from_source->lost = [this](SnapshotLost event) { lost.push_back(event.id); };
    scrubber = spawn<Scrubber>(Millis{24 * 3'600'000}, *store, metrics, shared, from_source);
    from_source->check = [this](CheckSnapshot request) { send_to(scrubber, std::move(request)); };
    source = spawn<Snapshots>(*store, metrics, shared, from_source, fatal(), limits::mib);
    listeners->send = [this](NodeId, wire::Body body) { carry(2, source, std::move(body)); };
    start_target(1024 * limits::mib);
  }

  // The scrubber's delayed message to itself keeps the actor alive until that message is due.
  void TearDown() override {
    StorageTest::TearDown();
    run_for(61s);
  }

  void start_target(std::uint64_t rate_bytes) {
    target = spawn<Snapshots>(*other, metrics, shared, listeners, fatal(), rate_bytes);
    settle();
  }

  void connect() { send_to(target, peer_link::PeerUp{NodeId{1}, {}, {}, {}, {}}); }

  void carry(std::uint64_t from, const caf::actor& to, wire::Body body) {
    ++frames;
    if (lose && lose(frames)) return;
    wire::Frame frame;
    frame.from = NodeId{from};
    frame.body = std::move(body);
    send_to(to, peer_link::FrameReceived{std::move(frame)});
  }

  // Makes node 2 fetch a stream of rows that are at least as recent as entry 100.
  void pull_rows() {
    std::vector<consensus::Entry> entries;
    for (consensus::Index i = store->log().last_index() + 1; i <= 8000; ++i)
      entries.push_back(put_entry(i, NodeId{1}, BootId{7}));
    consensus::Persist persist;
    persist.entries = std::move(entries);
    ASSERT_TRUE(store->log().write({&persist}));
    ASSERT_TRUE(store->log().settle());
    send_to(target, PullSnapshot{{100, 1, {}, "rows-1-1", 0, {}}, NodeId{1}});
  }

  TestStore other{2};
  consensus::SnapshotMeta snapshot;
  caf::actor scrubber;
  caf::actor source;
  caf::actor target;
  std::vector<std::string> lost;
  int frames = 0;
  std::function<bool(int)> lose;
};

TEST_F(SnapshotsTest, FetchesStagesAndVerifies) {
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  settle();
  ASSERT_EQ(pulled.size(), 1u);
  EXPECT_TRUE(pulled[0].ok);
  ASSERT_TRUE(other->records().install(snapshot));
  EXPECT_EQ(other->records().applied(), 8000u);
  EXPECT_TRUE(other->records().scrub());
}

TEST_F(SnapshotsTest, AFailedListingDoesNotStopTheNode) {
  const std::filesystem::path directory = store.snapshots().at(0).parent_path();
  const std::filesystem::path aside = directory.string() + ".aside";
  std::filesystem::rename(directory, aside);
  EXPECT_FALSE(store->records().drop_staged(0));
  run_for(3s);
  std::filesystem::rename(aside, directory);
  EXPECT_EQ(failures, std::vector<std::string>{});
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  settle();
  ASSERT_EQ(pulled.size(), 1u);
  EXPECT_TRUE(pulled[0].ok);
}

// If two old snapshots left no disk space for the incoming one, the transfer could never succeed.
TEST_F(SnapshotsTest, OldOnesMakeRoomForTheOneThatIsFetched) {
  for (consensus::Index i = 1; i <= 3; ++i) {
    const std::vector<consensus::Entry> entry{put_entry(i, NodeId{1}, BootId{7})};
    ASSERT_TRUE(other->records().apply(entry));
    const auto made = other->records().make_snapshot(one_member());
    ASSERT_TRUE(made);
    ASSERT_TRUE(other->log().set_snapshot(*made));
  }
  lose = [](int) { return true; };
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  settle();
  EXPECT_EQ(other.snapshots().size(), 3u) << "the disk has room";
  const std::uint64_t one = std::filesystem::file_size(other.snapshots().at(0));
  other.disk_bytes = snapshot.bytes + one;
  send_to(target, PullSnapshot{snapshot, NodeId{3}});
  settle();
  EXPECT_EQ(other.snapshots().size(), 1u);
  other.disk_bytes = snapshot.bytes;
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  settle();
  EXPECT_EQ(other.snapshots().size(), 0u);
}

TEST_F(SnapshotsTest, WhatTheLogHasLedPastIsFetchedNoFurtherAndLeavesNothing) {
  lose = [](int frame) { return frame > 6; };
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  run_for(2s);
  ASSERT_GT(other->records().staged_bytes(snapshot.id), 0u);
  ASSERT_TRUE(pulled.empty());
  shared->applied = snapshot.index;
  run_for(2s);
  EXPECT_EQ(other->records().staged_bytes(snapshot.id), 0u);
  ASSERT_EQ(pulled.size(), 1u);
  EXPECT_FALSE(pulled[0].ok);
}

// Every chunk is transferred exactly as it was read from the damaged file. Only the checksum of the
// entire snapshot reveals the damage.
TEST_F(SnapshotsTest, ADamagedFileIsNotOfferedForEver) {
  std::fstream file{store.snapshots().at(0), std::ios::binary | std::ios::in | std::ios::out};
  file.seekp(static_cast<std::streamoff>(snapshot.bytes / 2));
  file << "damage" << std::flush;
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  settle();
  ASSERT_EQ(pulled.size(), 1u);
  EXPECT_FALSE(pulled[0].ok);
  EXPECT_TRUE(lost.empty());
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  settle();
  EXPECT_EQ(lost, std::vector<std::string>{snapshot.id});
}

// A repeated fetch does not prove that the file is damaged. The fetching node may have restarted,
// or its own disk may be faulty.
TEST_F(SnapshotsTest, AWholeFileStaysOfferedToWhoeverFetchesItAgain) {
  for (int times = 0; times < 2; ++times) {
    send_to(target, PullSnapshot{snapshot, NodeId{1}});
    settle();
    std::filesystem::remove_all(other.path() / "records.next");
  }
  EXPECT_EQ(pulled.size(), 2u);
  EXPECT_TRUE(lost.empty());
}

TEST_F(SnapshotsTest, AFileThatIsGoneIsNotOfferedForEver) {
  std::filesystem::remove(store.snapshots().at(0));
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  settle();
  ASSERT_EQ(pulled.size(), 1u);
  EXPECT_FALSE(pulled[0].ok);
  ASSERT_FALSE(lost.empty());
  EXPECT_EQ(lost[0], snapshot.id);
}

TEST_F(SnapshotsTest, FetchesNoFasterThanAllowed) {
  start_target(limits::mib);
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  const auto seconds = static_cast<int>(snapshot.bytes / limits::mib);
  run_for(std::chrono::seconds{seconds} - 500ms);
  EXPECT_TRUE(pulled.empty());
  run_for(2s);
  ASSERT_EQ(pulled.size(), 1u);
  EXPECT_TRUE(pulled[0].ok);
}

TEST_F(SnapshotsTest, WhatIsBeingFetchedIsShown) {
  lose = [](int frame) { return frame > 6; };
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  run_for(10s);
  EXPECT_TRUE(shared->served.holds(snapshot.index));
  run_for(40s);
  EXPECT_FALSE(shared->served.holds(snapshot.index));
}

TEST_F(SnapshotsTest, LostChunksAreAskedForAgain) {
  lose = [](int frame) { return frame % 7 == 5; };
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  run_for(30s);
  ASSERT_EQ(pulled.size(), 1u);
  EXPECT_TRUE(pulled[0].ok);
}

TEST_F(SnapshotsTest, ASourceThatIsGoneIsGivenUp) {
  lose = [](int frame) { return frame > 6; };
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  run_for(14s);
  EXPECT_TRUE(pulled.empty());
  run_for(3s);
  ASSERT_EQ(pulled.size(), 1u);
  EXPECT_FALSE(pulled[0].ok);
  // When the source is reachable again, the transfer resumes after the bytes that are already
  // staged.
  const std::uint64_t staged = other->records().staged_bytes(snapshot.id);
  EXPECT_GT(staged, 0u);
  lose = nullptr;
  frames = 0;
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  settle();
  ASSERT_EQ(pulled.size(), 2u);
  EXPECT_TRUE(pulled[1].ok);
}

TEST_F(SnapshotsTest, AnUnknownSnapshotIsRefused) {
  snapshot.id = "0000000000000001-00000001-00000000000000000000000000000000";
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  settle();
  ASSERT_EQ(pulled.size(), 1u);
  EXPECT_FALSE(pulled[0].ok);
}

TEST_F(SnapshotsTest, ADiskThatFailsIsFatal) {
  // A directory with the name of the target file makes open() fail, even for root.
  std::filesystem::create_directory(other.path() / "snapshots" / (snapshot.id + ".part"));
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  settle();
  ASSERT_FALSE(failures.empty());
  EXPECT_TRUE(pulled.empty());
}

TEST_F(SnapshotsTest, StreamedRowsAreStagedAlthoughFramesGetLost) {
  lose = [](int frame) { return frame % 7 == 5; };
  connect();
  pull_rows();
  run_for(30s);
  ASSERT_EQ(pulled.size(), 1u);
  ASSERT_TRUE(pulled[0].ok);
  EXPECT_EQ(pulled[0].snapshot.id, "rows-1-1");
  ASSERT_TRUE(other->records().install(pulled[0].snapshot));
  EXPECT_EQ(other->records().applied(), 8000u);
  EXPECT_TRUE(other->records().scrub());
  EXPECT_GT(metrics.snapshot_bytes_received.value(), 0);
}

TEST_F(SnapshotsTest, AFailedListingOnlyEndsTheTransfer) {
  ASSERT_TRUE(other->records().apply(std::vector{put_entry(1, NodeId{1}, BootId{7})}));
  ASSERT_TRUE(other->records().make_snapshot(one_member()));
  const std::filesystem::path directory = other.snapshots().at(0).parent_path();
  std::filesystem::remove_all(directory);
  std::ofstream{directory} << "This file cannot be listed.";
  connect();
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  run_for(1s);
  pull_rows();
  run_for(1s);
  const auto ample = std::exchange(other.disk_bytes, 0);  // The node lists files to remove.
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  run_for(1s);
  EXPECT_EQ(failures, std::vector<std::string>{});
  ASSERT_EQ(pulled.size(), 3u);
  EXPECT_FALSE(pulled[0].ok || pulled[1].ok || pulled[2].ok);

  other.disk_bytes = ample;
  std::filesystem::remove(directory);
  std::filesystem::create_directory(directory);
  send_to(target, PullSnapshot{snapshot, NodeId{1}});
  run_for(5s);
  ASSERT_EQ(pulled.size(), 4u);
  EXPECT_TRUE(pulled[3].ok);
}

TEST_F(SnapshotsTest, ANodeThatDoubtsItsRecordsStreamsNothing) {
  shared->records_doubted = true;
  pull_rows();
  settle();
  ASSERT_EQ(pulled.size(), 1u);
  EXPECT_FALSE(pulled[0].ok);
}

TEST_F(SnapshotsTest, FailedTransfersAreRetriedLessAndLessOften) {
  const auto offer = [this] {
    send_to(target, PullSnapshot{{100, 1, {}, "rows-1-1", 0, {}}, NodeId{1}});
  };
  shared->records_doubted = true;
  pull_rows();
  std::size_t answered = 0;
  for (int heartbeat = 0; heartbeat < 1200; ++heartbeat) {
    run_for(50ms);
    if (std::exchange(answered, pulled.size()) != pulled.size()) offer();
  }
  EXPECT_GE(pulled.size(), 8u);
  EXPECT_LE(pulled.size(), 14u);
  shared->records_doubted = false;
  run_for(15s);
  ASSERT_FALSE(pulled.empty());
  EXPECT_TRUE(pulled.back().ok);
}

TEST_F(SnapshotsTest, ALackOfSpaceIsShownUntilATransferSucceeds) {
  const auto shown = std::make_shared<std::string>();
  const Snapshots::ShowProblem show = [shown](const std::string& why) { *shown = why; };
  target = spawn<Snapshots>(*other, metrics, shared, listeners, fatal(), 1024 * limits::mib, show);
  settle();
  const std::uint64_t disk_bytes = other.disk_bytes;
  other.disk_bytes = 1;
  pull_rows();
  run_for(5s);
  EXPECT_NE(shown->find("does not fit on this node's disk"), std::string::npos) << *shown;
  other.disk_bytes = disk_bytes;
  send_to(target, PullSnapshot{{100, 1, {}, "rows-1-2", 0, {}}, NodeId{1}});
  run_for(30s);
  EXPECT_EQ(*shown, "");
}

TEST_F(SnapshotsTest, AStreamEndsWithItsConnectionAndLeavesNothing) {
  lose = [](int frame) { return frame > 6; };
  pull_rows();
  settle();
  ASSERT_TRUE(std::filesystem::exists(other.path() / "records.next"));
  send_to(target, peer_link::PeerDown{NodeId{1}, {}, {}, "gone"});
  settle();
  ASSERT_EQ(pulled.size(), 1u);
  EXPECT_FALSE(pulled[0].ok);
  EXPECT_FALSE(std::filesystem::exists(other.path() / "records.next"));
}

TEST_F(SnapshotsTest, ASourceThatNeverConnectedIsGivenUpQuickly) {
  lose = [](int) { return true; };
  pull_rows();
  run_for(3s);
  ASSERT_EQ(pulled.size(), 1u);
  EXPECT_FALSE(pulled[0].ok);
}

TEST_F(SnapshotsTest, ASourceThatDisconnectedBeforeTheOfferIsGivenUpQuickly) {
  lose = [](int) { return true; };
  connect();
  send_to(target, peer_link::PeerDown{NodeId{1}, {}, {}, "gone"});
  pull_rows();
  run_for(3s);
  ASSERT_EQ(pulled.size(), 1u);
  EXPECT_FALSE(pulled[0].ok);
}

TEST_F(SnapshotsTest, ASourceThatConnectsLateAndAnswersSlowlyIsKept) {
  lose = [](int) { return true; };
  pull_rows();
  run_for(2s);
  connect();
  run_for(5s);
  lose = nullptr;
  run_for(10s);
  ASSERT_EQ(pulled.size(), 1u);
  EXPECT_TRUE(pulled[0].ok);
}

TEST_F(SnapshotsTest, WatchesTheFreeSpace) {
  EXPECT_GT(shared->disk_free, 0u);
  EXPECT_GT(metrics.disk_free.value(), 0);
}

}  // namespace
}  // namespace mainstay::storage
