// Checks that an algorithm takes linear rather than quadratic time. The check compares CPU times,
// so the result depends neither on the machine's speed nor on other processes.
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

// `measure(n)` must return the CPU time for an input of size n. It is called with `size` / 25 and
// then with `size`. Linear work grows by a factor of 25, and quadratic work by 625. The limit of
// 150 leaves room for the additional cache misses of large inputs.
template <class Measure>
testing::AssertionResult grows_linearly(int size, const Measure& measure) {
  const std::clock_t small = std::max<std::clock_t>(1, measure(size / 25));
  const std::clock_t growth = measure(size) / small;
  return testing::AssertionResult{growth < 150} << "25 times the input took " << growth
                                                << " times the processor time";
}

}  // namespace mainstay::harness
