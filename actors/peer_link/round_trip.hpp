// Measures the round-trip time to a peer from the clock reports that both sides send. Each report
// echoes the other side's last timestamp, plus the time that has passed since that timestamp
// arrived. The original sender subtracts the echo from its current time to get the round-trip time.
//
// For example, A sends its time 100. B replies 30 later, with the echo 130. If the reply reaches A
// at its time 134, the round trip took 4.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

namespace mainstay::peer_link {

// All times are in microseconds of a monotonic clock. The value 0 means that there is no time.
class RoundTrip {
 public:
  // Handles a peer's report, which holds the peer's time (`sent`) and its echo of this node's time.
  void received(std::uint64_t sent, std::uint64_t echoed, std::uint64_t now) {
    peer_sent_ = sent;
    received_at_ = now;
    if (echoed == 0) return;
    samples_[count_++ % samples_.size()] = now > echoed ? now - echoed : 1;
  }
  // Returns the echo for this node's next report, which is the peer's last reported time plus the
  // time that has passed since that report arrived. Returns 0 before the peer's first report.
  std::uint64_t echo(std::uint64_t now) const {
    return peer_sent_ == 0 ? 0 : peer_sent_ + (now - received_at_);
  }
  // Returns the smallest recent sample, because a busy host or a queue can only add time.
  std::uint64_t micros() const {
    const auto known = static_cast<std::ptrdiff_t>(std::min(count_, samples_.size()));
    return known == 0 ? 0 : *std::min_element(samples_.begin(), samples_.begin() + known);
  }

 private:
  std::uint64_t peer_sent_ = 0;
  std::uint64_t received_at_ = 0;
  std::array<std::uint64_t, 10> samples_{};
  std::size_t count_ = 0;
};

}  // namespace mainstay::peer_link
