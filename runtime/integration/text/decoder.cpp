// Decoder::take() appends each piece to `held_`, and then works in three steps:
//
//   1. Once, it examines the first bytes. They can reveal a file that is not text, a byte-order
//      mark, or UTF-16 or UTF-32.
//   2. Until an encoding is chosen, settle() tests the named encodings with can_be(). Plain ASCII
//      needs no choice, and passes through as UTF-8.
//   3. convert() converts `held_` with a Converter, which wraps iconv. UTF-8 is only validated.
//
// charset_of() (converter.hpp) looks up an encoding by name. Its `reading` field is the iconv name
// for decoding. code_point_at() decodes one UTF-8 character, and gives `bytes` = 0 if it is
// invalid.
#include "runtime/integration/text/decoder.hpp"

#include <algorithm>
#include <array>
#include <vector>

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

// `bytes` is the length of a text's valid UTF-8 prefix. `cut` is true if the rest is empty or is
// only an incomplete character.
struct ValidPrefix {
  std::size_t bytes = 0;
  bool cut = false;
};
ValidPrefix good_utf8(std::string_view text) {
  std::size_t at = 0;
  while (at < text.size()) {
    const std::size_t bytes = code_point_at(text, at).bytes;
    if (bytes == 0) break;
    at += bytes;
  }
  // Check whether the rest, of at most three bytes, could become a valid character with more input.
  // Every valid beginning of a character can be completed by one of these endings.
  const std::string_view rest = text.substr(at);
  bool cut = rest.empty();
  for (const char* end : {"\x80", "\x80\x80", "\x80\x80\x80", "\xA0\x80", "\x90\x80\x80"})
    cut = cut || (rest.size() < 4 && code_point_at(std::string{rest} + end, 0).bytes > rest.size());
  return {at, cut};
}

bool is_plain(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) {
    // ESC switches character sets in some encodings.
    return static_cast<unsigned char>(c) < 0x80 && c != '\x1B';
  });
}

// Returns true if the text is certainly UTF-8, although another encoding was named. Bytes can be
// valid UTF-8 by chance. For example, "CAFÉ®" in windows-1252 decodes to a phonetic letter, and
// "目录" in GBK decodes to "Ŀ¼". The function therefore counts only convincing characters. A
// character of three or more bytes is always convincing. For a character of two bytes, the rule
// depends on `pairs`, which is true if the named encoding is East Asian:
//
//   pairs   The second byte is at most 0xA0, which is rare in East Asian text.
//   !pairs  It is a European character or a combining accent, or it follows another two-byte
//           character, as in a Cyrillic word.
//
// Without `pairs`, the text may also contain invalid bytes, as a concatenated file can. The
// convincing characters must then outnumber them.
bool surely_utf8(std::string_view text, bool pairs) {
  std::size_t sure = 0, wrong = 0;
  bool letter_before = false;
  for (std::size_t at = 0; at < text.size();) {
    const CodePoint point = code_point_at(text, at);
    if (point.bytes == 0 && text.size() - at < 4) break;  // The text may end within a character.
    const bool letter = point.bytes == 2;
    const bool accent = point.value >= 0x300 && point.value < 0x370;
    if (point.bytes == 0)
      ++wrong;
    else if (point.bytes >= 3 ||
             (letter && pairs && static_cast<unsigned char>(text[at + 1]) <= 0xA0) ||
             (letter && !pairs && (point.value < 0x180 || accent || letter_before)))
      ++sure;
    letter_before = letter;
    at += std::max<std::size_t>(point.bytes, 1);
  }
  return sure > wrong && (wrong == 0 || !pairs);
}

bool is_wide(const Charset& charset) {
  return charset.name.starts_with("utf-16") || charset.name.starts_with("utf-32");
}

// Returns the offset of the first byte from 0x80 to 0x9F if the charset is ISO 8859, and otherwise
// npos. ISO 8859 has no characters in that range, so such a byte indicates a Windows code page.
std::size_t windows_byte(std::string_view bytes, const Charset& charset) {
  if (!charset.reading.starts_with("ISO-8859")) return std::string_view::npos;
  const auto found = std::find_if(bytes.begin(), bytes.end(), [](char c) {
    return static_cast<unsigned char>(c) >= 0x80 && static_cast<unsigned char>(c) < 0xA0;
  });
  return found == bytes.end() ? std::string_view::npos
                              : static_cast<std::size_t>(found - bytes.begin());
}

