// A clock whose wall time is the cluster time, on which a majority of the nodes' clocks agree. The
// API, services and adapters read this clock, so that a wrong system clock on their node does not
// affect them.
#pragma once

#include <atomic>
#include <optional>

#include "runtime/sys/clock.hpp"

namespace mainstay::replica {

// Thread-safe. It returns the system time until the replica has set the offset.
class ClusterClock final : public sys::Clock {
 public:
  // `system` must outlive this clock.
  explicit ClusterClock(const sys::Clock& system) : system_{system} {}

  MonotonicTime monotonic() const override { return system_.monotonic(); }
  WallTime wall() const override {
    const Micros offset = offset_.load(std::memory_order_relaxed);
    if (offset == Micros::min()) return system_.wall();
    return WallTime{system_.monotonic().time_since_epoch() + offset};
  }

  // `offset` is the cluster time minus the monotonic time, if it is known.
  void set(std::optional<Micros> offset) {
    offset_.store(offset.value_or(Micros::min()), std::memory_order_relaxed);
  }

 private:
  const sys::Clock& system_;
  // Micros::min() means that the offset is unknown.
  std::atomic<Micros> offset_{Micros::min()};
};

}  // namespace mainstay::replica
