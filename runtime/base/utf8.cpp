#include "runtime/base/utf8.hpp"

#include <algorithm>

#include "runtime/base/converter.hpp"

namespace mainstay {

CodePoint code_point_at(std::string_view text, std::size_t at) {
  const auto byte_at = [text](std::size_t i) { return static_cast<unsigned char>(text[i]); };
  const unsigned char first = byte_at(at);
  if (first < 0x80) return {1, first};
  // The first byte gives the length. Bytes below 0xc2 are continuation bytes or start an overlong
  // form, and bytes above 0xf4 would exceed U+10FFFF.
  const std::size_t bytes = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
  if (first < 0xc2 || first > 0xf4 || at + bytes > text.size()) return {};
  std::uint32_t value = first & (0xffu >> (bytes + 1));
  for (std::size_t i = 1; i < bytes; ++i) {
    const unsigned char next = byte_at(at + i);
    if ((next & 0xc0) != 0x80) return {};
    value = value << 6 | (next & 0x3fu);
  }
  // The smallest code point for each length. A smaller value is an overlong form.
  constexpr std::uint32_t smallest[] = {0, 0, 0x80, 0x800, 0x10000};
  const bool surrogate = value >= 0xd800 && value <= 0xdfff;
  if (value < smallest[bytes] || surrogate || value > 0x10ffff) return {};
  return {bytes, value};
}

std::string well_formed(std::string_view text) {
  const auto is_ascii = [](char c) { return static_cast<unsigned char>(c) < 0x80; };
  std::string result;
  std::size_t taken = 0;
  for (std::size_t at = 0; at < text.size();) {
    at = static_cast<std::size_t>(std::find_if_not(text.begin() + at, text.end(), is_ascii) -
                                  text.begin());
    if (at == text.size()) break;
    if (const std::size_t bytes = code_point_at(text, at).bytes; bytes > 0) {
      at += bytes;
      continue;
    }
    result.append(text.substr(taken, at - taken)) += "\xef\xbf\xbd";
    taken = ++at;
  }
  return result.append(text.substr(taken));
}

std::string beginning_of(std::string_view text, std::size_t bytes_max) {
  std::size_t end = std::min(text.size(), bytes_max);
  // Moves back while the cut would fall on a continuation byte (10xxxxxx).
  while (end > 0 && end < text.size() && (static_cast<unsigned char>(text[end]) & 0xc0) == 0x80)
    --end;
  return std::string{text.substr(0, end)};
}

bool has_utf16_mark(std::string_view bytes) {
  return bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF");
}

std::string editor_text(std::string bytes) {
  if (bytes.starts_with("\xEF\xBB\xBF")) return bytes.substr(3);
  if (!has_utf16_mark(bytes)) return bytes;
  std::string text;
  std::string_view left = bytes;
  if (Converter{"UTF-8", "UTF-16"}.convert(left, text) != Converter::Stop::end) return bytes;
  return text;
}

void append_utf8(std::string& text, std::uint32_t value) {
  // Appends a continuation byte with the six bits that start at `shift`.
  const auto follow = [&text, value](unsigned shift) {
    text += static_cast<char>(0x80 | (value >> shift & 0x3f));
  };
  if (value < 0x80) {
    text += static_cast<char>(value);
  } else if (value < 0x800) {
    text += static_cast<char>(0xc0 | value >> 6);
    follow(0);
  } else if (value < 0x10000) {
    text += static_cast<char>(0xe0 | value >> 12);
    follow(6);
    follow(0);
  } else {
    text += static_cast<char>(0xf0 | value >> 18);
    follow(12);
    follow(6);
    follow(0);
  }
}

}  // namespace mainstay
