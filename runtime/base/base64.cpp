#include "runtime/base/base64.hpp"

#include <boost/beast/core/detail/base64.hpp>

namespace mainstay {

namespace {

namespace beast_base64 = boost::beast::detail::base64;

// Converts text in either alphabet to the other one.
std::string in_other_alphabet(std::string text) {
  constexpr std::string_view from = "+/-_", to = "-_+/";
  for (char& c : text)
    if (const std::size_t at = from.find(c); at != from.npos) c = to[at];
  return text;
}

}  // namespace

std::string base64(std::string_view bytes) {
  std::string text(beast_base64::encoded_size(bytes.size()), '\0');
  beast_base64::encode(text.data(), bytes.data(), bytes.size());
  return text;
}

std::string bytes_of_base64(std::string_view text) {
  std::string bytes(text.size(), '\0');
  bytes.resize(beast_base64::decode(bytes.data(), text.data(), text.size()).first);
  return bytes;
}

std::string base64_url(std::string_view bytes) {
  std::string text = in_other_alphabet(base64(bytes));
  std::erase(text, '=');
  return text;
}

std::string bytes_of_base64_url(std::string_view text) {
  return bytes_of_base64(in_other_alphabet(std::string{text}));
}

}  // namespace mainstay
