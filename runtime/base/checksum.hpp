// Checksums that detect accidental corruption. They give no protection against attackers. CRC32C
// protects stored and transmitted data. The 128-bit XXH3 hash is used for the hash chain of the log
// and for the state hash.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string_view>

namespace mainstay {

// Returns the CRC-32C (Castagnoli, RFC 3720 appendix B.4). Pass an earlier result as `seed` to
// continue it, so that crc32c(b, crc32c(a)) == crc32c(a + b).
std::uint32_t crc32c(std::string_view data, std::uint32_t seed = 0);

// A 128-bit hash, with the most significant word first.
using Hash128 = std::array<std::uint64_t, 2>;

Hash128 xxh3_128(std::string_view data, std::uint64_t seed = 0);

// Computes xxh3_128 incrementally. The result equals the hash of the concatenated pieces. The class
// is not thread-safe.
class Hash128Stream {
 public:
  Hash128Stream();
  ~Hash128Stream();
  void update(std::string_view piece);
  Hash128 digest() const;  // Returns the hash of all data passed to update() so far.

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// Addition and subtraction modulo 2^128. A sum of hashes does not depend on their order, and a hash
// can be removed from the sum again.
Hash128 add(Hash128 a, Hash128 b);
Hash128 subtract(Hash128 a, Hash128 b);

}  // namespace mainstay
