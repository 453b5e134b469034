// The window of a table that is polled by version or timestamp. Each pass reads all rows from the
// window's start upwards. The start trails the newest value by the overlap, so that a transaction
// that commits late is still read. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/adapters/odbc/odbc_settings.hpp"

namespace mainstay::adapters::odbc {

// A summary of the rows before the window. Updates and deletions can only shrink it. If it grows, a
// row has appeared where no pass looks. The values are "" if there are no such rows.
struct Behind {
  std::string lowest;
  std::string highest;
  std::uint64_t at_highest = 0;  // the number of rows with the highest value
};

struct Window {
  std::string start;             // "": the beginning
  std::optional<Behind> behind;  // nothing: not measured, as after an operator has set the start
  std::string newest;            // of timestamps: the newest value that was seen
  std::string newest_since;      // and the database's time when it was first seen
  std::uint64_t unset = 0;       // the number of rows below lowest_real_value()
  std::vector<std::string> witness = {};  // of the newest version: see PolledTable::witness()
  // If the lowest version is 0: the next lowest, and the number of its rows.
  std::string lowest_set = {};
  std::uint64_t at_lowest_set = 0;
};

// What the database says at the beginning of a pass.
struct Survey {
  std::string newest;              // ignoring timestamps in the future; "" if there is none
  std::string now;                 // the database's clock
  Behind behind;                   // of the current window
  std::string oldest_active = {};  // the lowest version that may still be committed, if known
};

struct Finding {
  enum class Action : std::uint8_t { none, rewind, stop };
  Action action = Action::none;
  std::string start = {};  // of the pass, after a rewind
  std::string why = {};
};

// Compares two values of the polling column. "" is before everything.
bool is_before(const Poll& poll, const std::string& a, const std::string& b);

// Schemas use lower values in place of NULL, such as 0, 0000-00-00, 1900-01-01 and 1970-01-01.
inline std::string lowest_real_value(const Poll& poll) {
  return poll.mode == PollMode::timestamp ? "1970-01-03T00:00:00" : "1";
}

// A value of the polling column, as an operator wrote it. Errors: invalid_argument.
Result<std::string> checked_value(const Poll& poll, const std::string& text);

// The window for the pass after the one that begins now, without `behind`. It depends only on what
// was visible before this pass, so a long pass does not use up the overlap.
Window next_window(const Poll& poll, const Window& window, const Survey& survey);

// The local time to read from, so that daylight saving time hides no row written after `start`.
std::string before_clock_change(const Poll& poll, const std::string& start);

// Whether rows have appeared before the window, or the column's values have gone back.
Finding examine(const Poll& poll, const Window& window, const Survey& survey);

}  // namespace mainstay::adapters::odbc
