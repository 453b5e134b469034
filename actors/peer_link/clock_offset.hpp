// Estimates the offset between a peer's wall clock and this node's, from the times that the peer
// reports.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

namespace mainstay::peer_link {

// A sample is the peer's reported time minus this node's time when the report arrives. It is too
// low by the report's transit time, so the largest recent sample is the best estimate. Only a few
// samples are kept, because a peer's clock that was set back is noticed only after the older,
// larger samples have been replaced.
class ClockOffset {
 public:
  void report(std::uint64_t peer_millis, std::uint64_t own_millis) {
    samples_[count_++ % samples_.size()] =
        static_cast<std::int64_t>(peer_millis) - static_cast<std::int64_t>(own_millis);
  }
  // Returns the peer's time minus this node's time, or 0 before the first report.
  std::int64_t millis() const {
    if (count_ == 0) return 0;
    return *std::max_element(
        samples_.begin(),
        samples_.begin() + static_cast<std::ptrdiff_t>(std::min(count_, samples_.size())));
  }
  bool is_known() const { return count_ != 0; }
  void reset() { count_ = 0; }

 private:
  std::array<std::int64_t, 6> samples_{};
  std::size_t count_ = 0;
};

}  // namespace mainstay::peer_link
