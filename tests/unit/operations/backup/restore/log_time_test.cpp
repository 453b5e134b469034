#include "runtime/operations/backup/restore/log_time.hpp"

#include <gtest/gtest.h>

#include "runtime/replication/wire/codec.hpp"

namespace mainstay::backup {
namespace {

// An archive whose times are given in hours.
class LogTimeTest : public testing::Test {
 protected:
  static constexpr int future = 9000;
  static constexpr record::TimeProof regular{1, 0, true, false}, returned{1, 0, true, true};

  static WallTime at(int hours) { return WallTime{std::chrono::hours{490'000 + hours}}; }
  static std::uint64_t millis(int hours) {
    return static_cast<std::uint64_t>(at(hours).time_since_epoch() / Millis{1});
  }

  void add_segment(const std::vector<std::pair<int, record::TimeProof>>& writes) {
    const LogPoint before = segments.empty() ? LogPoint{0, 1, at(0)} : segments.back().name.end;
    std::vector<consensus::Entry> entries;
    for (const auto& [hours, proof] : writes) {
      consensus::Entry& entry = entries.emplace_back();
      entry.index = before.entry + entries.size();
      entry.term = 1;
      entry.kind = consensus::EntryKind::batch;
      entry.payload = Bytes{wire::encode_log_batch(millis(hours), {}, proof)};
    }
    segments.push_back(segment_behind({}, before, entries, {}).value());
    archive.segments.push_back(segments.back().name);
  }

  // Returns the number of entries that were written by the time `hours`, or -1 if that time is
  // rejected.
  int entries_by(int hours, int now = 2 * future) const {
    Moment moment;
    moment.at = at(hours);
    moment.now = at(now);
    std::size_t count = 0;
    WallTime before = at(0);
    for (const Segment& segment : segments) {
      const auto first = first_entry_after(archive, segment, 0, before, moment);
      if (!first) return -1;
      count += *first;
      if (*first < segment.entries.size()) break;
      before = segment.name.end.at;
    }
    return static_cast<int>(count);
  }

  Archive archive;
  std::vector<Segment> segments;
};

TEST_F(LogTimeTest, TimesBeforeAndAfterAResetArePlacedAndThoseBetweenAreRefused) {
  add_segment({{10, regular}, {20, regular}, {future, regular}});
  add_segment({{future + 1, regular}});
  add_segment({{30, returned}});
  add_segment({{40, regular}, {50, regular}});
  EXPECT_EQ(segments[2].name.end.at, at(30));
  EXPECT_EQ(entries_by(15), 1);
  EXPECT_EQ(entries_by(25), -1);
  EXPECT_EQ(entries_by(45), 6);
}

TEST_F(LogTimeTest, AnExcursionWithinOneSegmentIsPassedOver) {
  add_segment({{10, regular}, {future, regular}, {30, returned}, {50, regular}});
  EXPECT_EQ(entries_by(20), -1);
  EXPECT_EQ(entries_by(40), 3);
}

TEST_F(LogTimeTest, AnEntryFromTheFutureCannotBePlaced) {
  add_segment({{10, {}}, {future, {}}});
  EXPECT_EQ(entries_by(20, 30), -1);
  EXPECT_EQ(entries_by(20), 1) << "the cluster may have been stopped for so long";
}

TEST_F(LogTimeTest, ATimeBeforeAJumpOrAnUnconfirmedEntryIsRefused) {
  add_segment({{10, regular}, {20, {millis(20), millis(20), true, false}}, {30, regular}});
  add_segment({{40, {1, 0, false, false}}});
  EXPECT_EQ(entries_by(15), -1);
  EXPECT_EQ(entries_by(25), 2);
  EXPECT_EQ(entries_by(35), -1);
}

TEST_F(LogTimeTest, ATimeInARecordedPeriodIsRefused) {
  const record::TimeState state{{}, {{millis(10), millis(20), 5}, {millis(40), 0, 0}}};
  EXPECT_FALSE(check_time_is_certain(state, at(15)));
  EXPECT_TRUE(check_time_is_certain(state, at(20)));
  EXPECT_FALSE(check_time_is_certain(state, at(50)));
}

}  // namespace
}  // namespace mainstay::backup
