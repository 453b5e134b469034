// The interface to random numbers. It lets a test run a whole cluster from one seed. The
// implementation for production is in runtime/sys.
#pragma once

#include <cstdint>

namespace mainstay {

class Random {
 public:
  virtual ~Random() = default;
  // Returns a number that is uniformly distributed over all 64-bit values.
  virtual std::uint64_t next() = 0;

  // Returns a uniformly distributed number in [low, high]. REQUIRES: low <= high. The modulo bias
  // is below 2^-32 for every range that Mainstay uses.
  std::uint64_t between(std::uint64_t low, std::uint64_t high) {
    return low + next() % (high - low + 1);
  }
};

// The generator xoshiro256** 1.0 (Blackman and Vigna, 2018), seeded with splitmix64. The same seed
// gives the same sequence on every platform. The class is not thread-safe.
class SeededRandom final : public Random {
 public:
  explicit SeededRandom(std::uint64_t seed) {
    for (auto& word : state_) {
      seed += 0x9e3779b97f4a7c15;
      std::uint64_t z = seed;
      z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9;
      z = (z ^ (z >> 27)) * 0x94d049bb133111eb;
      word = z ^ (z >> 31);
    }
  }

  std::uint64_t next() override {
    const std::uint64_t result = rotate(state_[1] * 5, 7) * 9;
    const std::uint64_t shifted = state_[1] << 17;
    state_[2] ^= state_[0];
    state_[3] ^= state_[1];
    state_[1] ^= state_[2];
    state_[0] ^= state_[3];
    state_[2] ^= shifted;
    state_[3] = rotate(state_[3], 45);
    return result;
  }

 private:
  static std::uint64_t rotate(std::uint64_t x, int bits) {
    return (x << bits) | (x >> (64 - bits));
  }

  std::uint64_t state_[4];
};

}  // namespace mainstay
