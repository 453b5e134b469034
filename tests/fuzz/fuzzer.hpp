// The custom mutator of the libFuzzer programs for the wire decoders. In one of 64 calls, it
// replaces the input with a sample from tests/compat before mutating it. These fuzzers therefore
// need no corpus of their own.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "tests/compat/samples.hpp"
#include "tests/fuzz/feed.hpp"

extern "C" std::size_t LLVMFuzzerMutate(std::uint8_t* data, std::size_t size, std::size_t max_size);

extern "C" std::size_t LLVMFuzzerCustomMutator(std::uint8_t* data, std::size_t size,
                                               std::size_t max_size, unsigned seed) {
  static const std::vector<mainstay::compat::Sample> samples = mainstay::compat::all_samples();
  if (seed % 64 == 0) {
    const std::string& bytes = samples[seed / 64 % samples.size()].bytes;
    size = std::min(bytes.size(), max_size);
    std::copy_n(bytes.begin(), size, data);
  }
  return LLVMFuzzerMutate(data, size, max_size);
}
