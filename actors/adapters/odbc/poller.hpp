// The inbound side of the `odbc` adapter. It reads the polled tables in turn. A pass is one
// complete read of a table's candidate rows, and may span several pages. The candidates are either
// the rows with a pending status, or the rows in the window, which is the range of recent versions
// or times (window.hpp). The class is not thread-safe.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "actors/adapters/odbc/poll_position.hpp"
#include "actors/adapters/odbc/polled_table.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters::odbc {

// The public functions implement the adapter's functions of the same names.
class Poller {
 public:
  // `polls` and `connection` must outlive this object.
  Poller(std::string name, const std::vector<Poll>& polls, Connection& connection)
      : name_{std::move(name)}, polls_{polls}, connection_{connection} {}

  // REQUIRES: at least one poll is configured.
  Result<integration::Page> fetch(const std::string& position, std::size_t messages_max);
  Result<void> acknowledge(const std::string& position);
  Result<integration::Page> backfill(const integration::Range& range, const std::string& position,
                                     std::size_t messages_max);
  Result<std::vector<integration::RawMessage>> read_items(const std::string& type,
                                                          const std::set<std::string>& ids);
  // Sets the messages whose dead letters hold only part of the body. Their rows are the only
  // complete copy, so they are not marked as done.
  void keep_truncated(const integration::TruncatedMessages& messages) { truncated_ = messages; }
  void take_rejections(const integration::FindRejection& find);
  // Returns the reasons why tables cannot be read, or "".
  std::string unreadable() const;

 private:
  // A header row (such as an order) that was read recently. It is checked again, because the
  // external system may still be committing its line items. `lines` is the number seen so far, and
  // `pause` is the growing interval between checks.
  struct Watched {
    std::vector<std::string> key;
    std::size_t lines = 0;
    Millis pause{250};
  };

  // add_late_lines() delivers watched headers again if they have gained lines. watch() starts
  // watching a row.
  Result<void> add_late_lines(const Poll& poll, std::size_t rows_max, integration::Page& page);
  void watch(const Poll& poll, const PolledRow& row);
  // Fails if the table's saved position cannot be used.
  Result<void> check_position(const Poll& poll, TablePosition& position) const;
  Result<void> begin_pass(const Poll& poll, const PolledTable& table, TablePosition& position);
  // Reads the next page of the table's pass, starts a pass if there is none, and updates
  // `position`.
  Result<std::vector<PolledRow>> read(const Poll& poll, TablePosition& position,
                                      std::size_t rows_max);
  // Records the error in `unreadable_` if it affects only this table, and returns it otherwise.
  Result<void> skip(const Poll& poll, const Error& error);
  // Records the message in `delivered_`, and returns false if it was already there.
  bool is_news(const integration::RawMessage& message);
  // Describes the table and columns to which a position belongs.
  static std::string source_of(const Poll& poll);

  // These are in poller_marks.cpp. mark_delivered() gives each row the status that its message has
  // earned. review_rejected() updates the next page of rejected rows, if a review is due.
  Result<void> mark_delivered(const Poll& poll, const std::vector<ReadRow>& rows, bool may_reject);
  Result<void> review_rejected(const Poll& poll);
  Result<void> review_row(const Poll& poll, const PolledTable& table, const PolledRow& row);
  Result<std::optional<integration::Rejection>> rejection_of(const Poll& poll,
                                                             const ReadRow& row) const;
  Result<void> mark(const PolledTable& table, std::span<const ReadRow> rows,
                    const Marking& marking);
  Result<void> mark_one(const PolledTable& table, const ReadRow& row, Marking marking);

  const std::string name_;
  const std::vector<Poll>& polls_;
  Connection& connection_;
  // Maps the hash of each delivered message ID to the hash of its version. Consecutive passes
  // overlap and read many rows again, and this cache keeps the unchanged ones from being delivered
  // again. Losing it is harmless, because the hub drops duplicates too. It is valid only while each
  // fetch continues at `returned_`.
  std::map<Hash128, Hash128> delivered_;
  // The position that the last fetch returned.
  std::string returned_;
  // The watched headers by message type, sorted by the time of their next check.
  std::map<std::string, std::multimap<MonotonicTime, Watched>> watched_;
  integration::TruncatedMessages truncated_;  // The rows of these messages are not marked as done.
  integration::FindRejection find_rejection_;
  bool awaits_marks_ = false;  // acknowledge() has not been called for the last fetch yet.
  // The message types whose rejected rows need a review, and the key that each running review has
  // reached.
  std::set<std::string> due_reviews_;
  std::map<std::string, std::vector<std::string>> reviews_;
  // The failure of the last acknowledge(), which the next fetch reports.
  std::optional<Error> mark_failure_;
  // The reason why a table cannot be read, by message type.
  std::map<std::string, std::string> unreadable_;
  // The earliest time for the next warning, by message type.
  std::map<std::string, MonotonicTime> next_warning_;
};

}  // namespace mainstay::adapters::odbc
