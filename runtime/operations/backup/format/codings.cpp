#include "runtime/operations/backup/format/codings.hpp"

#include <cstdint>

#include "runtime/base/ascii.hpp"
#include "runtime/base/base64.hpp"

namespace mainstay::backup {

namespace {

constexpr std::string_view bech32_digits = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
constexpr std::size_t bech32_checksum_digits = 6;

// Returns the checksum `sum` updated with one more digit.
std::uint32_t bech32_step(std::uint32_t sum, std::uint32_t digit) {
  constexpr std::uint32_t generators[] = {0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd,
                                          0x2a1462b3};
  const std::uint32_t top = sum >> 25;
  sum = (sum & 0x1ffffff) << 5 ^ digit;
  for (std::size_t i = 0; i < 5; ++i)
    if ((top >> i & 1) != 0) sum ^= generators[i];
  return sum;
}

}  // namespace

std::string upper_case(std::string_view text) {
  std::string upper{text};
  for (char& c : upper)
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  return upper;
}

std::string base64(std::string_view bytes) {
  std::string text = mainstay::base64(bytes);
  text.erase(text.find_last_not_of('=') + 1);
  return text;
}

std::optional<std::string> bytes_of_base64(std::string_view text) {
  std::string bytes = mainstay::bytes_of_base64(text);
  if (base64(bytes) != text) return std::nullopt;
  return bytes;
}

std::string bech32(std::string_view prefix, std::string_view bytes) {
  // The checksum first covers the high bits of the prefix's characters, a zero, and their low bits.
  std::uint32_t sum = 1;
  for (const char c : prefix) sum = bech32_step(sum, static_cast<unsigned char>(c) >> 5);
  sum = bech32_step(sum, 0);
  for (const char c : prefix) sum = bech32_step(sum, static_cast<unsigned char>(c) & 31);
  std::string text{prefix};
  text += '1';
  const auto put = [&](std::uint32_t digit) {
    text += bech32_digits[digit];
    sum = bech32_step(sum, digit);
  };
  // The bytes are regrouped into digits of 5 bits. The low `bits` of `word` are not yet written.
  std::uint32_t word = 0;
  unsigned bits = 0;
  for (const char c : bytes) {
    word = word << 8 | static_cast<unsigned char>(c);
    for (bits += 8; bits >= 5; bits -= 5) put(word >> (bits - 5) & 31);
  }
  if (bits > 0) put(word << (5 - bits) & 31);
  for (std::size_t i = 0; i < bech32_checksum_digits; ++i) sum = bech32_step(sum, 0);
  sum ^= 1;
  for (std::size_t i = bech32_checksum_digits; i-- > 0;) text += bech32_digits[sum >> 5 * i & 31];
  return text;
}

std::optional<std::string> bytes_of_bech32(std::string_view prefix, std::string_view text) {
  const std::string small = lower(text);
  if (text != small && text != upper_case(text)) return std::nullopt;
  const std::size_t begin = prefix.size() + 1;
  if (small.size() < begin + bech32_checksum_digits) return std::nullopt;
  std::string bytes;
  std::uint32_t word = 0;
  unsigned bits = 0;
  for (std::size_t i = begin; i < small.size() - bech32_checksum_digits; ++i) {
    // An invalid character is decoded as some digit here. The comparison below rejects it.
    word = word << 5 | static_cast<std::uint32_t>(bech32_digits.find(small[i]) & 31);
    bits += 5;
    if (bits < 8) continue;
    bits -= 8;
    bytes += static_cast<char>(word >> bits & 0xff);
  }
  // Encoding the bytes again verifies the prefix, the digits and the checksum.
  if (bech32(prefix, bytes) != small) return std::nullopt;
  return bytes;
}

}  // namespace mainstay::backup
