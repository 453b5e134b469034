// Decodes text from external sources to UTF-8. The encoding is taken from a byte-order mark, from
// the file's own declaration (in XML, or in EDIFACT's UNB segment), or from a setting, in that
// order. A named encoding is used only if the bytes are plausible in it. Apart from UTF-16 and
// UTF-32, which are recognized by their zero bytes, an encoding is never guessed. Text without a
// named encoding must be valid UTF-8.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/base/result.hpp"
#include "runtime/integration/text/converter.hpp"

namespace mainstay::text {

// The encodings that were named for a text. An empty string means that none was named.
struct EncodingHints {
  std::string declared = {};  // The encoding that the file itself declares.
  std::string set = {};       // The value of the setting `encoding`.
};

struct Decoded {
  // The text in UTF-8, without a byte-order mark and without the Ctrl-Z that ends old DOS files.
  std::string text;
  std::string encoding;  // The encoding of the original bytes.
};

// Decodes a complete text. Fails with `invalid_argument` if the encoding is unknown or the bytes
// are invalid in it. The message then names the line and the byte, and shows how other encodings
// would decode the affected word.
Result<Decoded> to_utf8(std::string_view bytes, const EncodingHints& hints = {});

// Returns the encoding in an XML declaration, or "" if there is none.
std::string declared_by_xml(std::string_view bytes);

// The streaming form of to_utf8(). The first piece that is not plain ASCII determines the encoding,
// so large pieces give a more reliable result than small ones.
class Decoder {
 public:
  enum class Wrong : std::uint8_t {
    ends,  // An invalid byte is an error.
    // An invalid byte becomes U+FFFD and is reported by wrong_between(), so that the other lines
    // can still be read.
    is_reported,
  };
  explicit Decoder(EncodingHints hints = {}, Wrong wrong = Wrong::ends)
      : hints_{std::move(hints)}, wrong_{wrong} {}

  // Decodes the next bytes and appends the text to `out`. `last` must be true for the final piece.
  // The errors are those of to_utf8().
  Result<void> take(std::string_view bytes, bool last, std::string& out);
  // Returns the first decoding error in the lines `first` to `last`, counted from 1, or "" if there
  // is none. Discards the errors of earlier lines.
  std::string wrong_between(std::uint64_t first, std::uint64_t last);
  // Returns the chosen encoding, which is "utf-8" as long as all input is plain ASCII.
  const std::string& encoding() const { return charset_.name; }

 private:
  // Chooses the encoding if the input starts with a byte-order mark or looks like UTF-16 or UTF-32.
  void detect_from_beginning();
  // Chooses the encoding from the hints and the input so far, unless that input is plain ASCII.
  Result<void> settle(bool last);
  void choose(const Charset& charset);
  // Converts `held_`, except for an incomplete character at its end, and handles invalid bytes.
  Result<void> convert(bool last, std::string& out);
  // Converts from held_[at] up to the end or the next invalid byte, and advances `at`. Returns
  // false at an invalid byte.
  bool convert_some(std::size_t& at, bool last, std::string& out);
  void count_lines(std::string_view text);
  // Returns the error for the invalid byte held_[at].
  Error wrong_byte(std::size_t at);

  EncodingHints hints_;
  Wrong wrong_;
  Charset charset_{"utf-8", "UTF-8", "UTF-8"};
  std::optional<Converter> converter_;  // Empty if the input is UTF-8.
  std::string held_;                    // The input that is not converted yet.
  // `begun_` is true once the first bytes were examined, and `settled_` once the encoding is
  // chosen.
  bool begun_ = false, settled_ = false;
  // True once wrong_byte() has been called. Only the first error tries other encodings in order to
  // suggest them, because that is slow.
  bool tried_others_ = false;
  std::uint64_t line_ = 1;
  bool after_return_ = false;  // True after a CR, so that CR LF counts as one line end.
  std::map<std::uint64_t, std::string> problems_;  // The decoding errors, by line number.
};

}  // namespace mainstay::text
