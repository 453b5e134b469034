// The read window of a table that is polled by version or timestamp. A pass is one complete read of
// all rows from the window's start upwards. The start stays below the latest value by a configured
// distance, the overlap, so that rows from a transaction that commits late are still read. For
// example, with the latest version 5000 and an overlap of 1000, the next pass starts at 4000. The
// functions have no side effects.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/adapters/odbc/odbc_settings.hpp"

namespace mainstay::adapters::odbc {

// A summary of the rows before the window's start. Updates and deletions can only shrink it. If it
// grows, a row has appeared that no pass would read. The values are "" if there are no such rows.
struct RowsBeforeWindow {
  std::string lowest;
  std::string highest;
  std::uint64_t at_highest = 0;  // The number of rows with the highest value.

  bool operator==(const RowsBeforeWindow&) const = default;
};

struct Window {
  std::string start;  // The first value to read, or "" to read all rows.
  // The summary of the rows before `start`. It is nullopt if it was not measured, for example after
  // an operator has set the start.
  std::optional<RowsBeforeWindow> behind;
  std::string newest;        // For timestamps, the latest value that was seen.
  std::string newest_since;  // The database's time when `newest` was first seen.
  // The number of rows with a placeholder, which is a value below lowest_real_value().
  std::uint64_t unset = 0;
  // The latest version, followed by the key of its row. If that row later has a lower version, or
  // another row has this version, the table was restored.
  std::vector<std::string> witness = {};
  // If the lowest version is 0, which stands for "not set", these hold the lowest positive version
  // and the number of rows that have it.
  std::string lowest_set = {};
  std::uint64_t at_lowest_set = 0;
};

// The values that are queried from the database at the start of a pass.
struct Survey {
  // The highest value, ignoring timestamps in the future. It is "" if there is none.
  std::string newest;
  std::string now;          // The database's current time.
  RowsBeforeWindow behind;  // The summary of the rows before the current window.
  // The lowest version that may still be committed, if it is known.
  std::string oldest_active = {};
};

// The result of examine(), which is to continue, to read again from an earlier value, or to stop.
struct Finding {
  enum class Action : std::uint8_t { none, rewind, stop };
  Action action = Action::none;
  std::string start = {};  // For a rewind, the value from which to read again.
  std::string why = {};
};

// Compares two values of the polling column. "" is before everything.
bool is_before(const Poll& poll, const std::string& a, const std::string& b);

// Returns the lowest value that is not a placeholder for NULL. Common placeholders are 0,
// 0000-00-00, 1900-01-01 and 1970-01-01.
inline std::string lowest_real_value(const Poll& poll) {
  return poll.mode == PollMode::timestamp ? "1970-01-03T00:00:00" : "1";
}

// Validates and normalizes a value of the polling column that an operator entered. Errors:
// invalid_argument.
Result<std::string> checked_value(const Poll& poll, const std::string& text);

// Returns the window for the pass after the current one, without `behind`. It depends only on the
// survey from before the current pass. Rows that are written during a long pass therefore do not
// move the start.
Window next_window(const Poll& poll, const Window& window, const Survey& survey);

// Returns the local time to read from, so that a daylight saving change hides no row that was
// written after `start`.
std::string before_clock_change(const Poll& poll, const std::string& start);

// Checks whether rows have appeared before the window, or whether the column's values have
// decreased.
Finding examine(const Poll& poll, const Window& window, const Survey& survey);

}  // namespace mainstay::adapters::odbc
