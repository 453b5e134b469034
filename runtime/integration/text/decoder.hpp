// Decodes text from external sources to UTF-8. The encoding is the one that a byte-order mark
// states, or else the one that the format states (in XML, or in EDIFACT's UNB segment), or else the
// one that a setting names, or else UTF-8. It is never guessed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/base/converter.hpp"
#include "runtime/base/result.hpp"
#include "runtime/integration/text/charset.hpp"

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
// are invalid in it. The message then names the line, the byte and the setting.
Result<Decoded> to_utf8(std::string_view bytes, const EncodingHints& hints = {});

// Returns the encoding in an XML declaration, or "" if there is none.
std::string declared_by_xml(std::string_view bytes);

// The streaming form of to_utf8().
class Decoder {
 public:
  explicit Decoder(EncodingHints hints = {}) : hints_{std::move(hints)} {}

  // Decodes the next bytes and appends the text to `out`. `last` must be true for the final piece.
  // The errors are those of to_utf8(), and end the decoding.
  Result<void> take(std::string_view bytes, bool last, std::string& out);
  // Returns the encoding's name, or "" until the first bytes have been examined.
  const std::string& encoding() const { return charset_.name; }

 private:
  // Chooses the encoding, and removes the byte-order mark from `held_`.
  Result<void> begin();
  // Converts `left` up to its end or its first invalid byte, and removes the converted bytes.
  Converter::Stop convert(std::string_view& left, std::string& out);
  Failure wrong_byte(char byte) const;

  EncodingHints hints_;
  Charset charset_;
  std::optional<Converter> converter_;  // Empty for UTF-8, which is only validated.
  std::string held_;                    // The input that is not converted yet.
  std::uint64_t line_ = 1;
  bool after_return_ = false;  // True after a CR, so that CR LF counts as one line end.
};

}  // namespace mainstay::text
