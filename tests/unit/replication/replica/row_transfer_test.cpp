#include "runtime/replication/replica/row_transfer.hpp"

#include <gtest/gtest.h>

#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::replica {
namespace {

// The fixture's node sends its rows to node 2 in chunks of 2000 bytes.
class RowTransferTest : public store::StoreTest {
 protected:
  static constexpr NodeId source{1}, receiver{2};

  void SetUp() override {
    formed();
    write_more();
    store::StoreOptions options = store::test_options(directory_.path() / "receiver");
    options.node = receiver;
    other_ = store::NodeStore::open(options, random_).value();
    ASSERT_TRUE(other_->form(store::test_cluster, store::members({1, 2})));
    server_.emplace(*node_, Millis{1000});
    fetch_.emplace(other_->records(), consensus::SnapshotMeta{3, 1, {}, "rows-1-1", 0, {}}, source,
                   now_, ChunkWindowOptions{.chunk_bytes = 2000});
  }

  void write_more() {
    for (int times = 0; times < 30; ++times) {
      const consensus::Index index = records().applied() + 1;
      const std::string name = std::to_string(index);
      run({store::batch_entry(index, 2,
                              {store::put(name, name, '"' + std::string(500, 'v') + '"')})});
    }
  }
  // Requests one window of chunks from the sender, and passes them to the receiver.
  Result<void> exchange() {
    for (const wire::SnapshotRequest& request : fetch_->requests())
      if (const auto chunk = server_->answer(receiver, request, now_))
        TRY(fetch_->take(source, *chunk, now_));
    return {};
  }

  MonotonicTime now_;
  std::unique_ptr<store::NodeStore> other_;
  std::optional<RowServer> server_;
  std::optional<RowFetch> fetch_;
};

TEST_F(RowTransferTest, LostChunksAreSentAgainAndTheResultDescribesTheReceivedState) {
  for (int round = 0; round < 1000 && !fetch_->complete(); ++round) {
    for (const wire::SnapshotRequest& request : fetch_->requests())
      server_->answer(receiver, request, now_);
    ASSERT_TRUE(fetch_->wake(now_ += Millis{1000}));
    ASSERT_TRUE(exchange());
  }
  ASSERT_TRUE(fetch_->complete());
  const consensus::SnapshotMeta expected{30, 2, log().start_membership(), "rows-1-1", 0, {}};
  EXPECT_EQ(fetch_->snapshot(), expected);
}

TEST_F(RowTransferTest, ASilentReceiverLosesItsStream) {
  ASSERT_TRUE(exchange());
  server_->expire(now_ + Millis{1000});
  ASSERT_TRUE(exchange());
  EXPECT_FALSE(server_->is_idle());
  server_->expire(now_ + Millis{1001});
  EXPECT_TRUE(server_->is_idle());
  EXPECT_EQ(exchange().error().code, Errc::unavailable);
}

TEST_F(RowTransferTest, AStreamEndsWhenTheStoreCloses) {
  ASSERT_TRUE(exchange());
  records().end_copies();
  server_->expire(now_);
  EXPECT_EQ(exchange().error().code, Errc::unavailable);
}

class FullDiskTransferTest : public RowTransferTest {
 protected:
  FullDiskTransferTest() {
    options_.free_bytes_min = options_.free_bytes_resume = 64 * limits::mib;
    options_.free_bytes = [](const std::filesystem::path&) { return Result<std::uint64_t>{0}; };
  }
};

TEST_F(FullDiskTransferTest, AStreamUnderWritesNeedsNoSpaceAtItsSource) {
  for (int round = 0; round < 1000 && !fetch_->complete(); ++round) {
    ASSERT_TRUE(exchange());
    write_more();
  }
  ASSERT_TRUE(fetch_->complete());
  EXPECT_EQ(fetch_->snapshot().index, 30U);
}

TEST_F(RowTransferTest, TheSourceLearnsThatItsRowsWereRejected) {
  wire::SnapshotChunk chunk = server_->answer(receiver, fetch_->requests().at(0), now_).value();
  std::string data{chunk.data.view()};
  data.at(data.find("vvvv")) = 'w';
  chunk.crc32c = crc32c(data);
  chunk.data = Bytes{std::move(data)};
  EXPECT_EQ(fetch_->take(source, chunk, now_).error().code, Errc::corrupt);
  EXPECT_FALSE(server_->take_doubt());
  EXPECT_FALSE(server_->answer(receiver, fetch_->farewell(), now_));
  EXPECT_TRUE(server_->take_doubt());
}

}  // namespace
}  // namespace mainstay::replica
