#include "actors/adapters/odbc/window.hpp"

#include <gtest/gtest.h>

#include "actors/adapters/odbc/poll_position.hpp"

namespace mainstay::adapters::odbc {
namespace {

using Action = Finding::Action;

Poll poll_by(PollMode mode, std::int64_t overlap) {
  Poll poll;
  poll.type = "order", poll.table = "orders", poll.column = "changed";
  poll.mode = mode, poll.overlap = overlap;
  return poll;
}

Window window_at(std::string start, std::optional<RowsBeforeWindow> behind = std::nullopt) {
  return {std::move(start), std::move(behind), "", ""};
}

TEST(OdbcWindow, TrailsTheNewestVersionAndDoesNotFollowADeletionBack) {
  const Poll poll = poll_by(PollMode::version, 10);
  EXPECT_EQ(next_window(poll, {}, {"7", "", {}}).start, "");
  EXPECT_EQ(next_window(poll, window_at("90"), {"1000", "", {}}).start, "990");
  EXPECT_EQ(next_window(poll, window_at("990"), {"995", "", {}}).start, "990");
}

TEST(OdbcWindow, WaitsForTheOldestActiveVersion) {
  const Poll poll = poll_by(PollMode::version, 10);
  EXPECT_EQ(next_window(poll, window_at("90"), {"1000", "", {}, "200"}).start, "200");
  EXPECT_EQ(next_window(poll, window_at("90"), {"1000", "", {}, "1001"}).start, "990");
}

TEST(OdbcWindow, ReadsAnHourMoreWhenTheClockChanges) {
  const Poll poll = poll_by(PollMode::timestamp, 300'000);
  EXPECT_EQ(before_clock_change(poll, "2025-10-26T02:45:00"), "2025-10-26T01:45:00");
  EXPECT_EQ(before_clock_change(poll, "2025-03-30T02:57:00"), "2025-03-30T01:57:00");
  EXPECT_EQ(before_clock_change(poll, "2025-07-01T02:45:00"), "2025-07-01T02:45:00");
}

TEST(OdbcWindow, FollowsTheClockBack) {
  const Poll poll = poll_by(PollMode::timestamp, 60'000);
  EXPECT_EQ(next_window(poll, {}, {"2026-10-25T02:59:30.5", "2026-10-25T02:59:31", {}}).start,
            "2026-10-25T02:58:30");
  EXPECT_EQ(next_window(poll, window_at("2026-10-25T02:58:30"),
                        {"2026-10-25T01:30:00", "2026-10-25T02:00:05", {}})
                .start,
            "2026-10-25T01:59:05");
}

TEST(OdbcWindow, PassesTheNewestTimestampOnceItHasStoodForTheOverlap) {
  const Poll poll = poll_by(PollMode::timestamp, 60'000);
  const auto start_after = [&poll](const char* newest, const char* now) {
    const Window first = next_window(poll, {}, {newest, "2026-01-02T12:00:00", {}});
    return next_window(poll, first, {newest, now, {}}).start;
  };
  EXPECT_EQ(start_after("2026-01-02T04:00:00", "2026-01-02T12:00:59"), "2026-01-02T03:59:00");
  EXPECT_EQ(start_after("2026-01-02T04:00:00", "2026-01-02T12:01:05"), "2026-01-02T04:00:01");
  EXPECT_EQ(start_after("2026-01-02", "2026-01-02T12:01:05"), "2026-01-01T23:59:00")
      << "more rows get today's date";
}

TEST(OdbcWindow, TellsLateRowsAndDeletionsFromAnotherHistory) {
  const Poll poll = poll_by(PollMode::version, 10);
  const Window window = window_at("990", RowsBeforeWindow{"5", "900", 1});
  const auto found = [&](const char* newest, RowsBeforeWindow behind) {
    return examine(poll, window, {newest, "", std::move(behind)});
  };
  EXPECT_EQ(found("1000", {"5", "900", 1}).action, Action::none);
  EXPECT_EQ(found("1000", {"7", "800", 3}).action, Action::none) << "old rows were deleted";
  EXPECT_EQ(found("900", {"5", "900", 1}).action, Action::none) << "the newest row was deleted";
  EXPECT_EQ(found("", {}).action, Action::none) << "all rows were deleted";
  EXPECT_EQ(found("1000", {"5", "950", 1}).start, "890") << "a commit after the overlap";
  EXPECT_EQ(found("1000", {"5", "900", 2}).action, Action::rewind);
  EXPECT_EQ(found("30", {"5", "30", 1}).action, Action::rewind) << "deleted, or restored";
  EXPECT_EQ(found("901", {"5", "901", 1}).action, Action::stop) << "the counter went back";
  EXPECT_EQ(found("1000", {"0", "900", 1}).action, Action::stop) << "the counter wrapped";
}

TEST(OdbcPosition, IsSetAsAStartForEachType) {
  const std::vector<Poll> polls{poll_by(PollMode::timestamp, 0)};
  PollPosition position = parse_poll_position(R"({"order": "2026-01-31 08:00"})", polls).value();
  EXPECT_EQ(position.tables["order"].window.start, "2026-01-31T08:00:00");
  for (const char* wrong : {"17", R"({"other":1})", R"({"order":"soon"})", R"({"order":[]})",
                            R"({}#extension:{"tables":1})", R"({}#extension:{"read":[[]]})"})
    EXPECT_EQ(parse_poll_position(wrong, polls).error().code, Errc::invalid_argument) << wrong;
  position.tables["order"].pass =
      Pass{window_at("b", RowsBeforeWindow{"1", "2", 3}), true, {"x", "y"}};
  position.read_type = "order";
  position.read = {{"=hash", {"A", "1"}}};
  const std::string text = to_string(position);
  EXPECT_TRUE(text.starts_with(R"({"order":"2026-01-31T08:00:00"}#extension:)"));
  EXPECT_EQ(to_string(parse_poll_position(text, polls).value()), text);
}

TEST(OdbcPosition, KeepsItsStoredForm) {
  const std::string text =
      R"({"order":"5"}#extension:{"turn":"item","pages":"7","tables":{"order":{"start":"5",)"
      R"("newest":"9","since":"s","unset":"2","witness":["9","A"],"lowest_set":["1","3"],)"
      R"("behind":["0","4","1"],"source":"t","stopped":"why","pass":{"start":"6","newest":"",)"
      R"("since":"","in_nulls":true,"after":[]}}},"read_type":"item","read":[["=h","A","1"]]})";
  EXPECT_EQ(to_string(parse_poll_position(text, {}).value()), text);
}

}  // namespace
}  // namespace mainstay::adapters::odbc
