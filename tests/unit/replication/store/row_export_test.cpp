#include "runtime/replication/store/row_export.hpp"

#include <utility>

#include <gtest/gtest.h>

#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

namespace fs = std::filesystem;

class RowExportTest : public StoreTest {
 protected:
  RowExportTest() {
    formed();
    run({noop(1, 1), batch_entry(2, 1, {put("op1", "A", "{\"a\":1}"), put("op2", "B", "2")})});
  }
  Errc refusal() {
    const auto rows = RowExport::open(options_.directory);
    return rows ? Errc::internal : rows.error().code;
  }
};

Result<void> pass(const StoredRow&) {
  return {};
}

// Reads and counts all rows. Reading also verifies them against the state hash.
std::uint64_t count_rows(const RowExport& rows) {
  std::uint64_t count = 0;
  const auto read = rows.read([&count](const StoredRow&) -> Result<void> {
    ++count;
    return {};
  });
  EXPECT_TRUE(read) << to_string(read.error());
  return count;
}

TEST_F(RowExportTest, WhatTheLogHoldsBeyondTheRecordsIsInItAndNothingIsWritten) {
  ASSERT_TRUE(write(appends({batch_entry(3, 2, {put("op3", "C", "3"), remove("op4", "B")}),
                             membership_entry(4, 2, members({1, 2}))})));
  close();
  {
    const auto rows = RowExport::open(options_.directory);
    ASSERT_TRUE(rows) << to_string(rows.error());
    EXPECT_EQ((*rows)->identity().cluster, test_cluster);
    EXPECT_EQ((*rows)->counters().applied_index, 4U);
    EXPECT_EQ((*rows)->counters().applied_term, 2U);
    EXPECT_EQ((*rows)->counters().live_records, 2U);
    EXPECT_EQ((*rows)->membership(), members({1, 2}));
    EXPECT_EQ(count_rows(**rows), (*rows)->rows());
    EXPECT_EQ(refusal(), Errc::conflict) << "nobody else may use the directory meanwhile";
  }
  open();
  EXPECT_EQ(records().applied(), 2U);
  EXPECT_EQ(value_of("B"), "2");
}

TEST_F(RowExportTest, RefusesWhatIsInUseOrHoldsNothing) {
  EXPECT_EQ(refusal(), Errc::conflict);
  ASSERT_TRUE(node_->mark_for_start_over("differs from the majority"));
  close();
  EXPECT_EQ(refusal(), Errc::conflict);
  EXPECT_TRUE(fs::exists(options_.directory / "records")) << "it is as it was";
  options_.directory = directory_.path() / "another";
  EXPECT_EQ(refusal(), Errc::not_found);
  EXPECT_FALSE(fs::exists(options_.directory));
  open();
  close();
  EXPECT_EQ(refusal(), Errc::conflict) << "never in a cluster";
}

TEST_F(RowExportTest, ADamagedRowIsNeverGivenAway) {
  close();
  const fs::path data = options_.directory / "records" / "data.mdb";
  std::string content = read_whole(data);
  for (const std::size_t at : find_all(content, "{\"a\":1}")) content[at + 5] = '7';
  write_whole(data, content);
  const auto rows = RowExport::open(options_.directory);
  ASSERT_TRUE(rows) << to_string(rows.error());
  const auto read = (*rows)->read(pass);
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().code, Errc::corrupt);
}

}  // namespace
}  // namespace mainstay::store
