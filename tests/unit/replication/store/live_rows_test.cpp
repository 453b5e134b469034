#include "runtime/replication/store/live_rows.hpp"

#include "runtime/base/limits.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

class LiveRowsTest : public StoreTest {
 protected:
  void SetUp() override {
    options_.free_bytes = [this](const auto&) -> Result<std::uint64_t> { return free_.load(); };
    formed();
    write_large(1);
  }
  void write_large(int records) {
    const std::string value = '"' + std::string(100 * limits::kib, 'x') + '"';
    std::vector<consensus::Entry> entries;
    for (int i = 0; i < records; ++i) {
      const std::string name = std::to_string(++last_);
      entries.push_back(batch_entry(last_, 1, {put(name, name, value)}));
    }
    run(entries);
  }
  static Result<void> read_all(LiveRows& rows) {
    return rows.read([](const StoredRow&) { return Result<void>{}; });
  }

  std::atomic<std::uint64_t> free_{1024 * limits::mib};
  consensus::Index last_ = 0;
};

TEST_F(LiveRowsTest, TheRowsAreOfOneMomentWhileTheNodeWrites) {
  const auto rows = LiveRows::open(*node_, always).value();
  std::uint64_t records = 0;
  ASSERT_TRUE(rows->read([this, &records](const StoredRow& row) {
    records += row.table == 0 ? 1 : 0;
    write_large(1);
    return Result<void>{};
  }));
  EXPECT_EQ(records, 1U);
  EXPECT_EQ(rows->count(0).value(), 1U);
  EXPECT_EQ(rows->counters().applied_index, 1U);
}

TEST_F(LiveRowsTest, AFullDiskDoesNotEndTheReading) {
  write_large(50);
  const auto rows = LiveRows::open(*node_, always).value();
  free_ = limits::mib;
  write_large(30);
  EXPECT_TRUE(read_all(*rows));
}

TEST_F(LiveRowsTest, TheReadingGivesWayWhenTheNodeStops) {
  const auto rows = LiveRows::open(*node_, always).value();
  records().end_copies();
  EXPECT_EQ(read_all(*rows).error().code, Errc::busy);
}

}  // namespace
}  // namespace mainstay::store
