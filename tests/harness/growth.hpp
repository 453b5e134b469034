// Tells linear from quadratic work. It compares processor times, so neither the speed of the
// machine nor other processes decide the result.
#pragma once

#include <algorithm>
#include <ctime>

#include <gtest/gtest.h>

namespace mainstay::harness {

template <class Work>
std::clock_t processor_time(const Work& work) {
  const std::clock_t begin = std::clock();
  work();
  return std::clock() - begin;
}

// `measure(n)` returns the processor time for an input of size n. It is called with a 25th of
// `size`, and then with `size`. Linear work grows 25 times and quadratic work 625 times. The limit
// lies between them, because large inputs miss the processor's caches more often.
template <class Measure>
testing::AssertionResult grows_linearly(int size, const Measure& measure) {
  const std::clock_t small = std::max<std::clock_t>(1, measure(size / 25));
  const std::clock_t growth = measure(size) / small;
  return testing::AssertionResult{growth < 150} << "25 times the input took " << growth
                                                << " times the processor time";
}

}  // namespace mainstay::harness
