// Scales down the number of iterations of a test in instrumented builds, which are slow.
#pragma once

#include <algorithm>
#include <cstdint>
#include <cstdlib>

namespace mainstay::harness {

// Returns how many of the `usual` iterations this build should run. The number is divided by
// MAINSTAY_TEST_SLOWNESS, which ctest sets, and is at least 1.
inline std::uint64_t effort(std::uint64_t usual) {
  const char* slowness = std::getenv("MAINSTAY_TEST_SLOWNESS");
  const std::uint64_t part = slowness == nullptr ? 1 : std::strtoull(slowness, nullptr, 10);
  return std::max<std::uint64_t>(1, usual / std::max<std::uint64_t>(1, part));
}

}  // namespace mainstay::harness
