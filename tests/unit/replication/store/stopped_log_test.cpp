#include "runtime/replication/store/stopped_log.hpp"

#include <gtest/gtest.h>

#include "runtime/replication/store/row_export.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

class StoppedLogTest : public StoreTest {};

TEST_F(StoppedLogTest, ReturnsTheTermAndTheLastWriteOfTheEntriesThatItHolds) {
  formed();
  run({noop(1, 1), batch_entry(2, 1, {put("a", "a", "1")}, 5000), noop(3, 2)});
  close();
  const auto rows = RowExport::open(options_.directory).value();
  const auto find = [&](consensus::Index entry) {
    return find_in_stopped_log(options_.directory, rows->identity(), entry).value();
  };
  const LoggedEntry last = find(3).value_or(LoggedEntry{});
  EXPECT_EQ(last.term, 2U);
  EXPECT_EQ(last.write_term, 1U);
  EXPECT_EQ(last.write_millis, 5000U);
  EXPECT_EQ(find(1).value_or(last).write_millis, 0U);
  EXPECT_FALSE(find(4));
}

}  // namespace
}  // namespace mainstay::store
