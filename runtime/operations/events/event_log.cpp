#include "runtime/operations/events/event_log.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/assert.hpp"

namespace mainstay::events {

std::string_view to_string(Severity severity) {
  switch (severity) {
    case Severity::info:
      return "info";
    case Severity::warning:
      return "warning";
    case Severity::error:
      return "error";
  }
  UNREACHABLE();
}

void EventLog::add(Events events) {
  const std::lock_guard lock{mutex_};
  for (Event& event : events) {
    const auto millis = static_cast<std::uint64_t>(event.time.time_since_epoch() / Millis{1});
    events_.emplace(Position{millis, ++last_id_}, std::move(event));
  }
  while (events_.size() > events_max) {
    const auto oldest = std::prev(events_.end());
    dropped_until_ = std::max(dropped_until_, oldest->second.time);
    events_.erase(oldest);
  }
}

void EventLog::scan(Position before, const Visitor& visit) const {
  const std::lock_guard lock{mutex_};
  for (auto at = events_.upper_bound(before); at != events_.end(); ++at)
    if (!visit(at->first, at->second)) return;
}

WallTime EventLog::dropped_until() const {
  const std::lock_guard lock{mutex_};
  return dropped_until_;
}

}  // namespace mainstay::events
