#include "runtime/record/rows.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/record/memory_state.hpp"

namespace mainstay::record {
namespace {

TEST(RecordRowsTest, TheFirstWrongMemberIsNamed) {
  const json::Value row = json::parse(R"({"name":7,"count":"x"})").value();
  RowReader in{row, "a row"};
  EXPECT_EQ(in.text("name"), "");
  EXPECT_EQ(in.number("count"), 0u);
  EXPECT_EQ(in.number("absent"), 0u);
  EXPECT_EQ(in.result(1).error().message, "a row needs 'name': a string");
  EXPECT_EQ(in.result(1).error().code, Errc::corrupt);
}

TEST(RecordRowsTest, AnOverflowIsNotZero) {
  const json::Value row = json::parse(R"({"count":18446744073709551616})").value();
  RowReader in{row, "a row"};
  EXPECT_FALSE(in.result(in.number("count")));
}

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
