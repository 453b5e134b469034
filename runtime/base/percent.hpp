// Percent-encodes text for use in a URL (RFC 3986). Every byte except letters, digits and "-._~"
// becomes "%" and two hexadecimal digits.
#pragma once

#include <string>
#include <string_view>

#include "runtime/base/ascii.hpp"

namespace mainstay {

// Encodes one path segment or one query value. Characters in `kept` are not encoded, so pass "/" to
// encode a whole path.
inline std::string percent_encode(std::string_view text, std::string_view kept = {}) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  constexpr std::string_view unreserved = "-._~";
  std::string encoded;
  encoded.reserve(text.size());
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (is_alphanumeric(c) || unreserved.find(c) != text.npos || kept.find(c) != text.npos)
      encoded += c;
    else
      (encoded += '%').append({digits[byte >> 4], digits[byte & 15]});
  }
  return encoded;
}

}  // namespace mainstay
