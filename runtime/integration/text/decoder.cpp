#include "runtime/integration/text/decoder.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "runtime/base/utf8.hpp"
#include "runtime/integration/text/encoding.hpp"

namespace mainstay::text {

namespace {

constexpr std::string_view utf8_mark = "\xEF\xBB\xBF";

struct Mark {
  std::string_view bytes, encoding;
};
// The byte-order marks. Longer marks come first, because a shorter one can be their prefix.
constexpr std::array marks{
    Mark{{"\xFF\xFE\0\0", 4}, "utf-32le"}, Mark{{"\0\0\xFE\xFF", 4}, "utf-32be"},
    Mark{"\x84\x31\x95\x33", "gb18030"},   Mark{utf8_mark, "utf-8"},
    Mark{"\xFF\xFE", "utf-16le"},          Mark{"\xFE\xFF", "utf-16be"}};

// The number of bytes needed to recognize any byte-order mark or file signature.
constexpr std::size_t beginning_bytes = 5;

// The first bytes of a file format that is not text, and its description for the error message.
struct Signature {
  std::string_view bytes, what;
};
constexpr std::array signatures{
    Signature{"PK\x03\x04",
              "an Excel workbook or another ZIP file. To read a workbook, choose the format xlsx"},
    Signature{"\xD0\xCF\x11\xE0", "a workbook in an old Excel format. Save it as .xlsx or CSV"},
    Signature{"\x1F\x8B", "a compressed file. Decompress it with gunzip"},
    Signature{"%PDF-", "a PDF"}};

bool is_wide_encoding(const Charset& charset) {
  return charset.name.starts_with("utf-16") || charset.name.starts_with("utf-32");
}

// Works like Converter::convert() for UTF-8. iconv would accept code points above U+10FFFF.
Converter::Stop copy_utf8(std::string_view& left, std::string& out) {
  std::size_t at = 0;
  while (at < left.size()) {
    const std::size_t bytes =
        static_cast<unsigned char>(left[at]) < 0x80 ? 1 : code_point_at(left, at).bytes;
    if (bytes == 0) break;
    at += bytes;
  }
  out.append(left.substr(0, at));
  left.remove_prefix(at);
  if (left.empty()) return Converter::Stop::end;
  // A character has at most four bytes, so a shorter rest is judged with the next piece.
  return left.size() < 4 ? Converter::Stop::cut : Converter::Stop::wrong;
}

}  // namespace

Result<void> Decoder::begin() {
  for (const Signature& signature : signatures)
    if (held_.starts_with(signature.bytes))
      return fail(Errc::invalid_argument,
                  "expected a text file, but this is " + std::string{signature.what});
  std::string name = hints_.declared.empty() ? hints_.set : hints_.declared;
  for (const Mark& mark : marks) {
    if (!held_.starts_with(mark.bytes)) continue;
    name = mark.encoding;
    while (held_.starts_with(mark.bytes)) held_.erase(0, mark.bytes.size());
    break;
  }
  if (name.empty()) name = "utf-8";
  TRY(encoding_named(name));
  charset_ = *charset_of(name);
  if (charset_.name != "utf-8" && !converter_.emplace("UTF-8", charset_.reading).is_open())
    return missing_module(charset_.reading);
  // No text begins with a zero byte beside a character, except in UTF-16 or UTF-32.
  if (held_.size() > 1 && (held_[0] == '\0') != (held_[1] == '\0') && !is_wide_encoding(charset_))
    return wrong_byte('\0');
  return {};
}

Converter::Stop Decoder::convert(std::string_view& left, std::string& out) {
  if (!converter_) return copy_utf8(left, out);
  // ISO 8859 has no characters from 0x80 to 0x9F, but iconv would turn them into control codes.
  const auto is_undefined = [](char c) { return (static_cast<unsigned char>(c) & 0xE0) == 0x80; };
  if (charset_.reading.starts_with("ISO-8859"))
    if (const auto found = std::ranges::find_if(left, is_undefined); found != left.end()) {
      std::string_view before{left.begin(), found};
      const std::size_t bytes = before.size();
      converter_->convert(before, out);
      left.remove_prefix(bytes - before.size());
      return Converter::Stop::wrong;
    }
  while (true) {
    const Converter::Stop stop = converter_->convert(left, out);
    // Windows writes the euro sign of code page 936 as the byte 0x80, which GB18030 lacks.
    if (charset_.reading != "GB18030" || !left.starts_with('\x80')) return stop;
    out += "€";
    left.remove_prefix(1);
  }
}

Result<void> Decoder::take(std::string_view bytes, bool last, std::string& out) {
  held_ += bytes;
  if (charset_.name.empty()) {
    if (held_.size() < beginning_bytes && !last) return {};
    TRY(begin());
  }
  const std::size_t before = out.size();
  std::string_view left = held_;
  const Converter::Stop stop = convert(left, out);
  for (const char c : std::string_view{out}.substr(before)) {
    line_ += c == '\r' || (c == '\n' && !after_return_);
    after_return_ = c == '\r';
  }
  if (stop == Converter::Stop::wrong || (stop == Converter::Stop::cut && last))
    return wrong_byte(left.empty() ? '\0' : left.front());
  if (last && converter_) converter_->finish(out);
  held_.erase(0, held_.size() - left.size());
  return {};
}

Failure Decoder::wrong_byte(char byte) const {
  return fail(
      Errc::invalid_argument,
      fmt::format("line {}: the byte {:02X} is not {}. If the file states no encoding, name "
                  "it with --encoding for `mainstay import` or with 'encoding' in an "
                  "adapter definition",
                  line_, static_cast<unsigned char>(byte), charset_.name));
}

Result<Decoded> to_utf8(std::string_view bytes, const EncodingHints& hints) {
  Decoder decoder{hints};
  Decoded decoded;
  decoded.text.reserve(bytes.size());
  TRY(decoder.take(bytes, true, decoded.text));
  decoded.encoding = decoder.encoding();
  while (decoded.text.ends_with('\x1A')) decoded.text.pop_back();
  return decoded;
}

std::string declared_by_xml(std::string_view bytes) {
  while (bytes.starts_with(utf8_mark)) bytes.remove_prefix(utf8_mark.size());
  // XML defines these beginnings for UTF-16 without a byte-order mark.
  if (bytes.starts_with(std::string_view{"<\0?\0", 4})) return "utf-16le";
  if (bytes.starts_with(std::string_view{"\0<\0?", 4})) return "utf-16be";
  if (!bytes.starts_with("<?xml")) return {};
  const std::string_view declaration = bytes.substr(0, bytes.find("?>"));
  const std::size_t word = declaration.find("encoding");
  const std::size_t open = declaration.find_first_of("\"'", word);
  if (word == std::string_view::npos || open == std::string_view::npos) return {};
  const std::size_t close = declaration.find(declaration[open], open + 1);
  if (close == std::string_view::npos) return {};
  const std::string_view name = declaration.substr(open + 1, close - open - 1);
  // Some programs declare UTF-16, but a declaration that can be read as ASCII is not in UTF-16.
  const auto charset = charset_of(name);
  return charset && is_wide_encoding(*charset) ? std::string{} : std::string{name};
}

}  // namespace mainstay::text
