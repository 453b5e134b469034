// Well-formed UTF-8 (Unicode 15, table 3-7): no overlong forms, no surrogates, nothing above
// U+10FFFF. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace mainstay {

struct CodePoint {
  std::size_t bytes = 0;  // 0: not well-formed
  std::uint32_t value = 0;

  bool is_control() const { return value < 0x20 || (value >= 0x7f && value < 0xa0); }
};

// REQUIRES: at < text.size().
CodePoint code_point_at(std::string_view text, std::size_t at);

// The text with U+FFFD for each byte that belongs to no code point.
std::string well_formed(std::string_view text);

// The text up to so many bytes, without a part of a character at its end.
std::string beginning_of(std::string_view text, std::size_t bytes_max);

// Whether the bytes start with a byte order mark of UTF-16.
bool has_utf16_mark(std::string_view bytes);

// The text of a file that an editor saved, as UTF-8 without a byte order mark. Converts well-formed
// UTF-16 that has a mark, which Notepad and PowerShell write. Other bytes stay as they are.
std::string editor_text(std::string bytes);

// REQUIRES: `value` is a code point.
void append_utf8(std::string& text, std::uint32_t value);

}  // namespace mainstay
