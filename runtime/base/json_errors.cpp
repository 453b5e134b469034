#include "runtime/base/json_errors.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <string>

namespace mainstay::json {

namespace {

constexpr std::int64_t exponent_limit = std::numeric_limits<std::int32_t>::max();
constexpr std::size_t smallest_overflowing_exponent_digits = 10;

std::uint64_t digit_value(char digit) {
  return static_cast<std::uint64_t>(digit - '0');
}

// Boost.JSON 1.81 stores the leading digits of a number in a 64-bit mantissa, and corrects the
// exponent for them. This function returns that correction. It is +1 for each integer digit that
// does not fit, and -1 for each fraction digit that is stored. For example, "1.25" gives -2.
//
// `bytes_left` counts from the first digit to the end of the whole text. It affects the result,
// because the parser stores up to 16 fraction digits at once if enough bytes follow.
std::int64_t mantissa_scale(std::string_view digits, bool negative, std::size_t bytes_left) {
  constexpr std::size_t block = 16;
  constexpr std::size_t block_digits_max = 18;
  constexpr std::uint64_t exact_max = (std::uint64_t{1} << 53) - 1;
  const std::string_view whole = digits.substr(0, digits.find('.'));
  const std::string_view fraction = digits.substr(std::min(whole.size() + 1, digits.size()));
  const std::uint64_t mantissa_max = negative ? std::uint64_t{1} << 63 : UINT64_MAX;
  std::uint64_t mantissa = 0;
  for (std::size_t i = 0; i < whole.size(); ++i) {
    if (mantissa > (mantissa_max - digit_value(whole[i])) / 10)
      return static_cast<std::int64_t>(whole.size() - i);
    mantissa = mantissa * 10 + digit_value(whole[i]);
  }
  // `at_once` is the number of fraction digits that Boost's fast path stores unconditionally. That
  // path needs more than 32 bytes of remaining text, fewer than 16 integer digits, and at most 18
  // digits in total. After those digits, Boost stores more only while the mantissa fits exactly
  // into a double.
  const std::size_t leading = whole == "0" ? 0 : whole.size();
  std::size_t at_once = std::min(fraction.size(), block);
  if (bytes_left <= 2 * block || leading >= block || leading + at_once > block_digits_max)
    at_once = 0;
  std::size_t kept = 0;
  for (; kept < fraction.size() && (kept < at_once || mantissa <= exact_max); ++kept)
    mantissa = mantissa * 10 + digit_value(fraction[kept]);
  return -static_cast<std::int64_t>(kept);
}

// Returns true if a value may follow `start`, which must be a valid prefix of a JSON text.
bool expects_value(std::string_view start) {
  // `open` is the stack of open brackets. `last` is the last character outside strings that is not
  // white space. It starts as ':', because a value may also stand at the start of the text.
  std::string open;
  char last = ':';
  bool in_string = false;
  for (std::size_t at = 0; at < start.size(); ++at) {
    const char c = start[at];
    if (c == '"') in_string = !in_string;
    if (in_string) {
      if (c == '\\') ++at;
      continue;
    }
    if (c == '[' || c == '{') open += c;
    if ((c == ']' || c == '}') && !open.empty()) open.pop_back();
    if (c != ' ' && c != '\t' && c != '\r' && c != '\n') last = c;
  }
  return !in_string && (last == ':' || last == '[' || (last == ',' && open.ends_with('[')));
}

}  // namespace

std::optional<std::size_t> exponent_overflow_at(std::string_view text, std::string_view number) {
  if (number.size() < smallest_overflowing_exponent_digits) return std::nullopt;
  // `mark` is the position of the 'e' or 'E'. A number without an exponent cannot overflow.
  const std::size_t mark = number.find_last_not_of("0123456789+-");
  if (mark == std::string_view::npos || number[mark] == '.') return std::nullopt;
  const auto begin = static_cast<std::size_t>(number.data() - text.data());
  // If the written exponent alone exceeds 32 bits, the error is at the digit that makes it
  // overflow.
  std::int64_t exponent = 0;
  for (std::size_t at = number.find_first_not_of("+-", mark + 1); at < number.size(); ++at) {
    exponent = exponent * 10 + (number[at] - '0');
    if (exponent > exponent_limit) return begin + at;
  }
  // Boost adjusts the written exponent by mantissa_scale(), for example by -2 for "1.25". If only
  // the adjusted exponent exceeds 32 bits, the error is at the end of the number.
  const std::size_t sign = number.starts_with('-') ? 1 : 0;
  const std::int64_t total =
      mantissa_scale(number.substr(sign, mark - sign), sign == 1, text.size() - begin - sign) +
      (number[mark + 1] == '-' ? -exponent : exponent);
  if (total > exponent_limit || total < -exponent_limit - 1) return begin + number.size();
  return std::nullopt;
}

// If the text ends before a literal such as "true" is complete, Boost.JSON 1.81 points to the first
// wrong letter. Later versions point to the start of the literal.
std::size_t syntax_error_at(std::string_view text, std::size_t reported) {
  const std::string_view rest = text.substr(std::min(reported, text.size()));
  for (const std::string_view literal : {"true", "false", "null"}) {
    if (!rest.starts_with(literal.front()) || rest.size() >= literal.size()) continue;
    if (!expects_value(text.substr(0, reported))) break;
    const auto wrong = std::mismatch(rest.begin(), rest.end(), literal.begin()).first;
    return reported + static_cast<std::size_t>(wrong - rest.begin());
  }
  return reported;
}

}  // namespace mainstay::json
