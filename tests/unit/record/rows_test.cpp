#include "runtime/record/rows.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/record/memory_state.hpp"

namespace mainstay::record {
namespace {

TEST(RecordRowsTest, AGuardedPutNeedsTheRecordAsItWasSeen) {
  MemoryState state;
  const json::Value value = json::parse(R"({"a":1})").value();
  EXPECT_TRUE(guarded_put(state, "things", "k", value).checks.at(0).condition.must_be_absent);
  Record record;
  record.value = Bytes{std::string{R"({"a":0})"}};
  record.version = 3;
  state.put_record("things", "k", record);
  EXPECT_EQ(guarded_put(state, "things", "k", value).checks.at(0).condition.version_is, 3u);
  EXPECT_EQ(json::to_text(find_value(state, "things", "k").value()), R"({"a":0})");
  record.tombstone = true;
  state.put_record("things", "k", record);
  EXPECT_TRUE(guarded_put(state, "things", "k", value).checks.at(0).condition.must_be_absent);
  EXPECT_FALSE(find_value(state, "things", "k"));
}

}  // namespace
}  // namespace mainstay::record
