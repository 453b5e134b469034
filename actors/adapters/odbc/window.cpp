#include "actors/adapters/odbc/window.hpp"

#include <fmt/format.h>

#include "runtime/base/time_text.hpp"
#include "runtime/integration/mapping/clock_changes.hpp"

namespace mainstay::adapters::odbc {

namespace {

constexpr std::size_t seconds_length = 19;  // The length of "2026-01-02T03:04:05".
constexpr Millis one_second{1000};

// Normalizes a timestamp and removes its "Z". Timestamps are compared as written, regardless of
// their time zone.
std::string bare_time(const std::string& text) {
  std::string time = canonical(column_of("", "timestamp"), text);
  if (time.ends_with('Z')) time.pop_back();
  return time;
}

std::optional<WallTime> wall_time(const std::string& text) {
  return time_of(bare_time(text) + "Z");
}

// Adds `by` to a time and rounds down to seconds. Returns "" if `text` is not a time.
std::string shifted(const std::string& text, Millis by) {
  const auto time = wall_time(text);
  return time && *time + by > WallTime{} ? time_text(*time + by).substr(0, seconds_length) : "";
}

// Subtracts the overlap. Returns "" if the result is before all values.
std::string minus_overlap(const Poll& poll, const std::string& value) {
  if (poll.mode == PollMode::timestamp) return shifted(value, -Millis{poll.overlap});
  const auto version = leading_number<std::uint64_t>(value);
  const auto overlap = static_cast<std::uint64_t>(poll.overlap);
  return version > overlap ? std::to_string(version - overlap) : "";
}

// Returns true if the latest timestamp has been unchanged for longer than the overlap. Every
// transaction that could write this timestamp has then ended, so the window can move past it.
// Otherwise, a bulk update would be read repeatedly until the next change. Midnight is excluded,
// because a date-only column gets that value all day.
bool has_settled(const Poll& poll, const Window& window, const std::string& now) {
  const auto since = wall_time(window.newest_since);
  const auto time = wall_time(now);
  return since && time && *time - *since > Millis{poll.overlap} + 2 * one_second &&
         !bare_time(window.newest).ends_with("T00:00:00");
}

}  // namespace

bool is_before(const Poll& poll, const std::string& a, const std::string& b) {
  if (a.empty() || b.empty()) return a.empty() && !b.empty();
  if (poll.mode == PollMode::timestamp) return bare_time(a) < bare_time(b);
  return json::is_number(a) && json::is_number(b) && json::number_of(a) < json::number_of(b);
}

Result<std::string> checked_value(const Poll& poll, const std::string& text) {
  if (text.empty()) return text;
  if (poll.mode == PollMode::timestamp && wall_time(text)) return bare_time(text);
  if (poll.mode != PollMode::timestamp && json::is_number(text)) return text;
  return fail(Errc::invalid_argument,
              fmt::format("'{}' is not a valid value for column {} of table {}. Expected {}", text,
                          poll.column, poll.table,
                          poll.mode == PollMode::timestamp
                              ? "a time without an offset, such as 2026-01-31T08:00:00"
                              : "a number"));
}

Window next_window(const Poll& poll, const Window& window, const Survey& survey) {
  Window next{window.start, std::nullopt, "", ""};
  std::string start = minus_overlap(poll, survey.newest);
  if (poll.mode == PollMode::timestamp && !survey.newest.empty()) {
    next.newest = survey.newest;
    next.newest_since = survey.newest == window.newest ? window.newest_since : survey.now;
    if (has_settled(poll, next, survey.now)) start = shifted(survey.newest, one_second);
  }
  // The start never passes a version that may still be committed.
  if (!survey.oldest_active.empty() && is_before(poll, survey.oldest_active, start))
    start = survey.oldest_active;
  // Here the start only moves forward. It can move backwards only through the comparison with the
  // database's clock below.
  if (is_before(poll, next.start, start)) next.start = start;
  if (poll.mode != PollMode::timestamp) return next;
  // The start is never later than the database's time minus the overlap. This matters if the clock
  // has gone back, as it does at the end of daylight saving time.
  const std::string latest = minus_overlap(poll, survey.now);
  if (is_before(poll, latest, next.start)) next.start = latest;
  return next;
}

std::string before_clock_change(const Poll& poll, const std::string& start) {
  using std::chrono::seconds;
  const auto time = wall_time(start);
  if (!time) return start;
  const std::chrono::local_seconds shown{std::chrono::floor<seconds>(time->time_since_epoch())};
  const auto overlap = std::chrono::ceil<seconds>(Millis{poll.overlap});
  // Reading starts an hour earlier in two cases. Either `start` lies in the hour that repeats when
  // daylight saving time ends, or the clocks change within the overlap after `start`.
  const bool is_affected = integration::clock_change_around(shown) ||
                           integration::clock_change_around(shown + overlap, overlap);
  return is_affected ? shifted(start, -std::chrono::hours{1}) : start;
}

Finding examine(const Poll& poll, const Window& window, const Survey& survey) {
  using Action = Finding::Action;
  if (!window.behind || survey.behind.highest.empty()) return {};
  const RowsBeforeWindow& was = *window.behind;
  const RowsBeforeWindow& is = survey.behind;
  const bool by_version = poll.mode == PollMode::version;
  // Both flags compare the rows before the window with those of the previous pass. `below_all`
  // means that a row has appeared below the old lowest value. `has_grown` means that a row has
  // appeared at or above the old highest value.
  const bool below_all = !was.lowest.empty() && is_before(poll, is.lowest, was.lowest);
  const bool has_grown = is_before(poll, was.highest, is.highest) ||
                         (was.highest == is.highest && is.at_highest > was.at_highest);
  const bool window_is_empty = is_before(poll, survey.newest, window.start);
  const std::string why =
      fmt::format("a row has appeared with the value {} in column {}, below the read position {}",
                  below_all ? is.lowest : is.highest, poll.column, window.start);
  // The version counter was reset if a row has a version below all earlier ones. It was also reset
  // if a row has appeared before the window while the window itself is empty.
  if (by_version && (below_all || (has_grown && window_is_empty))) return {Action::stop, "", why};
  // A new row with a timestamp below all earlier ones causes a read from the beginning, unless the
  // timestamp only stands for NULL (such as 1900-01-01). Other new rows before the window were
  // committed late, so reading resumes shortly before them.
  if (below_all && !is_before(poll, is.lowest, lowest_real_value(poll)))
    return {Action::rewind, "", why};
  if (has_grown) return {Action::rewind, minus_overlap(poll, was.highest), why};
  // The highest version has fallen, so either the latest rows were deleted or the table was
  // restored. Reading again from the beginning is safe in both cases.
  if (by_version && window_is_empty && is_before(poll, survey.newest, was.highest))
    return {
        Action::rewind, "",
        fmt::format("the highest value in column {} has fallen to {}, below the read position {}",
                    poll.column, survey.newest, window.start)};
  return {};
}

}  // namespace mainstay::adapters::odbc