// Returns true if the bytes are plausible in this encoding.
bool can_be(const Charset& charset, std::string_view bytes, bool last) {
  const ValidPrefix utf8 = good_utf8(bytes);
  const bool is_utf8 = utf8.bytes == bytes.size() || (utf8.cut && !last);
  if (charset.name == "utf-8") return is_utf8;
  // Some programs declare "utf-16" in files that are not UTF-16, so a zero byte is required.
  if (is_wide(charset)) return bytes.find('\0') != std::string_view::npos;
  if (surely_utf8(bytes, charset.pairs)) return false;
  if (windows_byte(bytes, charset) != std::string_view::npos) return false;
  std::string text;
  Converter converter{"UTF-8", charset.reading};
  // This host lacks the iconv module for the encoding. The encoding is accepted anyway, so that the
  // decoder reports the missing module. Falling back to another encoding could produce the wrong
  // text.
  if (!converter.is_open()) return true;
  const Converter::Stop stop = converter.convert(bytes, text);
  return stop == Converter::Stop::end || (stop == Converter::Stop::cut && !last);
}

// Returns the word around the byte at `at`, up to the nearest spaces or separators.
std::string_view word_at(std::string_view bytes, std::size_t at) {
  constexpr std::size_t side_max = 20;
  constexpr std::string_view ends{"\0\t\r\n ,;|\"'<>=:+", 15};
  std::size_t begin = at, end = at + 1;
  while (begin > 0 && at - begin < side_max && ends.find(bytes[begin - 1]) == ends.npos) --begin;
  while (end < bytes.size() && end - at < side_max && ends.find(bytes[end]) == ends.npos) ++end;
  return bytes.substr(begin, end - begin);
}

// Returns true if the text contains control characters, private-use characters or invalid bytes,
// which real text would not.
bool is_implausible_text(std::string_view text) {
  for (std::size_t at = 0; at < text.size();) {
    const CodePoint point = code_point_at(text, at);
    const bool is_private = point.value >= 0xE000 && point.value < 0xF900;
    if (point.bytes == 0 || point.is_control() || is_private) return true;
    at += point.bytes;
  }
  return false;
}

// Describes how other encodings decode a word, as in `windows-1252 reads "Größe", …`. Returns "" if
// none of them can.
std::string readings(std::string_view word) {
  constexpr std::size_t readings_max = 4;
  std::vector<std::string> seen;
  std::string text;
  for (const std::string_view name :
       {"windows-1252", "gbk", "windows-1251", "windows-1250", "shift_jis", "big5", "euc-kr"}) {
    std::string read;
    std::string_view left = word;
    const Converter::Stop stop = Converter{"UTF-8", charset_of(name)->reading}.convert(left, read);
    if (stop != Converter::Stop::end || is_implausible_text(read) || seen.size() == readings_max ||
        std::find(seen.begin(), seen.end(), read) != seen.end())
      continue;
    text += fmt::format("{}{} reads \"{}\"", seen.empty() ? "" : ", ", name, read);
    seen.push_back(std::move(read));
  }
  return text;
}

}  // namespace

void Decoder::choose(const Charset& charset) {
  charset_ = charset;
  settled_ = true;
  converter_.reset();
  if (charset.name != "utf-8") converter_.emplace("UTF-8", charset.reading);
}

void Decoder::detect_from_beginning() {
  for (const Mark& mark : marks) {
    if (!held_.starts_with(mark.bytes)) continue;
    choose(*charset_of(mark.encoding));
    while (held_.starts_with(mark.bytes)) held_.erase(0, mark.bytes.size());
    return;
  }
  // Without a mark, UTF-16 and UTF-32 are recognized by their zero bytes. Most text begins with
  // ASCII characters, and markup and JSON always do.
  if (held_.size() < 4) return;
  std::string zeros;
  for (std::size_t i = 0; i < 4; ++i) zeros += held_[i] == '\0' ? '0' : 'x';
  for (const auto& [pattern, name] : {std::pair{"x0x0", "utf-16le"}, std::pair{"0x0x", "utf-16be"},
                                      std::pair{"x000", "utf-32le"}, std::pair{"000x", "utf-32be"}})
    if (zeros == pattern) choose(*charset_of(name));
}

