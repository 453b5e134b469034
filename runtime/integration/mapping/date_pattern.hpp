// Parses and formats dates and times by a pattern, as external systems write them. All functions
// are pure. A pattern may contain these specifiers, which the code calls signs:
//
//   %Y year    %y two-digit year (00 to 68 mean 2000 to 2068)    %m month    %d day    %b "Nov"
//   %H hour    %I hour on a 12-hour clock    %p "AM" or "PM"
//   %M minute    %S second    %f fraction of a second
//   %z offset from UTC: "Z", "+01:00", "+0100" or "+01"
//   %s seconds since 1970    %Q milliseconds since 1970
//   %E day number of a spreadsheet (46348.5)    %% a percent sign
//
// Any other character matches itself.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/result.hpp"

namespace mainstay::integration {

// The fields of a date and a time of day. They are not validated, so the date may be 30 February.
struct DateParts {
  int year = 0;
  unsigned month = 0, day = 0;
  unsigned hour = 0, minute = 0, second = 0;   // 24:00:00 is the end of the day.
  std::string fraction;                        // The decimal digits of the second.
  std::optional<std::chrono::seconds> offset;  // The UTC offset, positive east of UTC.
  bool has_time = false;                       // False for a date without a time.
};

class DatePattern {
 public:
  // Errors: invalid_argument for an unknown specifier, or if only one of %I and %p is used.
  static Result<DatePattern> parse(std::string_view text);

  // Returns whether the pattern contains any of the specifiers whose letters are in `signs`.
  bool has(std::string_view signs) const;
  bool has_time() const { return has("HIMSfzsQE"); }

  // Parses `text`. Adjacent numeric specifiers require all their digits, so "1115" does not match
  // %y%m%d. Errors: invalid_argument. The message is meant to follow the quoted text, as in "does
  // not match the pattern '%d.%m.%Y'".
  Result<DateParts> read(std::string_view text) const;
  std::string write(const DateParts& parts) const;

 private:
  struct Piece {
    char sign;  // The specifier's letter, or the character itself if `literal` is set.
    bool literal;
  };

  // Returns whether the piece at index `at` is next to a digit or a numeric specifier.
  bool touches(std::size_t at) const;
  // Returns the error message for a text that does not match, with a hint at the likely cause.
  std::string why_not(std::string_view text) const;

  std::string text_;
  std::vector<Piece> pieces_;
};

}  // namespace mainstay::integration
