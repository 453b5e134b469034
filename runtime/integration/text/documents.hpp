// Splits a text into consecutive JSON values. The values can be one per line (NDJSON), spread over
// several lines each, or the items of one array. The text is read as a stream, so memory use is
// proportional to one value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "runtime/integration/text/source.hpp"

namespace mainstay::text {

struct Document {
  std::uint64_t line = 0;  // The value's first line, counted from 1.
  // The value's unparsed text. json::parse checks later whether it is valid JSON.
  std::string text;
  // If the value is unusable, the reason with the line number. Later values can still be read.
  std::string fault = {};
};

class Documents {
 public:
  // A value longer than `bytes_max` is skipped and reported in Document::fault. Errors of the
  // source are passed on.
  static Result<Documents> open(Source source, std::size_t bytes_max);

  // Returns the next value, or nullopt at the end. Errors of the source are passed on. Fails with
  // `invalid_argument` if an array or a multi-line value is not closed, or if data follows the
  // array.
  Result<std::optional<Document>> next();

  const Source& source() const { return source_; }

 private:
  // The layout of the input, which open() detects: one value per line, values that may span several
  // lines, or one array.
  enum class Form : std::uint8_t { lines, values, array };

  // Tracks the nesting and the string state while a value is scanned.
  struct Depth {
    std::uint32_t open = 0;  // The number of open braces and brackets.
    bool in_string = false, escaped = false;

    void take(char c);
    bool is_outside() const { return open == 0 && !in_string; }
  };
  Documents(Source source, std::size_t bytes_max)
      : source_{std::move(source)}, bytes_max_{bytes_max} {}
  // Refills the buffer if it is used up. Returns false at the end of the input.
  Result<bool> fill();
  // Advances to the first character of the next value. Returns false if there is none.
  Result<bool> to_next();
  // Reads the value that starts at the current position.
  Result<Document> take_value();
  // Returns true if the current value ends between the characters `before` and `c`.
  bool ends_at(const Depth& depth, char before, char c) const;
  // Consumes the current character `c` and counts line ends.
  void pass(char c);

  Source source_;
  std::size_t bytes_max_;
  Form form_ = Form::lines;
  std::string text_;  // The buffered text. Its unread part begins at `at_`.
  std::size_t at_ = 0;
  std::uint64_t line_ = 1;
  bool after_return_ = false;  // True after a CR, so that CR LF counts as one line end.
  bool closed_ = false;        // True after the closing bracket of the array.
};

}  // namespace mainstay::text
