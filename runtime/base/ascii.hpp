// Helpers for ASCII letters, digits and spaces that do not depend on the locale.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace mainstay {

constexpr bool is_digit(char c) {
  return c >= '0' && c <= '9';
}
constexpr char lower(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}
// Returns true for a lower-case letter or a digit.
constexpr bool is_small_alphanumeric(char c) {
  return (c >= 'a' && c <= 'z') || is_digit(c);
}
constexpr bool is_alphanumeric(char c) {
  return is_small_alphanumeric(lower(c));
}

inline std::string lower(std::string_view text) {
  std::string small{text};
  for (char& c : small) c = lower(c);
  return small;
}

// Returns true for an empty text too.
inline bool all_digits(std::string_view text) {
  return std::all_of(text.begin(), text.end(), is_digit);
}
inline bool is_whole_number(std::string_view text) {
  return !text.empty() && all_digits(text);
}

// Parses exactly `digits` decimal digits at offset `at`. `digits` must be at most nine. Returns -1
// if the text does not have that many digits there.
constexpr int digits_at(std::string_view text, std::size_t at, std::size_t digits) {
  if (text.size() < at + digits) return -1;
  int number = 0;
  for (const char c : text.substr(at, digits)) {
    if (!is_digit(c)) return -1;
    number = number * 10 + (c - '0');
  }
  return number;
}

// Returns `text` without leading and trailing characters that occur in `spaces`.
inline std::string_view trimmed(std::string_view text, std::string_view spaces = " ") {
  text.remove_prefix(std::min(text.find_first_not_of(spaces), text.size()));
  return text.substr(0, text.find_last_not_of(spaces) + 1);
}

}  // namespace mainstay