Result<void> Decoder::settle(bool last) {
  std::optional<Charset> named;
  for (const std::string& name : {hints_.declared, hints_.set}) {
    if (name.empty()) continue;
    // The result is not needed. The call only fails if the encoding is unknown.
    TRY(encoding_named(name));
    named = charset_of(name);
    if (is_plain(held_) && !is_wide(*named)) continue;
    if (!can_be(*named, held_, last)) continue;
    choose(*named);
    return {};
  }
  // Plain ASCII is equal in all candidates, so the choice is deferred.
  if (is_plain(held_)) return {};
  // No named encoding is plausible. UTF-8 is chosen if no encoding was named, or if the input looks
  // like UTF-8. Otherwise, the last named encoding is used anyway, so that the errors refer to it.
  const Charset utf8 = *charset_of("utf-8");
  const bool is_named = named && !can_be(utf8, held_, last) && !surely_utf8(held_, named->pairs);
  choose(is_named ? *named : utf8);
  return {};
}

Result<void> Decoder::take(std::string_view bytes, bool last, std::string& out) {
  held_ += bytes;
  if (!begun_ && held_.size() < beginning_bytes && !last) return {};
  if (!begun_) {
    for (const Signature& signature : signatures)
      if (held_.starts_with(signature.bytes))
        return fail(Errc::invalid_argument,
                    "expected a text file, but this is " + std::string{signature.what});
    detect_from_beginning();
    begun_ = true;
  }
  if (!settled_) TRY(settle(last));
  if (converter_ && !converter_->is_open()) return missing_module(charset_.reading);
  return convert(last, out);
}

// Converts from held_[at] up to the end of the input or the next invalid byte. Returns true if it
// reached the end.
bool Decoder::convert_some(std::size_t& at, bool last, std::string& out) {
  const std::string_view bytes = std::string_view{held_}.substr(at);
  if (!converter_) {
    const ValidPrefix good = good_utf8(bytes);
    out.append(bytes.substr(0, good.bytes));
    at += good.bytes;
    return good.bytes == bytes.size() || (good.cut && !last);
  }
  // The conversion stops before a byte that ISO 8859 does not define, so that the byte is reported.
  const std::size_t defined_bytes = std::min(windows_byte(bytes, charset_), bytes.size());
  std::string_view left = bytes.substr(0, defined_bytes);
  const Converter::Stop stop = converter_->convert(left, out);
  at += defined_bytes - left.size();
  const bool end = stop == Converter::Stop::end || (stop == Converter::Stop::cut && !last);
  if (end && last) converter_->finish(out);
  return end && defined_bytes == bytes.size();
}

Result<void> Decoder::convert(bool last, std::string& out) {
  std::size_t at = 0;
  while (true) {
    const std::size_t before = out.size();
    const bool end = convert_some(at, last, out);
    count_lines(std::string_view{out}.substr(before));
    if (end) break;
    if (wrong_ == Wrong::ends) return Failure{wrong_byte(at)};
    if (!problems_.contains(line_)) problems_.emplace(line_, wrong_byte(at).message);
    // This is the replacement character U+FFFD.
    out += "\xEF\xBF\xBD";
    ++at;
  }
  held_.erase(0, at);
  return {};
}

void Decoder::count_lines(std::string_view text) {
  for (const char c : text) {
    line_ += c == '\r' || (c == '\n' && !after_return_);
    after_return_ = c == '\r';
  }
}

std::string Decoder::wrong_between(std::uint64_t first, std::uint64_t last) {
  problems_.erase(problems_.begin(), problems_.lower_bound(first));
  return problems_.empty() || problems_.begin()->first > last ? "" : problems_.begin()->second;
}

Error Decoder::wrong_byte(std::size_t at) {
  std::string message = fmt::format("line {}: the byte {:02X} is not {}", line_,
                                    static_cast<unsigned char>(held_[at]), charset_.name);
  // Other encodings are tried only for the first error, because that is slow.
  const bool tries = !std::exchange(tried_others_, true) && !is_wide(charset_);
  const std::string others = tries ? readings(word_at(held_, at)) : "";
  if (!others.empty())
    message += ". Set the encoding of the file. These encodings can read the bytes: " + others;
  return {Errc::invalid_argument, std::move(message)};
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
  if (!bytes.starts_with("<?xml")) return {};
  const std::string_view declaration = bytes.substr(0, bytes.find("?>"));
  const std::size_t word = declaration.find("encoding");
  const std::size_t open = declaration.find_first_of("\"'", word);
  if (word == std::string_view::npos || open == std::string_view::npos) return {};
  const std::size_t close = declaration.find(declaration[open], open + 1);
  if (close == std::string_view::npos) return {};
  return std::string{declaration.substr(open + 1, close - open - 1)};
}

}  // namespace mainstay::text
