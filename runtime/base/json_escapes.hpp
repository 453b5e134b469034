// Finds the characters that a JSON string must escape. This header is internal to runtime/base.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace mainstay::json {

inline bool needs_escape(char c) {
  return c == '"' || c == '\\' || static_cast<unsigned char>(c) < 0x20;
}

// Returns whether needs_escape() is true for any of the word's eight bytes.
inline bool any_needs_escape(std::uint64_t word) {
  constexpr std::uint64_t each_byte = 0x0101'0101'0101'0101;
  // The subtraction newly sets the top bit of a byte only if some byte is below the limit.
  const auto has_byte_below = [](std::uint64_t bytes, std::uint64_t limit) {
    return ((bytes - limit * each_byte) & ~bytes & 0x80 * each_byte) != 0;
  };
  const auto has_byte = [&](std::uint64_t byte) {
    return has_byte_below(word ^ byte * each_byte, 1);
  };
  return has_byte_below(word, 0x20) || has_byte('"') || has_byte('\\');
}

// Returns the number of bytes before the first one that needs an escape.
inline std::size_t plain_bytes(std::string_view text) {
  std::size_t count = 0;
  for (std::uint64_t word = 0; count + sizeof word <= text.size(); count += sizeof word) {
    std::memcpy(&word, text.data() + count, sizeof word);
    if (any_needs_escape(word)) break;
  }
  while (count < text.size() && !needs_escape(text[count])) ++count;
  return count;
}

}  // namespace mainstay::json
