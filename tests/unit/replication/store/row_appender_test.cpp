#include "runtime/replication/store/row_appender.hpp"

#include <gtest/gtest.h>

#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

// The test parameter selects whether the appender uses threads.
class RowAppenderTest : public testing::TestWithParam<bool> {
 protected:
  static constexpr int rows = 3000;  // Enough rows for several batches.

  void open(std::uint64_t map_bytes) {
    env_ = lmdb::Env::open(
               {.directory = directory_.path(), .map_bytes = map_bytes, .flags = MDB_NOSYNC})
               .value();
    auto txn = lmdb::Txn::begin(env_, lmdb::Txn::Kind::write).value();
    for (const char* name : {"first", "second"})
      tables_.push_back(txn.open_table(name, MDB_CREATE).value());
    ASSERT_TRUE(txn.commit());
  }
  static std::string key_of(int row) { return std::to_string(10'000 + row); }
  static std::string value_of(MDB_dbi table, int row) {
    return std::string(1000, 'x') + std::to_string(table) + key_of(row);
  }
  Result<void> fill() {
    RowAppender appender{env_, GetParam()};
    for (const MDB_dbi table : tables_)
      for (int row = 0; row < rows; ++row)
        TRY(appender.add(table, key_of(row), value_of(table, row)));
    return appender.finish();
  }

  TemporaryDirectory directory_;
  lmdb::Env env_;
  std::vector<MDB_dbi> tables_;
};

INSTANTIATE_TEST_SUITE_P(, RowAppenderTest, testing::Bool());

TEST_P(RowAppenderTest, EveryRowReachesItsTable) {
  open(64 * limits::mib);
  ASSERT_TRUE(fill());
  const auto txn = lmdb::Txn::begin(env_, lmdb::Txn::Kind::read).value();
  for (const MDB_dbi table : tables_) {
    EXPECT_EQ(txn.count(table).value(), std::uint64_t{rows});
    for (int row = 0; row < rows; ++row)
      ASSERT_EQ(txn.get(table, key_of(row)).value().value_or(""), value_of(table, row));
  }
}

TEST_P(RowAppenderTest, TheFailureOfABatchIsReported) {
  open(limits::mib);
  const Result<void> filled = fill();
  ASSERT_FALSE(filled);
  EXPECT_EQ(filled.error().code, Errc::storage_full);
}

}  // namespace
}  // namespace mainstay::store
