// Reads and writes the basic syntax of X12 and EDIFACT. A text consists of segments, a segment of
// elements, and an element of components. For example, QTY+21:5' is an EDIFACT segment with the tag
// QTY and one element, whose components are 21 and 5. All functions are pure.
//
// An interchange is one transmission. It begins with the header segment ISA in X12, or UNB in
// EDIFACT. The optional segment UNA before UNB declares the delimiters.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/result.hpp"

namespace mainstay::edi {

enum class Standard : std::uint8_t { x12, edifact };

// The special characters of an interchange. The value '\0' means that the character is not used.
struct Delimiters {
  char element = '*';
  char component = '>';
  char repetition = '\0';
  char release = '\0';  // The escape character of EDIFACT. The next character is data.
  char segment = '~';
  char decimal = '.';  // The decimal mark that UNA declares. It is not a separator.

  bool operator==(const Delimiters&) const = default;
};
Delimiters usual_delimiters(Standard standard);
// Returns the UNA segment that declares these delimiters.
std::string una_of(const Delimiters& delimiters);

using Components = std::vector<std::string>;

struct Element {
  std::vector<Components> repeats;  // The element's repetitions. There is usually only one.

  Element() = default;
  explicit Element(std::string text) : repeats{{std::move(text)}} {}

  bool is_empty() const;
  std::string text() const;  // Returns the first component.
  bool operator==(const Element&) const = default;
};

struct Segment {
  std::string tag;
  std::vector<Element> elements;  // Trailing empty elements are omitted.
  // The segment's 1-based number in the file, and its byte range including the terminator.
  std::size_t number = 0;
  std::size_t begin = 0;
  std::size_t end = 0;

  // `position` starts at 1. Returns null if the element is missing.
  const Element* at(std::size_t position) const;
  std::string text(std::size_t position) const;  // Returns "" if the element is missing.
};

// Returns a position for error messages, such as "segment 7 (PO1) at byte 312".
std::string location_of(const Segment& segment);
// Returns an invalid_argument error whose message begins with the segment's position.
Failure wrong(const Segment& segment, const std::string& what);

// The segments of one interchange.
struct Segments {
  Standard standard = Standard::x12;
  Delimiters delimiters;
  std::vector<Segment> all;
};

// Parses a text that begins with ISA, UNA or UNB, and returns the segments of each interchange.
// Each interchange may declare its own delimiters. Errors: invalid_argument, with the byte offset.
Result<std::vector<Segments>> read_segments(std::string_view text);

// Formats one segment. Errors: invalid_argument, if a value contains a control character or a
// delimiter that cannot be escaped.
Result<std::string> write_segment(const Segment& segment, const Delimiters& delimiters);

}  // namespace mainstay::edi
