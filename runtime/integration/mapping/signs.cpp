#include "runtime/integration/mapping/signs.hpp"

#include <algorithm>

#include "runtime/base/utf8.hpp"

namespace mainstay::integration {

namespace {

struct Signs {
  std::uint32_t first, last;  // An inclusive range of code points.
  // The ASCII replacement. '\0' means that it is the code point minus `full_width_above`.
  char plain;
};

constexpr Signs typeset_signs[] = {
    {0x00a0, 0x00a0, ' '},   // no-break space
    {0x2000, 0x200a, ' '},   // fixed-width spaces, such as figure, thin and hair space
    {0x2010, 0x2013, '-'},   // hyphen to en dash
    {0x2019, 0x2019, '\''},  // curved apostrophe, the Swiss thousands separator
    {0x202f, 0x202f, ' '},   // narrow no-break space
    {0x2212, 0x2212, '-'},   // minus
    {0x3000, 0x3000, ' '},   // ideographic space
    {0xff01, 0xff5e, '\0'},  // full-width forms of ASCII characters
};
// The distance between a full-width form and its ASCII character, such as U+FF11 and '1'.
constexpr std::uint32_t full_width_above = 0xfee0;

// Returns the ASCII equivalent of a code point, or '\0' if there is none.
char plain_of(std::uint32_t value) {
  for (const Signs& signs : typeset_signs)
    if (value >= signs.first && value <= signs.last)
      return signs.plain != '\0' ? signs.plain : static_cast<char>(value - full_width_above);
  return '\0';
}

}  // namespace

std::string plain_signs(std::string_view text) {
  std::string plain;
  for (std::size_t at = 0; at < text.size();) {
    const CodePoint point = code_point_at(text, at);
    // `point.bytes` is 0 for invalid UTF-8, which is copied byte by byte.
    const std::size_t bytes = std::max<std::size_t>(point.bytes, 1);
    const char sign = point.bytes > 1 ? plain_of(point.value) : '\0';
    if (sign != '\0')
      plain += sign;
    else
      plain.append(text.substr(at, bytes));
    at += bytes;
  }
  return plain;
}

}  // namespace mainstay::integration
