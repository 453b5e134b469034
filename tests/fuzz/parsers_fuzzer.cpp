// The libFuzzer entry points for one group of parsers (see parsers.hpp). The macro MAINSTAY_PARSERS
// names the group. The first byte of an input selects the parser.
#include <cstdint>

#include "tests/fuzz/parsers.hpp"

namespace {

const mainstay::fuzz::Parsers& parsers() {
  static const mainstay::fuzz::Parsers all = mainstay::fuzz::MAINSTAY_PARSERS();
  return all;
}

}  // namespace

extern "C" std::size_t LLVMFuzzerMutate(std::uint8_t* data, std::size_t size, std::size_t max_size);

// Builds the samples before fuzzing starts, so that this code does not count in the reported
// coverage.
extern "C" int LLVMFuzzerInitialize(int*, char***) {
  parsers();
  return 0;
}

extern "C" std::size_t LLVMFuzzerCustomMutator(std::uint8_t* data, std::size_t size,
                                               std::size_t max_size, unsigned seed) {
  mainstay::SeededRandom random{seed};
  const auto kind = random.between(0, 15);
  if (kind > 7) return LLVMFuzzerMutate(data, size, max_size);
  std::string input{reinterpret_cast<const char*>(data), size};
  if (kind == 0 || input.empty()) {
    const std::size_t parser = random.between(0, parsers().size() - 1);
    const mainstay::fuzz::Samples& samples = parsers()[parser].samples;
    input = static_cast<char>(parser) + samples[random.between(0, samples.size() - 1)];
  } else {
    input = input[0] + mainstay::fuzz::with_odd_value(input.substr(1), random);
  }
  return input.copy(reinterpret_cast<char*>(data), max_size);
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size > 0)
    parsers()[data[0] % parsers().size()].feed({reinterpret_cast<const char*>(data) + 1, size - 1});
  return 0;
}
