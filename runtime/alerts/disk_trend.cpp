#include "runtime/alerts/disk_trend.hpp"

#include <algorithm>
#include <array>
#include <limits>

namespace mainstay::alerts {

namespace {

// A short trend says little about the distant future, so each window has its own horizon.
struct TrendWindow {
  std::size_t minutes;
  double horizon_hours;
};
constexpr std::array trend_windows{TrendWindow{20, 4}, TrendWindow{240, 24},
                                   TrendWindow{5'760, 168}};

}  // namespace

void DiskTrend::observe(MonotonicTime now, std::uint64_t usable_bytes) {
  if (!samples_.empty() && now - samples_.front().time < std::chrono::minutes{1}) return;
  samples_.push_front({now, static_cast<double>(usable_bytes)});
  if (samples_.size() > trend_windows.back().minutes + 1) samples_.pop_back();
}

// The slowest quarter of the window counts. A single drop, such as a snapshot, is therefore no
// trend, and a forecast ends soon after the growth does.
double DiskTrend::steady_bytes_per_second(std::size_t minutes) const {
  if (samples_.size() <= minutes) return 0;
  double slowest = std::numeric_limits<double>::max();
  for (std::size_t at = 0; at < minutes; at += minutes / 4) {
    const Sample &later = samples_[at], &earlier = samples_[at + minutes / 4];
    const std::chrono::duration<double> span = later.time - earlier.time;
    slowest = std::min(slowest, (earlier.bytes - later.bytes) / span.count());
  }
  return slowest;
}

std::optional<std::uint64_t> DiskTrend::seconds_left() const {
  for (const TrendWindow& window : trend_windows) {
    const double rate = steady_bytes_per_second(window.minutes);
    if (rate > 0 && samples_.front().bytes / rate <= window.horizon_hours * 3'600)
      return static_cast<std::uint64_t>(samples_.front().bytes / rate);
  }
  return std::nullopt;
}

}  // namespace mainstay::alerts
