#include "runtime/record/key_part.hpp"

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::record {

namespace {

unsigned char key_byte_at(std::string_view text, std::size_t at) {
  return static_cast<unsigned char>(text[at]);
}

std::string with_escapes(std::string_view text) {
  constexpr std::string_view hex = "0123456789ABCDEF";
  std::string part;
  for (std::size_t at = 0; at < text.size();) {
    const CodePoint point = code_point_at(text, at);
    if (point.bytes > 0 && !point.is_control() && text[at] != '/' && text[at] != '%') {
      part.append(text.substr(at, point.bytes));
      at += point.bytes;
      continue;
    }
    part += '%';
    part += hex[key_byte_at(text, at) >> 4];
    part += hex[key_byte_at(text, at) & 0xf];
    ++at;
  }
  return part;
}

}  // namespace

std::string escape_key_part(std::string_view text) {
  // A truncated part ends with "%~" and a hash of 32 hex digits. Escaping never produces "%~", so
  // it cannot equal a part that was not truncated.
  constexpr std::size_t hash_bytes = 2 + 32;
  std::string part = with_escapes(text);
  if (part.size() <= limits::key_part_bytes_max) return part;
  std::size_t kept = limits::key_part_bytes_max - hash_bytes;
  // Do not truncate within a UTF-8 character or an escape sequence.
  while ((key_byte_at(part, kept) & 0xc0) == 0x80) --kept;
  for (std::size_t back = 1; back <= 2; ++back)
    if (part[kept - back] == '%') kept -= back;
  part.resize(kept);
  return part + "%~" + hex_of(xxh3_128(text));
}

}  // namespace mainstay::record
