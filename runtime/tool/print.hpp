// Formats the tool's output, such as tables, sizes, times and progress. Only Progress does I/O.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/time.hpp"

namespace mainstay::tool {

// Escapes line breaks and other control characters, so that the text stays on one line and cannot
// send commands to the terminal.
std::string on_one_line(std::string_view text);
// Works like on_one_line(), and shortens a value with more than `shown_bytes_max` bytes.
inline constexpr std::size_t shown_bytes_max = 60;
std::string shortened_value(const std::string& value);
// Shortens a long `value` to the part around its first difference from `other`.
std::string shortened_at_difference(const std::string& value, const std::string& other);

using Row = std::vector<std::string>;
// Formats a table with one line per row. Each column is as wide as its widest cell, and two spaces
// separate the columns. Cells are escaped with on_one_line(). All rows must have as many cells as
// the first.
std::string table_text(std::vector<Row> rows);

std::string count_text(std::uint64_t count, std::string_view noun);  // "1 record", "2 records"
std::string size_text(std::uint64_t bytes);                          // "1.5 GiB"
std::string time_text(std::int64_t unix_seconds);                    // "2026-11-22T22:47:05Z"
std::string time_text(WallTime time);

// `mainstay status` shows this many digits of a cluster's ID, and --cluster accepts them.
inline constexpr std::size_t short_cluster_id_digits = 8;

// Shows the progress of a long command. On a terminal it redraws a bar, and otherwise it prints a
// line every few seconds.
class Progress {
 public:
  // A `goal` of 0 means that the total is unknown.
  Progress(std::ostream& out, bool terminal, std::string what, std::uint64_t goal);
  // Shows that `done` of `goal` is complete, and that `count` items, such as records, have been
  // processed.
  void show(std::uint64_t done, std::uint64_t count, MonotonicTime now);
  // Ends the bar's line.
  void finish(std::uint64_t count);

 private:
  std::string line(std::uint64_t done, std::uint64_t count) const;

  std::ostream& out_;
  const bool terminal_;
  const std::string what_;
  const std::uint64_t goal_;
  MonotonicTime shown_{};
  bool drawn_ = false;
};

}  // namespace mainstay::tool
