// Limits the total memory that all connections hold for slow clients. This header is internal to
// runtime/net/http.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <utility>

#include "runtime/base/limits.hpp"

namespace mainstay::http {

// A new buffer may take at most an eighth of the free space, unless half of the budget is free.
// Large buffers are therefore rejected first. Clients that stall while reading large responses thus
// leave room for small responses, such as single records and metrics. The class is thread-safe.
class BufferBudget {
 public:
  // Buffers up to this size are not counted, because the limit on connections bounds their sum.
  static constexpr std::size_t uncounted_bytes_max = 16 * limits::kib;

  explicit BufferBudget(std::size_t capacity) : capacity_{capacity} {}

  std::size_t used() const { return used_; }

 private:
  friend class BufferLease;

  // `others` is the space that all other buffers use. A buffer of any size fits while the budget is
  // at least half empty, so no valid response is rejected permanently.
  bool fits(std::size_t bytes, std::size_t others) const {
    return others + std::min(8 * bytes, capacity_ / 2) <= capacity_;
  }

  const std::size_t capacity_;
  std::atomic<std::size_t> used_ = 0;
};

// One connection's share of a budget, which must outlive it. Not thread-safe.
class BufferLease {
 public:
  explicit BufferLease(BufferBudget& budget) : budget_{budget} {}
  ~BufferLease() { release(); }
  BufferLease(const BufferLease&) = delete;
  BufferLease& operator=(const BufferLease&) = delete;

  // Sets the size of the buffer. Returns false, and holds nothing, if the buffer does not fit.
  [[nodiscard]] bool try_hold(std::size_t bytes) {
    hold(bytes);
    if (held_ == 0 || budget_.fits(held_, budget_.used() - held_)) return true;
    release();
    return false;
  }

  // Sets the size of a buffer without checking the budget.
  void hold(std::size_t bytes) {
    release();
    if (bytes <= BufferBudget::uncounted_bytes_max) return;
    held_ = bytes;
    budget_.used_ += bytes;
  }

  void release() {
    if (held_ != 0) budget_.used_ -= std::exchange(held_, 0);
  }

 private:
  BufferBudget& budget_;
  std::size_t held_ = 0;
};

}  // namespace mainstay::http
