#include "runtime/record/expired_changes.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

#include <fmt/format.h>

#include "runtime/record/restored.hpp"
#include "runtime/record/retention.hpp"

namespace mainstay::record {

namespace {

// The summary is stored as index rows under a collection ID that no real collection has. An index
// row is a pair of an indexed value and a record key. Here, the value holds a name, and the key
// holds numbers of 16 hex digits each:
//
//   COLLECTION   the revision of the collection's last expired change
//   %            the newest expired revision, then `since` and `millis` of ExpiredSpan
constexpr std::uint32_t expired_rows_id = 0;
constexpr std::string_view expired_span_name = "%";

// Returns the numbers that are stored under `name` as text, or "" if there is no such row.
std::string expired_row(const StateReader& view, std::string_view name) {
  std::string found;
  view.scan_index(expired_rows_id, 0, name, "", [&](std::string_view value, std::string_view key) {
    if (value == name) found = key;
    return false;
  });
  return found;
}

void replace_expired_row(StateWriter& state, std::string_view name, const std::string& row) {
  if (const std::string old = expired_row(state, name); !old.empty())
    state.erase_index_row(expired_rows_id, 0, name, old);
  state.put_index_row(expired_rows_id, 0, name, row);
}

// Returns the number at `index` of a row, or 0 if it is missing. Numbers are stored bit-inverted,
// so that greater numbers sort first. A row's first number grows with each update, so a scan
// reaches the current row without stepping over the erased rows that it has replaced.
std::uint64_t expired_number(std::string_view row, std::size_t index) {
  constexpr std::size_t digits = 16;
  std::uint64_t inverted = UINT64_MAX;
  if (row.size() >= (index + 1) * digits)
    std::from_chars(row.data() + index * digits, row.data() + (index + 1) * digits, inverted, 16);
  return ~inverted;
}

// The summary covers the expired commits after `since`. `millis` is the time of the last of these
// commits.
struct ExpiredSpan {
  Revision since;
  std::uint64_t millis;
};

// Reads the range of expired commits that the stored summary covers. `floor` is the newest expired
// revision. Returns nullopt if the summary does not end at `floor`, which happens when an earlier
// cluster version has expired commits without updating it.
std::optional<ExpiredSpan> expired_span(const StateReader& view, Revision floor) {
  const std::string row = expired_row(view, expired_span_name);
  if (expired_number(row, 0) != floor) return std::nullopt;
  return ExpiredSpan{expired_number(row, 1), expired_number(row, 2)};
}

}  // namespace

void ExpiredChanges::add(const Commit& commit, std::uint64_t millis) {
  through_ = commit.revision;
  millis_ = millis;
  for (const Change& change : commit.changes) last_[change.collection] = commit.revision;
}

void ExpiredChanges::write(StateWriter& state) const {
  if (through_ == before_) return;
  const auto span = expired_span(state, before_);
  const Revision since = span ? span->since : before_;
  replace_expired_row(state, expired_span_name,
                      fmt::format("{:016x}{:016x}{:016x}", ~through_, ~since, ~millis_));
  for (const auto& [name, revision] : last_)
    replace_expired_row(state, name, fmt::format("{:016x}", ~revision));
}

bool holds_changes_after(const StateReader& view, std::string_view collection, Revision after) {
  const Revision floor = view.counters().floor;
  if (after >= floor) return true;
  // If the cluster was restored from a backup between the revisions `after` and `floor`, the reader
  // may have seen changes that the restore discarded.
  if (last_restore(after) != last_restore(floor)) return false;
  const auto span = expired_span(view, floor);
  return span && after >= std::max(span->since, expired_number(expired_row(view, collection), 0));
}

std::uint64_t expired_until_millis(const StateReader& view) {
  const Counters now = view.counters();
  if (const auto span = expired_span(view, now.floor)) return span->millis;
  // Without a valid summary, any commit older than the retention window may have expired.
  return now.stamp.millis - std::min(now.stamp.millis, retention_window_ms(view));
}

}  // namespace mainstay::record
