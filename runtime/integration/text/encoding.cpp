#include "runtime/integration/text/encoding.hpp"

#include "runtime/base/converter.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/text/charset.hpp"

namespace mainstay::text {

namespace {

Failure unknown(std::string_view name) {
  return fail(Errc::invalid_argument,
              "'" + std::string{name} +
                  "' is not a known encoding. Common encodings are utf-8, utf-16, windows-1252, "
                  "iso-8859-1, gbk, gb18030, big5, shift_jis, euc-kr. Other encodings need their "
                  "iconv module on this host");
}

}  // namespace

Result<std::string> encoding_named(std::string_view name) {
  const auto charset = charset_of(name);
  if (!charset) return unknown(name);
  return charset->name;
}

Result<std::string> from_utf8(std::string_view text, std::string_view encoding) {
  const auto charset = charset_of(encoding);
  if (!charset) return unknown(encoding);
  Converter converter{charset->writing, "UTF-8"};
  if (!converter.is_open()) return missing_module(charset->writing);
  std::string out;
  if (converter.convert(text, out) == Converter::Stop::end) {
    converter.finish(out);
    return out;
  }
  const std::size_t bytes = code_point_at(text, 0).bytes;
  if (bytes == 0) return fail(Errc::invalid_argument, "the text to write is not valid UTF-8");
  return fail(Errc::invalid_argument, charset->name + " cannot represent '" +
                                          std::string{text.substr(0, bytes)} +
                                          "'. Use another encoding, such as utf-8");
}

}  // namespace mainstay::text
