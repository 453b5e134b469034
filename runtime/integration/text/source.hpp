// Reads bytes in pieces from a string or a callback, and decodes them to UTF-8. The
// readers for tables and for JSON documents take their input from a Source. Memory use is
// proportional to one piece.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "runtime/integration/text/decoder.hpp"

namespace mainstay::text {

class Source {
 public:
  using Read = std::function<Result<std::string>()>;  // Returns the next bytes, or "" at the end.

  explicit Source(Read read, EncodingHints hints = {})
      : read_{std::move(read)}, decoder_{std::move(hints)} {}
  static Source of(std::string bytes, EncodingHints hints = {});

  // Appends the next piece of text to `out`. Returns false if no text is left. Read errors are
  // passed on, and an unknown encoding or an invalid byte causes `invalid_argument`.
  Result<bool> more(std::string& out);
  std::uint64_t bytes() const { return bytes_; }  // Returns the number of bytes read so far.

 private:
  Read read_;
  Decoder decoder_;
  std::string ending_;  // Trailing Ctrl-Z characters, which are dropped unless more text follows.
  std::uint64_t bytes_ = 0;
  bool ended_ = false;
};

}  // namespace mainstay::text
