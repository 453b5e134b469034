#include "runtime/net/http/target.hpp"

#include "runtime/base/hex.hpp"

namespace mainstay::http {

namespace {

Result<std::string> decode_form(std::string_view text) {
  if (text.find('+') == std::string_view::npos) return percent_decode(text);
  std::string spaced{text};
  for (char& c : spaced)
    if (c == '+') c = ' ';
  return percent_decode(spaced);
}

}  // namespace

Result<std::string> percent_decode(std::string_view text) {
  if (text.find('%') == std::string_view::npos) return std::string{text};
  std::string decoded;
  decoded.reserve(text.size());
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      decoded += text[i];
      continue;
    }
    const auto byte = bytes_of_hex(text.substr(i + 1, 2));
    if (!byte || byte->empty())
      return fail(Errc::invalid_argument,
                  "'%' at position " + std::to_string(i) +
                      " is not followed by two hexadecimal digits. Write a literal '%' as %25");
    decoded += *byte;
    i += 2;
  }
  return decoded;
}

Result<Query> parse_query(std::string_view text) {
  Query query;
  while (!text.empty()) {
    const auto end = text.find('&');
    const std::string_view pair = text.substr(0, end);
    text = end == std::string_view::npos ? std::string_view{} : text.substr(end + 1);
    if (pair.empty()) continue;
    const auto equals = pair.find('=');
    const std::string_view raw_value =
        equals == std::string_view::npos ? std::string_view{} : pair.substr(equals + 1);
    TRY_ASSIGN(std::string name, decode_form(pair.substr(0, equals)));
    TRY_ASSIGN(std::string value, decode_form(raw_value));
    query.emplace_back(std::move(name), std::move(value));
  }
  return query;
}

}  // namespace mainstay::http
