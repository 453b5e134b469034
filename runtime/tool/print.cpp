#include "runtime/tool/print.hpp"

#include <algorithm>
#include <array>
#include <clocale>
#include <ctime>
#include <cwchar>
#include <ostream>

#include <fmt/format.h>

#include "runtime/base/utf8.hpp"
#include "runtime/operations/doctor/wording.hpp"

namespace mainstay::tool {

namespace {

constexpr Millis redraw_interval{200};
constexpr Millis line_interval{5000};
constexpr std::size_t bar_columns = 30;

// Returns the number of terminal columns that UTF-8 text occupies. Chinese characters take two
// columns, and combining accents none. The C library provides these widths only in a UTF-8 locale.
std::size_t width_of(const std::string& text) {
  static const ::locale_t utf8 = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  const ::locale_t before = ::uselocale(utf8);
  std::size_t width = 0;
  std::mbstate_t state{};
  for (std::size_t at = 0; at < text.size();) {
    wchar_t character = 0;
    const std::size_t bytes = std::mbrtowc(&character, &text[at], text.size() - at, &state);
    // mbrtowc() reports invalid input with a huge count. Such a byte counts as one column.
    const bool good = bytes != 0 && bytes <= text.size() - at;
    if (!good) state = {};
    at += good ? bytes : 1;
    width += good ? static_cast<std::size_t>(std::max(0, ::wcwidth(character))) : 1;
  }
  ::uselocale(before);
  return width;
}

}  // namespace

std::string on_one_line(std::string_view text) {
  std::string line;
  for (std::size_t at = 0; at < text.size();) {
    const CodePoint point = code_point_at(text, at);
    const std::string_view character = text.substr(at, std::max<std::size_t>(point.bytes, 1));
    if (character == "\n")
      line += "\\n";
    else if (character == "\t")
      line += "\\t";
    else if (point.bytes == 0 || point.is_control())
      line += fmt::format("\\x{:02x}", static_cast<unsigned char>(character.back()));
    else
      line += character;
    at += character.size();
  }
  return line;
}

std::string shortened_value(const std::string& value) {
  if (value.size() <= shown_bytes_max) return on_one_line(value);
  return on_one_line(beginning_of(value, shown_bytes_max)) + "…";
}

std::string shortened_at_difference(const std::string& value, const std::string& other) {
  const auto same =
      static_cast<std::size_t>(std::ranges::mismatch(value, other).in1 - value.begin());
  if (same < shown_bytes_max) return shortened_value(value);
  return "…" +
         shortened_value(value.substr(beginning_of(value, same - shown_bytes_max / 2).size()));
}

std::string table_text(std::vector<Row> rows) {
  if (rows.empty()) return {};
  for (Row& row : rows) std::transform(row.begin(), row.end(), row.begin(), on_one_line);
  std::vector<std::size_t> widths(rows.front().size());
  for (const Row& row : rows)
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], width_of(row[i]));
  std::string result;
  for (const Row& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i)
      line += row[i] + std::string(widths[i] - width_of(row[i]) + 2, ' ');
    line.erase(line.find_last_not_of(' ') + 1);
    result += line + "\n";
  }
  return result;
}

std::string count_text(std::uint64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string size_text(std::uint64_t bytes) {
  return mainstay::doctor::size_text(bytes);
}

std::string time_text(std::int64_t unix_seconds) {
  return mainstay::doctor::time_text(unix_seconds);
}

std::string time_text(WallTime time) {
  return mainstay::doctor::time_text(time);
}

Progress::Progress(std::ostream& out, bool terminal, std::string what, std::uint64_t goal)
    : out_{out}, terminal_{terminal}, what_{std::move(what)}, goal_{goal} {}

std::string Progress::line(std::uint64_t done, std::uint64_t count) const {
  if (goal_ == 0) return fmt::format("{} {}", count, what_);
  const std::uint64_t percent = std::min<std::uint64_t>(100, done * 100 / goal_);
  if (!terminal_) return fmt::format("{} {} ({} %)", count, what_, percent);
  const auto filled = static_cast<std::size_t>(percent * bar_columns / 100);
  return fmt::format("[{}{}] {:3} % {} {}", std::string(filled, '#'),
                     std::string(bar_columns - filled, ' '), percent, count, what_);
}

void Progress::show(std::uint64_t done, std::uint64_t count, MonotonicTime now) {
  if (shown_ == MonotonicTime{} && !terminal_) shown_ = now;  // A short run prints no line.
  if (shown_ != MonotonicTime{} && now - shown_ < (terminal_ ? redraw_interval : line_interval))
    return;
  shown_ = now;
  // "\r" returns to the start of the line, and "\x1b[K" erases the rest of the line.
  out_ << (terminal_ ? "\r" : "") << line(done, count) << (terminal_ ? "\x1b[K" : "\n")
       << std::flush;
  drawn_ = terminal_;
}

void Progress::finish(std::uint64_t count) {
  if (!drawn_) return;
  out_ << "\r" << line(goal_, count) << "\x1b[K\n" << std::flush;
  drawn_ = false;
}

}  // namespace mainstay::tool
