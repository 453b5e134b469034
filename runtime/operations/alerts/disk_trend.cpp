#include "runtime/operations/alerts/disk_trend.hpp"

#include <algorithm>
#include <array>
#include <limits>

namespace mainstay::alerts {

namespace {

// A trend is measured over the last `minutes`, and is used to forecast at most `horizon_hours`
// ahead. Short windows have short horizons, because they predict the distant future poorly.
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

// Returns the rate at which the free space shrank in the slowest quarter of the window. Using the
// slowest quarter keeps a single drop, such as a snapshot, from counting as a trend. It also ends a
// forecast soon after the data stops growing.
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
