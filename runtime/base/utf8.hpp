// Validates, repairs and encodes UTF-8. Well-formed text (Unicode 15, table 3-7) has no overlong
// forms, no surrogates and no code points above U+10FFFF.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace mainstay {

struct CodePoint {
  std::size_t bytes = 0;  // The encoded length, or 0 if the sequence is not well-formed.
  std::uint32_t value = 0;

  bool is_control() const { return value < 0x20 || (value >= 0x7f && value < 0xa0); }
};

// REQUIRES: at < text.size().
CodePoint code_point_at(std::string_view text, std::size_t at);

// Returns the text with each invalid byte replaced by U+FFFD.
std::string well_formed(std::string_view text);

// Truncates the text to at most `bytes_max` bytes without splitting a character.
std::string beginning_of(std::string_view text, std::size_t bytes_max);

// Returns true if the bytes start with a UTF-16 byte order mark.
bool has_utf16_mark(std::string_view bytes);

// Converts the content of a text file to UTF-8 without a byte order mark. It decodes well-formed
// UTF-16 that has a byte order mark, as Notepad and PowerShell write it. Other content is returned
// unchanged.
std::string editor_text(std::string bytes);

// REQUIRES: `value` is a code point.
void append_utf8(std::string& text, std::uint32_t value);

}  // namespace mainstay
