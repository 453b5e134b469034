// The part of Poller that tells a table's owner what has become of its rows.
//
// The hub's dead letters are the only record of a rejection, so a crash can lose none. A row stays
// pending until acknowledge() has written its outcome. A rejected row is compared with its dead
// letter again by review_rejected(), after each start and whenever a dead letter has changed.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "actors/adapters/common/settings.hpp"
#include "actors/adapters/odbc/exact_cell.hpp"
#include "actors/adapters/odbc/poller.hpp"

namespace mainstay::adapters::odbc {

namespace {

constexpr std::size_t marks_per_transaction = 50;
constexpr std::size_t reviewed_rows_max = 200;

// Replaces each run of other characters with a question mark.
std::string only_ascii(std::string_view text) {
  std::string plain;
  for (const char c : text) {
    if (is_ascii({&c, 1}))
      plain += c;
    else if (!plain.ends_with('?'))
      plain += '?';
  }
  return plain;
}

}  // namespace

void Poller::take_rejections(const integration::FindRejection& find) {
  find_rejection_ = find;
  for (const Poll& poll : polls_)
    if (!poll.rejected.empty()) due_reviews_.insert(poll.type);
}

Result<std::optional<integration::Rejection>> Poller::rejection_of(const Poll& poll,
                                                                   const ReadRow& row) const {
  if (poll.rejected.empty() || !find_rejection_) return std::optional<integration::Rejection>{};
  integration::RawMessage message;
  message.id = message_id(poll.type, row.key);
  message.version = row.version;
  message.type = poll.type;
  return find_rejection_(message);
}

Result<void> Poller::mark(const PolledTable& table, std::span<const ReadRow> rows,
                          const Marking& marking) {
  for (std::size_t from = 0; from < rows.size(); from += marks_per_transaction) {
    TRY(connection_.begin());
    TRY(table.mark(rows.subspan(from, std::min(rows.size() - from, marks_per_transaction)),
                   marking));
    TRY(connection_.commit());
  }
  return {};
}

// A reason quotes the row, and the column's character set may lack some of these characters.
Result<void> Poller::mark_one(const PolledTable& table, const ReadRow& row, Marking marking) {
  auto marked = mark(table, {&row, 1}, marking);
  if (marked || marked.error().code != Errc::invalid_argument || !marking.reason ||
      is_ascii(*marking.reason))
    return marked;
  connection_.close();
  TRY(connection_.open());
  marking.reason = only_ascii(*marking.reason);
  return mark(table, {&row, 1}, marking);
}

Result<void> Poller::mark_delivered(const Poll& poll, const std::vector<ReadRow>& rows,
                                    bool may_reject) {
  TRY_ASSIGN(const PolledTable table, PolledTable::open(connection_, poll));
  std::vector<ReadRow> accepted;
  for (const ReadRow& row : rows) {
    TRY_ASSIGN(const auto rejection, rejection_of(poll, row));
    if (!rejection || rejection->is_resolved) {
      accepted.push_back(row);
    } else if (may_reject) {
      TRY(mark_one(table, row, {poll.pending, rejection->reason}));
    }
  }
  return mark(table, accepted, {poll.pending, std::nullopt});
}

Result<void> Poller::acknowledge(const std::string& position) {
  mark_failure_.reset();
  // If this call is a repetition, the owner may have seen a rejection and flagged the row again.
  // Such a row stays pending, so the next poll tries it again.
  const bool may_reject = position == returned_ && std::exchange(awaits_marks_, false);
  TRY_ASSIGN(PollPosition done, parse_poll_position(position, polls_));
  const Poll* poll = table_of(polls_, done.read_type);
  std::erase_if(done.read, [this, &done](const ReadRow& row) {
    return truncated_.contains(message_id(done.read_type, row.key), row.version);
  });
  if (done.read.empty() || poll == nullptr || poll->done.empty() ||
      done.tables[poll->type].source != source_of(*poll))
    return {};
  const auto marked = mark_delivered(*poll, done.read, may_reject);
  if (marked) return {};
  connection_.close();
  mark_failure_ = {marked.error().code, fmt::format("cannot mark the rows of table {} as done: {}",
                                                    poll->table, marked.error().message)};
  return Failure{*mark_failure_};
}

// A row without a dead letter stays as it is. Its owner may be in the middle of correcting it.
Result<void> Poller::review_row(const Poll& poll, const PolledTable& table, const PolledRow& row) {
  for (const std::string& version : table.pending_versions(row)) {
    TRY_ASSIGN(const auto rejection, rejection_of(poll, {version, row.key}));
    if (!rejection) continue;
    if (!rejection->is_resolved && table.shows_reason(row, rejection->reason)) return {};
    Marking marking{{poll.rejected}, std::nullopt};
    if (!rejection->is_resolved) marking.reason = rejection->reason;
    return mark_one(table, {row.message.version, row.key}, std::move(marking));
  }
  return {};
}

// A running review is finished first, so that frequent changes cannot starve the last rows.
Result<void> Poller::review_rejected(const Poll& poll) {
  if (!reviews_.contains(poll.type) && due_reviews_.erase(poll.type) == 0) return {};
  std::vector<std::string>& after = reviews_[poll.type];
  TRY_ASSIGN(const PolledTable table, PolledTable::open(connection_, poll));
  TRY_ASSIGN(RowPage page, table.page(table.filter().one_of(table.column(), {poll.rejected}),
                                      RowOrder::by_key, after, reviewed_rows_max));
  for (const PolledRow& row : page.rows) {
    auto reviewed = review_row(poll, table, row);
    if (reviewed) continue;
    connection_.close();
    return reviewed;
  }
  after = std::move(page.after);
  if (after.empty()) reviews_.erase(poll.type);
  return {};
}

}  // namespace mainstay::adapters::odbc
