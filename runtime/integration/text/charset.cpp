#include "runtime/integration/text/charset.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "runtime/base/ascii.hpp"
#include "runtime/base/converter.hpp"

namespace mainstay::text {

namespace {

struct CharsetRow {
  std::string_view name, reading, writing;
  // The aliases in the form that plain() returns, each surrounded by spaces.
  std::string_view aliases;
};

// Some encodings are decoded as a superset of the named standard, because Windows labels its own
// code pages with the names of the standards that they extend.
constexpr std::array charsets{
    CharsetRow{"utf-8", "UTF-8", "UTF-8", " utf8 ascii usascii 65001 "},
    CharsetRow{"utf-16", "UTF-16LE", "UTF-16LE", " utf16 unicode ucs2 iso10646ucs2 1200 "},
    CharsetRow{"utf-16le", "UTF-16LE", "UTF-16LE", " utf16le ucs2le "},
    CharsetRow{"utf-16be", "UTF-16BE", "UTF-16BE", " utf16be ucs2be 1201 "},
    CharsetRow{"utf-32", "UTF-32LE", "UTF-32LE", " utf32 ucs4 iso10646ucs4 "},
    CharsetRow{"utf-32le", "UTF-32LE", "UTF-32LE", " utf32le "},
    CharsetRow{"utf-32be", "UTF-32BE", "UTF-32BE", " utf32be "},
    CharsetRow{"iso-8859-1", "CP1252", "ISO-8859-1", " iso88591 iso885911987 latin1 l1 28591 "},
    CharsetRow{"iso-8859-9", "CP1254", "ISO-8859-9", " iso88599 iso885991989 latin5 l5 28599 "},
    CharsetRow{"gbk", "GB18030", "GBK", " gbk 936 gb2312 gb231280 euccn eucch xgbk "},
    CharsetRow{"gb18030", "GB18030", "GB18030", " gb18030 54936 gb180302000 gb180302005 "},
    CharsetRow{"big5", "BIG5", "BIG5", " big5 950 big5eten bigfive cnbig5 "},
    CharsetRow{"big5-hkscs", "BIG5-HKSCS", "BIG5-HKSCS", " big5hkscs "},
    CharsetRow{"shift_jis", "CP932", "CP932", " shiftjis sjis xsjis 932 943 31j mskanji "},
    CharsetRow{"euc-jp", "EUC-JP", "EUC-JP", " eucjp xeucjp 51932 "},
    CharsetRow{"euc-kr", "UHC", "UHC", " euckr 949 51949 uhc ksc5601 ksc56011987 ksc56011989 "},
};

// Maps the "latin" names to their part of ISO 8859. For example, latin9 is ISO 8859-15.
constexpr std::array<std::pair<std::string_view, int>, 8> latins{{{"latin2", 2},
                                                                  {"latin3", 3},
                                                                  {"latin4", 4},
                                                                  {"latin6", 10},
                                                                  {"latin7", 13},
                                                                  {"latin8", 14},
                                                                  {"latin9", 15},
                                                                  {"latin10", 16}}};

// Normalizes an encoding name to lowercase letters and digits, and removes a prefix such as
// "windows" or "cp" before a code page number.
std::string plain(std::string_view name) {
  std::string result;
  for (const char c : name)
    if (is_alphanumeric(c)) result += lower(c);
  for (const std::string_view maker : {"xwindows", "windows", "codepage", "xcp", "cp", "win", "ms"})
    if (result.starts_with(maker) && result.size() > maker.size() && is_digit(result[maker.size()]))
      return result.substr(maker.size());
  return result;
}

// Returns a Charset that uses the same iconv name for decoding and encoding.
Charset same(std::string name, const std::string& iconv_name) {
  return {std::move(name), iconv_name, iconv_name};
}

}  // namespace

std::optional<Charset> charset_of(std::string_view name) {
  const std::string normalized = plain(name);
  if (normalized.empty()) return std::nullopt;
  for (const CharsetRow& row : charsets)
    if (row.aliases.find(" " + normalized + " ") != std::string_view::npos)
      return Charset{std::string{row.name}, std::string{row.reading}, std::string{row.writing}};
  for (const auto& [latin, part] : latins)
    if (latin == normalized) return charset_of("iso8859" + std::to_string(part));
  if (normalized.starts_with("iso8859")) {
    const std::string part = normalized.substr(7);
    const std::string iconv_name = "ISO-8859-" + part;
    // A host may lack the module of a standard encoding. Its name is still valid.
    const bool is_standard = (part.size() == 1 && part != "0") || part == "15";
    if (is_whole_number(part) && (is_standard || Converter::knows(iconv_name)))
      return same("iso-8859-" + part, iconv_name);
    return std::nullopt;
  }
  // A bare number is a code page. 874 and 1250 to 1258 are Windows code pages.
  if (is_whole_number(normalized)) {
    const bool windows = normalized == "874" ||
                         (normalized.size() == 4 && normalized >= "1250" && normalized <= "1258");
    if (!windows && !Converter::knows("CP" + normalized)) return std::nullopt;
    return same((windows ? "windows-" : "cp") + normalized, "CP" + normalized);
  }
  // Accept any other encoding that iconv supports, such as KOI8-R, MACINTOSH or IBM273.
  const std::string typed{name};
  const bool is_name = std::all_of(name.begin(), name.end(), [](char c) {
    return is_alphanumeric(c) || c == '-' || c == '_' || c == '.';
  });
  if (!is_name || !Converter::knows(typed)) return std::nullopt;
  return same(lower(typed), typed);
}

Failure missing_module(const std::string& iconv_name) {
  return fail(Errc::invalid_argument,
              "this host cannot load the iconv module for the encoding " + iconv_name +
                  ". Install the C library's gconv modules (on Red Hat systems, the package "
                  "glibc-gconv-extra), and restart Mainstay");
}

}  // namespace mainstay::text
