// The recent events of a cluster, as one node has observed them. They are kept in memory only.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::events {

enum class Severity : std::uint8_t { info, warning, error };
std::string_view to_string(Severity severity);

struct Event {
  WallTime time;
  std::string code;  // Codes and their parameters are stable, and are listed in docs/monitoring.md.
  Severity severity = Severity::info;
  json::Object parameters;
  std::string message;
  // If this is set, only callers who may read this collection see the event.
  std::string collection = {};
};
using Events = std::vector<Event>;

// The sort key of an event, which is its time followed by its order of arrival.
struct Position {
  std::uint64_t millis = 0;
  std::uint64_t id = 0;

  auto operator<=>(const Position&) const = default;
};

// All member functions are thread-safe.
class EventLog {
 public:
  static constexpr std::size_t events_max = 1'000;

  // Adds the events, and drops the oldest ones if there are too many.
  void add(Events events);

  // Visits the events before `before`, newest first, until `visit` returns false.
  using Visitor = std::function<bool(const Position&, const Event&)>;
  void scan(Position before, const Visitor& visit) const;

  // Returns the time of the newest event that was dropped, or the Unix epoch if none was.
  WallTime dropped_until() const;

 private:
  mutable std::mutex mutex_;
  std::map<Position, Event, std::greater<>> events_;
  std::uint64_t last_id_ = 0;
  WallTime dropped_until_;
};

}  // namespace mainstay::events
