#include "runtime/operations/events/event_log.hpp"

#include <gtest/gtest.h>

namespace mainstay::events {
namespace {

Event event_at(std::size_t millis, const std::string& code) {
  return {WallTime{Millis{millis}}, code, Severity::info, {}, ""};
}

std::vector<std::string> codes_in(const EventLog& log) {
  std::vector<std::string> codes;
  log.scan({UINT64_MAX, 0}, [&codes](const Position&, const Event& event) {
    codes.push_back(event.code);
    return true;
  });
  return codes;
}

TEST(EventLogTest, EventsAreOrderedByTheirTimeAndThenByArrival) {
  EventLog log;
  log.add({event_at(20, "b"), event_at(20, "c")});
  log.add({event_at(10, "a")});
  EXPECT_EQ(codes_in(log), (std::vector<std::string>{"c", "b", "a"}));
  EXPECT_EQ(log.dropped_until(), WallTime{});
}

TEST(EventLogTest, AFullLogDropsTheOldestAndSaysSo) {
  EventLog log;
  for (std::size_t i = 1; i <= EventLog::events_max + 5; ++i)
    log.add({event_at(i, std::to_string(i))});
  EXPECT_EQ(codes_in(log).size(), EventLog::events_max);
  EXPECT_EQ(codes_in(log).back(), "6");
  EXPECT_EQ(log.dropped_until(), WallTime{Millis{5}});
}

}  // namespace
}  // namespace mainstay::events
