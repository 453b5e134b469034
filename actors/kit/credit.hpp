// Two helpers that limit the amount of queued or in-flight work, so that overload cannot exhaust
// memory (guarantee P9 in docs/guarantees.md). They are plain data structures and are not
// thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>

#include "runtime/base/assert.hpp"

namespace mainstay::kit {

// A budget for in-flight units, such as bytes or requests. take() fails beyond the limit.
//
// congested() has hysteresis, so that it does not flap for a sender near the limit. It becomes true
// when take() fails or the limit is reached. It becomes false when usage has fallen to `resume`.
class Credit {
 public:
  // REQUIRES: resume <= limit.
  Credit(std::size_t limit, std::size_t resume) : limit_{limit}, resume_{resume} {
    ASSERT(resume <= limit);
  }

  // Reserves `units` and returns true, after which the caller must return them with give(). A
  // request larger than the limit succeeds if nothing else is in flight, because it could otherwise
  // never succeed.
  bool take(std::size_t units) {
    if (used_ != 0 && used_ + units > limit_) {
      congested_ = true;
      ++refused_;
      return false;
    }
    used_ += units;
    if (used_ >= limit_) congested_ = true;
    return true;
  }

  void give(std::size_t units) {
    ASSERT(units <= used_);
    used_ -= units;
    if (used_ <= resume_) congested_ = false;
  }

  // Releases all reserved units, for example after the link has broken.
  void reset() { used_ = 0, congested_ = false; }

  bool congested() const { return congested_; }
  std::size_t used() const { return used_; }
  std::size_t limit() const { return limit_; }
  // Returns how often take() has failed.
  std::uint64_t refused() const { return refused_; }

 private:
  const std::size_t limit_;
  const std::size_t resume_;
  std::size_t used_ = 0;
  std::uint64_t refused_ = 0;
  bool congested_ = false;
};

// A first-in first-out queue with a bound on items and on units (bytes).
template <class T>
class BoundedQueue {
 public:
  BoundedQueue(std::size_t items_max, std::size_t units_max)
      : items_max_{items_max}, units_max_{units_max} {}

  // Returns false and queues nothing if the item would exceed a limit.
  bool push(T item, std::size_t units) {
    if (items_.size() >= items_max_ || units_ + units > units_max_) return false;
    units_ += units;
    items_.emplace_back(std::move(item), units);
    return true;
  }

  std::optional<T> pop() {
    if (items_.empty()) return std::nullopt;
    std::optional<T> item{std::move(items_.front().first)};
    units_ -= items_.front().second;
    items_.pop_front();
    return item;
  }

  bool empty() const { return items_.empty(); }
  std::size_t size() const { return items_.size(); }
  std::size_t units() const { return units_; }

 private:
  const std::size_t items_max_;
  const std::size_t units_max_;
  std::size_t units_ = 0;
  std::deque<std::pair<T, std::size_t>> items_;
};

}  // namespace mainstay::kit
