#include "runtime/replication/store/row_stream.hpp"

#include <gtest/gtest.h>

#include "runtime/base/limits.hpp"
#include "runtime/replication/store/byte_order.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

// The fixture's node sends, and `receiver_` is another node of its cluster.
class RowStreamTest : public StoreTest {
 protected:
  void SetUp() override {
    formed();
    StoreOptions options = test_options(directory_.path() / "receiver");
    options.node = NodeId{2};
    options.free_bytes = [this](const std::filesystem::path&) -> Result<std::uint64_t> {
      return free_bytes_;
    };
    receiver_ = NodeStore::open(options, random_).value();
    ASSERT_TRUE(receiver_->form(test_cluster, members({1, 2})));
    write_up_to(20);
  }

  void write_up_to(consensus::Index last, std::size_t value_bytes = 100) {
    for (consensus::Index index = records().applied() + 1; index <= last; ++index) {
      const std::string name = std::to_string(index);
      const std::string value = '"' + std::string(value_bytes, 'v') + '"';
      run({batch_entry(index, 1, {put("op-" + name, "key-" + name, value)})});
    }
  }
  std::string whole_stream() { return RowSender::open(*node_).value()->read(1U << 30).value(); }
  Errc refusal_of(const std::string& stream, consensus::Index index_min = 1) {
    const auto written = RowReceiver{receiver_->records(), index_min}.write(stream);
    EXPECT_FALSE(std::filesystem::exists(receiver_->directory() / "records.next"));
    return written ? Errc::internal : written.error().code;
  }

  std::uint64_t free_bytes_ = 1ULL << 40;
  std::unique_ptr<NodeStore> receiver_;
};

TEST_F(RowStreamTest, TheReceiverGetsTheStateOfTheBeginningWhileWritesGoOn) {
  write_up_to(30, 300 * limits::kib);
  const auto expected = rows_of((*records().read())->state());
  const auto sender = RowSender::open(*node_).value();
  RowReceiver rows{receiver_->records(), 5};
  while (!rows.complete()) {
    const std::string piece = sender->read(99'991).value();
    ASSERT_FALSE(piece.empty());
    ASSERT_TRUE(rows.write(piece));
    write_up_to(records().applied() + 1);
  }
  EXPECT_EQ(sender->read(1).value(), "");
  EXPECT_EQ(rows.snapshot().index, 30U);
  EXPECT_EQ(rows.snapshot().membership, log().start_membership());
  ASSERT_TRUE(receiver_->records().install(rows.snapshot()));
  EXPECT_EQ(rows_of((*receiver_->records().read())->state()), expected);
  EXPECT_TRUE(receiver_->records().scrub());
}

TEST_F(RowStreamTest, AChangedByteIsRejected) {
  std::string stream = whole_stream();
  stream[stream.find("vvvv")] = 'w';
  EXPECT_EQ(refusal_of(stream), Errc::corrupt);
}

// As if the sender's disk had lost a row: every other row and the stream's checksum are intact.
TEST_F(RowStreamTest, AMissingRowIsRejectedByTheStateHash) {
  std::string stream = whole_stream();
  const auto item_bytes = [&stream](std::size_t at) {
    return std::size_t{9} + get_little<std::uint32_t>(&stream[at + 1]) +
           get_little<std::uint32_t>(&stream[at + 5]);
  };
  stream.erase(item_bytes(0), item_bytes(item_bytes(0)));
  stream.resize(stream.size() - 16);
  append_hash(stream, xxh3_128(std::string_view{stream}.substr(0, stream.size() - 9)));
  const auto written = RowReceiver{receiver_->records(), 1}.write(stream);
  ASSERT_FALSE(written);
  EXPECT_NE(written.error().message.find("state hash"), std::string::npos);
}

TEST_F(RowStreamTest, AStateThatIsTooOldOrTooLargeIsRejected) {
  EXPECT_EQ(refusal_of(whole_stream(), 21), Errc::conflict);
  free_bytes_ = 0;
  EXPECT_EQ(refusal_of(whole_stream()), Errc::storage_full);
}

TEST_F(RowStreamTest, ANodeWithoutRecordsSendsNothing) {
  EXPECT_EQ(RowSender::open(*receiver_).error().code, Errc::conflict);
}

// Such a copy bypasses the page cache, which restricts how it may be written.
TEST_F(RowStreamTest, ALargeStoreIsAlsoCopiedToAFile) {
  write_up_to(40, 900 * limits::kib);
  const auto made = records().make_snapshot(members({1, 2}));
  ASSERT_TRUE(made) << to_string(made.error());
  EXPECT_GT(made->bytes, 16 * limits::mib);
  EXPECT_TRUE(records().check_snapshot(made->id));
}

}  // namespace
}  // namespace mainstay::store
