// The Poller decides which rows to read, and PolledTable runs the queries. Poll holds one table's
// settings, including its polling column, which has a version, a timestamp or a status.
// TablePosition is the table's part of the read position. It holds the current Window and any
// unfinished Pass.
//
// A pass over a table that is polled by version or timestamp has three steps:
//   1. begin_pass() queries a summary of the polling column (a Survey) and computes the next
//      window. If rows have appeared below the current window, it moves the window back or
//      stops reading.
//   2. read() returns the rows whose polling column is NULL or unset. "Unset" means that the
//      column holds a placeholder, such as 0 or 1900-01-01.
//   3. read() returns the rows from the window's start upwards. The next window then applies.
//
// For example, the window starts at version 3500, the highest version is 5000 and the setting
// 'overlap' is 1000. This pass reads from 3500, and the next pass from 4000. The rows below 3500
// are summarized in `behind` by their lowest and highest value. examine() (window.hpp) compares
// that summary with the saved summary, and returns a Finding, which says whether to continue, read
// again from an earlier value (rewind) or stop.
//
// A pass over a table that is polled by status reads the pending rows. The position lists them, and
// acknowledge() marks them after the hub has stored them (poller_marks.cpp).
#include "actors/adapters/odbc/poller.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "actors/adapters/common/settings.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/base/log.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapters::odbc {

