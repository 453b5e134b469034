#include "runtime/integration/text/damage.hpp"

#include <algorithm>
#include <cstdint>
#include <string>

#include "runtime/base/ascii.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::text {

namespace {

// Returns true if the cell contains an invisible character. Spaces, line breaks and joiners have a
// purpose inside a text, so they count only at its start or end.
bool has_invisible_part(std::string_view cell) {
  for (std::size_t at = 0; at < cell.size();) {
    const CodePoint point = code_point_at(cell, at);
    const std::uint32_t c = point.value;
    const auto in = [c](std::uint32_t first, std::uint32_t last) {
      return c >= first && c <= last;
    };
    // These are control characters, the various Unicode spaces, line separators and joiners.
    const bool is_blank = point.is_control() || c == ' ' || c == 0xA0 || in(0x2000, 0x200D) ||
                          in(0x2028, 0x202F) || c == 0x205F || c == 0x3000;
    // These are the soft hyphen, the zero-width space, marks for the text direction, invisible
    // operators, the Hangul filler and the byte-order mark.
    const bool is_hidden = c == 0xAD || c == 0x61C || c == 0x200B || in(0x200E, 0x200F) ||
                           in(0x202A, 0x202E) || in(0x2060, 0x206F) || c == 0x3164 || c == 0xFEFF;
    if (is_hidden || (is_blank && (at == 0 || at + point.bytes == cell.size()))) return true;
    at += std::max<std::size_t>(point.bytes, 1);
  }
  return false;
}

// Recognizes a spreadsheet's error value. The names depend on the language, as in #N/A, #NV and
// #WERT!. A hexadecimal color or "#12" is not an error value.
bool is_error_value(std::string_view cell) {
  // LibreOffice writes errors such as Err:502.
  if (cell.starts_with("Err:5")) return is_whole_number(cell.substr(4));
  if (cell.size() < 3 || !cell.starts_with('#')) return false;
  // A cell that ends in '!', '?' or "##" is an error value. Any other cell counts only if it has no
  // digit, space or lowercase letter, and is not a color such as #FFF.
  return cell.ends_with('!') || cell.ends_with('?') || cell.ends_with("##") ||
         (cell.find_first_of("0123456789 abcdefghijklmnopqrstuvwxyz") == cell.npos &&
          cell.find_first_not_of("#ABCDEF") != cell.npos);
}

// Returns true for a number in scientific notation, such as "4.01E+12".
bool has_spreadsheet_exponent(std::string_view cell) {
  const std::size_t end = cell.find_first_not_of("0123456789.,");
  return end != 0 && end != cell.npos && lower(cell.substr(end, 2)) == "e+" &&
         is_whole_number(cell.substr(end + 2));
}

// Returns true if the code contains a full-width character or a dash that resembles ASCII.
// Full-width punctuation is accepted among Chinese and Japanese characters, where it is the usual
// form.
bool has_lookalike(std::string_view code) {
  bool has_wide_sign = false, has_wide_script = false;
  for (std::size_t at = 0; at < code.size();) {
    const CodePoint point = code_point_at(code, at);
    const std::uint32_t c = point.value;
    // Full-width forms lie 0xFEE0 above their ASCII characters. 0x2010 to 0x2015 are dashes, 0x2212
    // is the minus sign, and 0x3000 is the full-width space. Kana, Chinese characters and Hangul
    // lie between 0x3040 and 0xD800.
    const bool is_wide_ascii = c >= 0xFF01 && c <= 0xFF5E;
    if ((c >= 0x2010 && c <= 0x2015) || c == 0x2212 ||
        (is_wide_ascii && is_alphanumeric(static_cast<char>(c - 0xFEE0))))
      return true;
    has_wide_sign = has_wide_sign || is_wide_ascii || c == 0x3000;
    has_wide_script = has_wide_script || (c >= 0x3040 && c < 0xD800);
    at += std::max<std::size_t>(point.bytes, 1);
  }
  return has_wide_sign && !has_wide_script;
}

}  // namespace

std::string_view damage_of(std::string_view cell) {
  if (has_invisible_part(cell)) return "has an outer space or an invisible character";
  if (is_error_value(cell)) return "looks like the error of a formula";
  if (cell.size() > 1 && cell.starts_with('=') && cell.find_first_of("\"(") != cell.npos)
    return "looks like a formula";
  if (has_spreadsheet_exponent(cell)) return "looks like a code that a spreadsheet has shortened";
  return {};
}

bool has_combining_mark(std::string_view text) {
  for (std::size_t at = 0; at < text.size();) {
    const CodePoint point = code_point_at(text, at);
    const std::uint32_t c = point.value;
    if ((c >= 0x300 && c < 0x370) || c == 0x3099 || c == 0x309A || (c >= 0x1160 && c < 0x1200))
      return true;
    at += std::max<std::size_t>(point.bytes, 1);
  }
  return false;
}

std::string_view damage_of_code(std::string_view code) {
  if (const std::string_view damage = damage_of(code); !damage.empty()) return damage;
  if (has_combining_mark(code) || code.find("\u00A0") != code.npos)
    return "has a combining accent or a no-break space, unlike the same code when it is typed";
  if (has_lookalike(code))
    return "has a full-width character or a typographic dash, unlike the same code in ASCII";
  if (code.find_first_of("\r\n") != code.npos) return "has a line break";
  return {};
}

}  // namespace mainstay::text
