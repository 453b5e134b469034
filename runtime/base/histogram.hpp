// A histogram of latencies in microseconds, with a relative error below 1/64. Each power of two is
// divided into 64 linear buckets. It is not thread-safe.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace mainstay {

class Histogram {
 public:
  void record(std::uint64_t micros) {
    ++counts_[slot_of(micros)];
    ++total_;
    sum_ += micros;
    if (micros > max_) max_ = micros;
  }

  void merge(const Histogram& other) {
    for (std::size_t slot = 0; slot < counts_.size(); ++slot) counts_[slot] += other.counts_[slot];
    total_ += other.total_;
    sum_ += other.sum_;
    if (other.max_ > max_) max_ = other.max_;
  }

  // Returns the quantile `share` (0 to 1), such as the median for 0.5. This is the value at
  // position share * (total() - 1) among the sorted values, rounded down to the histogram's
  // precision. Returns 0 if the histogram is empty.
  std::uint64_t quantile(double share) const {
    if (total_ == 0) return 0;
    const auto wanted = static_cast<std::uint64_t>(share * static_cast<double>(total_ - 1)) + 1;
    std::uint64_t seen = 0;
    for (std::size_t slot = 0; slot < counts_.size(); ++slot) {
      seen += counts_[slot];
      if (seen >= wanted) return value_of(slot);
    }
    return max_;
  }

  std::uint64_t total() const { return total_; }
  std::uint64_t max() const { return max_; }
  double mean() const {
    return total_ == 0 ? 0 : static_cast<double>(sum_) / static_cast<double>(total_);
  }

  // A Band counts the values in [2^n, 2^(n+1)) microseconds. bands() returns all bands from the
  // first to the last non-empty one. A value of 0 counts as 1.
  struct Band {
    std::uint64_t from = 0, to = 0, count = 0;
  };
  std::vector<Band> bands() const {
    std::vector<Band> all;
    for (std::size_t slot = 0; slot < counts_.size(); ++slot) {
      if (counts_[slot] == 0) continue;
      const std::uint64_t from = std::bit_floor(value_of(slot) | 1U);
      while (!all.empty() && all.back().to < from)
        all.push_back({all.back().to, 2 * all.back().to, 0});
      if (all.empty() || all.back().from != from) all.push_back({from, 2 * from, 0});
      all.back().count += counts_[slot];
    }
    return all;
  }

 private:
  static constexpr int step_bits = 6;
  static constexpr std::size_t steps = std::size_t{1} << step_bits;
  static constexpr std::size_t powers = 40;

  // Returns the index of the bucket for a value. Values below 64 have one bucket each. A larger
  // value is shifted right by `power` until it lies in [64, 128), which selects one of the 64
  // buckets of its power of two. For example, 128 and 129 share bucket 128.
  static std::size_t slot_of(std::uint64_t micros) {
    if (micros < steps) return static_cast<std::size_t>(micros);
    const int power = std::bit_width(micros) - 1 - step_bits;
    const std::size_t slot =
        (static_cast<std::size_t>(power) + 1) * steps + ((micros >> power) - steps);
    return slot < powers * steps ? slot : powers * steps - 1;
  }

  // Returns the smallest value that falls into the bucket.
  static std::uint64_t value_of(std::size_t slot) {
    if (slot < steps) return slot;
    const std::size_t power = slot / steps - 1;
    return (steps + slot % steps) << power;
  }

  std::array<std::uint64_t, powers * steps> counts_{};
  std::uint64_t total_ = 0;
  std::uint64_t sum_ = 0;
  std::uint64_t max_ = 0;
};

}  // namespace mainstay