namespace {

constexpr std::size_t delivered_rows_max = 100'000;
// A fetch returns after this many pages, so that the worker can do other work.
constexpr std::size_t pages_per_fetch_max = 20;
// The maximum number of rows in a page, if its rows will be marked as done. The position lists them
// all, so this bounds its size.
constexpr std::size_t marked_rows_max = 500;
// Rows whose polling column holds a placeholder for NULL, such as 0, are read again in every pass
// unless there are more than this many.
constexpr std::uint64_t unset_rows_max = 10'000;
constexpr std::size_t watched_rows_max = 10'000;
constexpr std::size_t watched_per_pass_max = 100;
constexpr Millis watch_pause_max{1'024'000};
constexpr Millis warning_pause{60'000};

// Returns true if the pass must read the rows whose polling column has a placeholder, such as 0.
// They are treated like NULL. If there are many, as after a migration, they are read only when
// their number has changed.
bool reads_unset(const Window& window, const Window& next) {
  return next.unset != 0 && (next.unset <= unset_rows_max || next.unset != window.unset);
}

// Calls examine(), with special handling of version 0. examine() takes a version below all earlier
// versions for a reset counter, but a 0 may be only a harmless placeholder. A counter that has
// really wrapped goes on to produce 1, 2 and so on. The lowest positive version (`lowest_set`) is
// therefore examined in place of 0, and saved in `next` for the next pass.
//
// For example, the lowest version was 700. If the lowest versions are later 0 and 700, reading
// continues. If they are 0 and 1, reading stops. `window` and `survey` are copies, because their
// lowest values are replaced here.
Result<Finding> examine_above_zero(const Poll& poll, const PolledTable& table, Window window,
                                   Survey survey, Window& next) {
  // Version 0 needs no special handling if no row has it, or if the previous pass recorded no
  // lowest positive version to compare with.
  if (poll.mode != PollMode::version || survey.behind.lowest != "0" || !window.behind ||
      (window.behind->lowest == "0" && window.lowest_set.empty()))
    return examine(poll, window, survey);
  TRY_ASSIGN(next.lowest_set, table.lowest_positive());
  if (next.lowest_set.empty()) return examine(poll, window, survey);
  TRY_ASSIGN(next.at_lowest_set, table.count("=", next.lowest_set));
  if (!window.lowest_set.empty()) window.behind->lowest = window.lowest_set;
  // If more rows than before share the lowest positive version, the version counter has restarted
  // and issued that version again. The survey's lowest version then stays 0, which makes examine()
  // stop reading.
  const bool is_issued_again =
      next.lowest_set == window.behind->lowest &&
      next.at_lowest_set > std::max<std::uint64_t>(window.at_lowest_set, 1);
  if (!is_issued_again) survey.behind.lowest = next.lowest_set;
  // The lowest positive version that is saved for the next pass is capped at the window's start,
  // because late commits may still add lower versions within the window.
  if (!is_before(poll, next.lowest_set, window.start)) next.lowest_set = window.start;
  return examine(poll, window, survey);
}

// Returns the filter for a backfill. The range is one message ID (given as both bounds), or else
// bounds on the polling column. For a table that is polled by status, the bounds apply to the first
// key column.
Result<Filter> past_rows(const Poll& poll, const PolledTable& table,
                         const integration::Range& range) {
  const bool by_status = poll.mode == PollMode::status;
  std::optional<Filter> filter = table.filter_by_id(range.from);
  if (!filter || range.from != range.to) {
    filter = table.filter();
    for (auto [value, sign] : {std::pair{range.from, ">="}, std::pair{range.to, "<="}}) {
      if (value.empty()) continue;
      if (!by_status) {
        TRY_ASSIGN(value, checked_value(poll, value));
      }
      filter->compare(by_status ? table.first_key() : table.column(), sign, value);
    }
  }
  // A row with another status, such as a draft, was never meant to be read. A rejected row waits
  // until its owner flags it again.
  std::vector<std::string> statuses = poll.pending;
  if (!poll.done.empty()) statuses.push_back(poll.done);
  return filter->one_of(table.column(), statuses);
}

}  // namespace

std::string Poller::source_of(const Poll& poll) {
  return lower(
      fmt::format("{} by {} with the key {}", poll.table, poll.column, fmt::join(poll.key, ", ")));
}

// Fails if the saved position belongs to another table, column or key, or if reading has been
// stopped.
Result<void> Poller::check_position(const Poll& poll, TablePosition& position) const {
  const std::string source = source_of(poll);
  if (position.source != source && !position.source.empty()) {
    if (!position.window.start.empty())
      return fail(Errc::invalid_argument,
                  fmt::format("the read position of type '{}' belongs to {}, but the definition "
                              "now polls {}. Run `mainstay flow position {}` with --reset or --set",
                              poll.type, position.source, source, name_));
    position = {};
  }
  position.source = source;
  if (position.stopped.empty()) return {};
  return fail(
      Errc::invalid_argument,
      fmt::format("table {} was restored or reloaded, or its version counter was reset: {}. "
                  "The adapter has stopped reading, because its saved position would skip "
                  "rows. Run `mainstay flow position {} --reset` to read from the beginning",
                  poll.table, position.stopped, name_));
}

// Starts a pass by setting `position.pass`. Sets `position.stopped` instead if the version counter
// was reset.
Result<void> Poller::begin_pass(const Poll& poll, const PolledTable& table,
                                TablePosition& position) {
  if (poll.mode == PollMode::status) {
    position.pass = Pass{};
    return {};
  }
  Window& window = position.window;
  TRY_ASSIGN(Survey survey, table.survey());
  Window next = next_window(poll, window, survey);
  // The next pass compares the table with `next.behind`, to detect rows that have appeared below
  // its window. The table may change between any two queries, so that summary is queried first.
  // This pass then sees every row that the summary includes.
  TRY_ASSIGN(next.behind, table.behind(next.start));
  survey.behind = *next.behind;
  if (next.start != window.start) {
    TRY_ASSIGN(survey.behind, table.behind(window.start));
  }
  // If the rows below the window have changed, the highest version may be outdated too.
  Survey latest = survey;
  if (poll.mode == PollMode::version && window.behind != survey.behind) {
    TRY_ASSIGN(latest, table.survey());
    latest.behind = survey.behind;
  }
  TRY_ASSIGN(Finding finding, examine_above_zero(poll, table, window, latest, next));
  if (finding.action == Finding::Action::stop) {
    position.stopped = finding.why;
    return {};
  }
  // Counts the rows whose polling column holds a placeholder for NULL, such as 0 or 1900-01-01. The
  // query is needed only if the lowest value is such a placeholder.
  if (!survey.behind.lowest.empty() &&
      is_before(poll, survey.behind.lowest, lowest_real_value(poll))) {
    TRY_ASSIGN(next.unset, table.count("<", lowest_real_value(poll)));
  }
  // `witness` is the highest version together with the key of its row. If the row of the previous
  // witness has a lower version, or another row has its version, the table was restored and is read
  // again from the beginning.
  if (poll.mode == PollMode::version && !survey.newest.empty() && !next.start.empty()) {
    TRY_ASSIGN(next.witness, table.witness(survey.newest));
  }
  if (next.witness != window.witness) {
    TRY_ASSIGN(const bool was_restored, table.contradicts(window.witness));
    if (was_restored)
      finding = {
          Finding::Action::rewind, "",
          "version " + window.witness[0] + " was undone or issued again, as after a restore"};
  }
  const bool has_nulls = table.column().nullable || reads_unset(window, next);
  position.pass = Pass{std::move(next), has_nulls, {}};
  if (finding.action == Finding::Action::none) return {};
  window.start = finding.start;
  if (sys::monotonic_now() < next_warning_[poll.type]) return {};
  next_warning_[poll.type] = sys::monotonic_now() + warning_pause;
  log_warn("odbc",
           "{}: reading table {} again from {}, because {}. If rows commit late, increase the "
           "setting 'overlap'",
           name_, poll.table, finding.start.empty() ? "the beginning" : finding.start, finding.why);
  return {};
}

// Reads the next page of the table's pass. The rows without a version or timestamp come first,
// because many applications fill such a column only when they update a row.
Result<std::vector<PolledRow>> Poller::read(const Poll& poll, TablePosition& position,
                                            std::size_t rows_max) {
  TRY(review_rejected(poll));
  TRY_ASSIGN(const PolledTable table, PolledTable::open(connection_, poll));
  if (!position.pass) TRY(begin_pass(poll, table, position));
  if (!position.pass) return std::vector<PolledRow>{};
  Pass& pass = *position.pass;
  const bool by_status = poll.mode == PollMode::status;
  Filter filter = table.filter();
  if (by_status) {
    filter.one_of(table.column(), poll.pending);
  } else if (pass.in_nulls && reads_unset(position.window, pass.next)) {
    filter.is_null_or_below(table.column(), lowest_real_value(poll));
  } else if (pass.in_nulls || position.window.start.empty()) {
    filter.is_null(table.column(), pass.in_nulls);
  } else if (pass.after.empty()) {
    // Only the first page needs the window's start. Later pages continue after `pass.after`, which
    // table.page() applies.
    const std::string& start = position.window.start;
    filter.compare(
        table.column(),
        ">=", table.column().kind == Kind::timestamp ? before_clock_change(poll, start) : start);
  }
  TRY_ASSIGN(
      RowPage page,
      table.page(filter, by_status || pass.in_nulls ? RowOrder::by_key : RowOrder::by_column,
                 pass.after, poll.done.empty() ? rows_max : std::min(rows_max, marked_rows_max)));
  pass.after = std::move(page.after);
  // An empty `after` means that this was the last page. If the pass was reading the rows with a
  // NULL polling column (`in_nulls`), it continues with the other rows. Otherwise, the pass is
  // finished.
  if (pass.after.empty() && !std::exchange(pass.in_nulls, false)) {
    position.window = std::move(pass.next);
    position.pass.reset();
  }
  return std::move(page.rows);
}

// Records an error that affects only this table, so that the other tables can still be read.
// Returns the error if it is more general, or if there is no other table.
Result<void> Poller::skip(const Poll& poll, const Error& error) {
  if (polls_.size() == 1 ||
      (error.code != Errc::invalid_argument && error.code != Errc::unauthorized))
    return Failure{error};
  const std::string reason = fmt::format("cannot read table {}: {}", poll.table, error.message);
  if (unreadable_.insert_or_assign(poll.type, reason).second)
    log_warn("odbc", "{}: {}", name_, reason);
  return {};
}

std::string Poller::unreadable() const {
  std::string reasons;
  for (const auto& [type, reason] : unreadable_) reasons += (reasons.empty() ? "" : "; ") + reason;
  return reasons;
}

// Records the message in `delivered_`. Returns false if the same version was already delivered.
bool Poller::is_news(const integration::RawMessage& message) {
  if (delivered_.size() >= delivered_rows_max) delivered_.clear();
  const Hash128 state = xxh3_128(message.version);
  return std::exchange(delivered_[xxh3_128(message.id)], state) != state;
}

void Poller::watch(const Poll& poll, const PolledRow& row) {
  if (poll.lines.empty()) return;
  auto& watched = watched_[poll.type];
  if (watched.size() == watched_rows_max) watched.erase(watched.begin());
  watched.emplace(sys::monotonic_now(), Watched{row.key, row.lines});
}

// Adds recently read header rows (such as orders) to `page` again if they have gained line items.
// Fewer lines are ignored, because the external system may be deleting the rows that are done.
Result<void> Poller::add_late_lines(const Poll& poll, std::size_t rows_max,
                                    integration::Page& page) {
  auto& watched = watched_[poll.type];
  const MonotonicTime now = sys::monotonic_now();
  std::vector<std::vector<std::string>> keys;
  for (const auto& [due, header] : watched) {
    if (due > now || keys.size() == std::min(rows_max, watched_per_pass_max)) break;
    keys.push_back(header.key);
  }
  if (keys.empty()) return {};
  TRY_ASSIGN(const PolledTable table, PolledTable::open(connection_, poll));
  TRY_ASSIGN(const RowPage found,
             table.page(table.done_rows(keys), RowOrder::by_key, {}, keys.size()));
  for (const auto& key : keys) {
    Watched header = std::move(watched.extract(watched.begin()).mapped());
    const auto row = std::ranges::find(found.rows, key, &PolledRow::key);
    const std::size_t lines = row != found.rows.end() ? row->lines : 0;
    // The old line count is kept, so the message is delivered again if the hub fails to store this
    // page. Once the hub has stored it, is_news() returns false and the count is updated below.
    if (lines > header.lines && is_news(row->message)) {
      page.messages.push_back(row->message);
      watched.emplace(now, Watched{key, header.lines});
      continue;
    }
    // The header row has gained no line items. The pause before its next check grows, and the
    // checks stop once the pause exceeds `watch_pause_max`.
    header.lines = std::max(header.lines, lines);
    header.pause *= 4;
    const MonotonicTime due = now + header.pause;
    if (header.pause <= watch_pause_max) watched.emplace(due, std::move(header));
  }
  return {};
}

// Reads pages from the tables in turn until a page has a message to deliver, the last table's pass
// ends, or `pages_per_fetch_max` is reached. `next` becomes the position that is returned.
Result<integration::Page> Poller::fetch(const std::string& position, std::size_t messages_max) {
  // Reports a failure to mark rows. Otherwise, these rows would be read repeatedly without any
  // visible error.
  if (auto failure = std::exchange(mark_failure_, std::nullopt)) return Failure{*failure};
  TRY_ASSIGN(PollPosition next, parse_poll_position(position, polls_));
  if (position != returned_) delivered_.clear();
  next.read.clear();
  integration::Page page;
  page.more = true;
  for (std::size_t i = 0; i < pages_per_fetch_max && page.more && page.messages.empty(); ++i) {
    const Poll* poll = table_of(polls_, next.turn);
    if (poll == nullptr) poll = &polls_.front();
    TablePosition& table = next.tables[poll->type];
    TRY(check_position(*poll, table));
    TRY(connection_.open());
    auto result = read(*poll, table, messages_max);
    std::vector<PolledRow> rows;
    if (result) {
      rows = std::move(*result);
      unreadable_.erase(poll->type);
    } else {
      TRY(skip(*poll, result.error()));
    }
    // begin_pass() has found that the version counter was reset. This fetch still succeeds, so that
    // the position is saved with `stopped` set. check_position() then fails in every later fetch,
    // even if the counter catches up.
    if (!table.stopped.empty()) break;
    if (result && !table.pass)
      if (const auto added = add_late_lines(*poll, messages_max - rows.size(), page); !added)
        TRY(skip(*poll, added.error()));
    next.read_type = poll->type;
    for (PolledRow& row : rows) {
      // A row that will be marked as done is always delivered, because its pending status asks for
      // that. Any other row is delivered only if it has changed.
      const bool will_be_marked = !poll->done.empty() && row.is_readable &&
                                  !truncated_.contains(row.message.id, row.message.version);
      if (will_be_marked) watch(*poll, row);
      if (will_be_marked) next.read.push_back({row.message.version, std::move(row.key)});
      if (will_be_marked) delivered_.erase(xxh3_128(row.message.id));
      if (will_be_marked || is_news(row.message)) page.messages.push_back(std::move(row.message));
    }
    // The table keeps its turn until its pass ends or fails.
    if (table.pass && result) continue;
    page.more = poll != &polls_.back();
    next.turn = page.more ? std::next(poll)->type : "";
  }
  if (!page.messages.empty()) ++next.pages;
  returned_ = page.position = to_string(next);
  awaits_marks_ = true;
  return page;
}

Result<std::vector<integration::RawMessage>> Poller::read_items(const std::string& type,
                                                                const std::set<std::string>& ids) {
  std::vector<integration::RawMessage> messages;
  const Poll* poll = table_of(polls_, type);
  if (poll == nullptr) return messages;
  TRY_ASSIGN(const PolledTable table, PolledTable::open(connection_, *poll));
  TRY_ASSIGN(std::vector<PolledRow> rows, table.rows_among(ids));
  for (PolledRow& row : rows) {
    // The hub may store this state, so a return to the one that was delivered is news again.
    const auto delivered = delivered_.find(xxh3_128(row.message.id));
    if (delivered != delivered_.end() && delivered->second != xxh3_128(row.message.version))
      delivered_.erase(delivered);
    messages.push_back(std::move(row.message));
  }
  return messages;
}

Result<integration::Page> Poller::backfill(const integration::Range& range,
                                           const std::string& position, std::size_t messages_max) {
  if (range.type.empty() && polls_.size() > 1)
    return fail(Errc::invalid_argument, "the adapter polls several types. Name one with --type");
  const Poll* poll =
      range.type.empty() && !polls_.empty() ? &polls_.front() : table_of(polls_, range.type);
  if (poll == nullptr)
    return fail(Errc::invalid_argument,
                "the adapter definition has no [[settings.poll]] table for messages of type '" +
                    range.type + "'");
  TRY_ASSIGN(const json::Value saved, json::parse(position.empty() ? "[]" : position));
  const auto after = json::read<std::vector<std::string>>(saved);
  TRY_ASSIGN(const PolledTable table, PolledTable::open(connection_, *poll));
  TRY_ASSIGN(const Filter filter, past_rows(*poll, table, range));
  TRY_ASSIGN(RowPage rows, table.page(filter, RowOrder::by_key, after, messages_max));
  integration::Page page{{}, json::to_text(json::write(rows.after)), !rows.after.empty()};
  for (PolledRow& row : rows.rows) page.messages.push_back(std::move(row.message));
  return page;
}

}  // namespace mainstay::adapters::odbc
