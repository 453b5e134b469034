#include "runtime/replication/store/frozen_rows.hpp"

#include <future>
#include <map>

#include "runtime/replication/store/live_rows.hpp"
#include "tests/unit/replication/store/seeded_store.hpp"

namespace mainstay::store {
namespace {

class FrozenRowsTest : public SeededStoreTest {
 protected:
  using Rows = std::map<std::pair<std::uint8_t, std::string>, std::string>;

  FrozenRowsTest() {
    options_.free_bytes = [this](const auto&) { return Result<std::uint64_t>{free_}; };
  }
  void churn(int entries) {
    for (int i = 0; i < entries; ++i)
      submit(random_commands(4), random_.next() % 2 == 0 ? Flush::at_once : Flush::later);
  }
  std::unique_ptr<FrozenRows> freeze(std::size_t memory_bytes) {
    return FrozenRows::open(records(), memory_bytes).value();
  }
  Rows committed_rows() {
    const auto view = lmdb::Txn::begin(records().impl().env.env(), lmdb::Txn::Kind::read).value();
    Rows rows;
    for (std::uint8_t table = 0; table < FrozenRows::tables; ++table) {
      auto cursor =
          lmdb::Cursor::open(view, records().impl().tables.of(static_cast<Table>(table))).value();
      for (auto row = cursor.first().value(); row; row = cursor.next().value())
        rows[{table, std::string{row->key}}] = row->value;
    }
    return rows;
  }
  Rows read_under_writes(FrozenRows& frozen) {
    Rows rows;
    while (true) {
      const auto piece = frozen.next(1 + random_.next() % 3000).value();
      if (piece.empty()) return rows;
      for (const auto& row : piece) rows[{row.table, row.key}] += row.value;
      churn(1);
    }
  }

  std::uint64_t free_ = 1ULL << 40;
};

TEST_F(FrozenRowsTest, OverlappingCopiesShowTheirOwnMomentsInMemoryAndFromTheFile) {
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    SCOPED_TRACE(seed);
    start(seed);
    churn(25);
    const auto first = freeze(std::size_t{128} << seed);
    EXPECT_EQ(first->moment().counters.applied_index, records().applied());
    const Rows at_first = committed_rows();
    churn(5);
    const auto second = freeze(limits::mib >> seed);
    const Rows at_second = committed_rows();
    for (const auto& [name, value] : at_first)
      EXPECT_EQ(first->get(name.first, name.second).value(), value);
    for (const auto& [name, value] : at_second)
      EXPECT_EQ(first->get(name.first, name.second).value().has_value(), at_first.contains(name));
    EXPECT_TRUE(read_under_writes(*first) == at_first);
    EXPECT_TRUE(read_under_writes(*second) == at_second);
  }
}

// LiveRows checks each copy against its state hash.
TEST_F(FrozenRowsTest, ACopyMayBeginWhileAnotherThreadApplies) {
  start(1);
  auto reader = std::async(std::launch::async, [this]() -> Result<void> {
    for (int i = 0; i < 100; ++i) {
      TRY_ASSIGN(const auto rows, LiveRows::open(*node_, always));
      TRY(rows->read([](const StoredRow&) { return Result<void>{}; }));
    }
    return {};
  });
  for (int i = 1; reader.wait_for(Millis{0}) != std::future_status::ready; ++i) {
    churn(1);
    EXPECT_TRUE(i % 50 != 0 || records().sync());
  }
  const Result<void> copied = reader.get();
  EXPECT_TRUE(copied) << to_string(copied.error());
}

TEST_F(FrozenRowsTest, TheRecordFileDoesNotGrowDuringACopy) {
  start(1);
  const auto file_bytes_after_writes = [this] {
    for (int i = 0; i < 200; ++i) {
      submit(random_commands(4));
      EXPECT_TRUE(i % 20 != 0 || records().sync());
    }
    return records().usage().file_bytes;
  };
  const std::uint64_t before = file_bytes_after_writes();
  const auto frozen = freeze(limits::mib);
  ASSERT_TRUE(frozen->next(1));
  EXPECT_LE(file_bytes_after_writes(), before + before / 10);
}

TEST_F(FrozenRowsTest, AFullDiskEndsOnlyTheCopyWhoseChangedRowsExceedItsMemory) {
  start(1);
  churn(10);
  free_ = 0;
  const auto frozen = freeze(1000);
  churn(10);
  EXPECT_EQ(frozen->next(1).error().code, Errc::storage_full);
  EXPECT_TRUE(freeze(1000)->next(1)) << "the next attempt is accepted";
}

TEST_F(FrozenRowsTest, ChangedRowsMayUseTheReserveAsFarAsWritesDo) {
  options_.free_bytes_min = options_.free_bytes_resume = 64 * limits::mib;
  start(1);
  churn(10);
  free_ = 20 * limits::mib;
  const auto frozen = freeze(1000);
  churn(10);
  EXPECT_TRUE(frozen->next(1));
}

TEST_F(FrozenRowsTest, AnInstalledSnapshotEndsTheCopy) {
  start(1);
  const auto frozen = freeze(limits::mib);
  churn(3);
  const auto made = records().make_snapshot(members({1})).value();
  ASSERT_TRUE(records().stage_chunk(made, 0,
                                    records().read_snapshot_chunk(made.id, 0, made.bytes).value()));
  ASSERT_TRUE(records().finish_staging(made));
  ASSERT_TRUE(records().install(made));
  EXPECT_EQ(frozen->next(1).error().code, Errc::busy);
}

}  // namespace
}  // namespace mainstay::store
