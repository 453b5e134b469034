#include "runtime/base/hex.hpp"

#include <boost/algorithm/hex.hpp>

namespace mainstay {

std::string hex(std::string_view bytes) {
  std::string text(2 * bytes.size(), '0');
  boost::algorithm::hex_lower(bytes.begin(), bytes.end(), text.begin());
  return text;
}

std::optional<std::string> bytes_of_hex(std::string_view text) {
  if (text.size() % 2 != 0 || text.find_first_not_of("0123456789abcdefABCDEF") != text.npos)
    return std::nullopt;
  std::string bytes(text.size() / 2, '\0');
  boost::algorithm::unhex(text.begin(), text.end(), reinterpret_cast<unsigned char*>(bytes.data()));
  return bytes;
}

}  // namespace mainstay
