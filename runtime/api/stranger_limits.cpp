#include "runtime/api/stranger_limits.hpp"

#include <algorithm>
#include <utility>

namespace mainstay::api {

bool StrangerLimits::begin_recheck() {
  const std::lock_guard lock{mutex_};
  if (rechecks_ >= limits::token_rechecks_max) return false;
  ++rechecks_;
  return true;
}

void StrangerLimits::end_recheck() {
  const std::lock_guard lock{mutex_};
  --rechecks_;
}

std::optional<std::size_t> StrangerLimits::admit_denial(MonotonicTime now) {
  // The bucket gains one entry per interval of this length.
  constexpr Millis refill_interval{limits::denial_entry_ms};
  const std::lock_guard lock{mutex_};
  const auto earned = (now - counted_) / refill_interval;
  entries_ = std::min(limits::denial_entries_max, entries_ + static_cast<std::size_t>(earned));
  counted_ += earned * refill_interval;
  if (entries_ == 0) {
    ++left_out_;
    return std::nullopt;
  }
  --entries_;
  return std::exchange(left_out_, 0);
}

}  // namespace mainstay::api
