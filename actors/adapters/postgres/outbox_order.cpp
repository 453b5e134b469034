#include "actors/adapters/postgres/outbox_order.hpp"

#include <iterator>
#include <map>
#include <string>
#include <utility>

#include "runtime/base/ascii.hpp"

namespace mainstay::adapters::postgres {

namespace {

// Returns the row's edit counter as decimal digits, or "" if it has none. A message's version is
// "<version column>.<hash>", or the hash alone.
std::string edit_count(const OutboxRow& row) {
  const std::size_t dot = row.message.version.find('.');
  const std::string count = dot == std::string::npos ? "" : row.message.version.substr(0, dot);
  return all_digits(count) ? count : "";
}

// Compares the counters as decimal text, where a longer number is larger.
bool has_more_edits(const OutboxRow& row, const OutboxRow& other) {
  const std::string count = edit_count(row);
  const std::string other_count = edit_count(other);
  return count.size() == other_count.size() ? count > other_count
                                            : count.size() > other_count.size();
}

}  // namespace

std::vector<OutboxRow> in_order_of_events(std::vector<OutboxRow> page,
                                          std::vector<OutboxRow> later) {
  const std::size_t page_size = page.size();
  std::vector<OutboxRow> rows = std::move(page);
  std::move(later.begin(), later.end(), std::back_inserter(rows));
  // For each table and ordering key, this maps the id of every row that is not yet ordered to the
  // row's index in `rows`.
  std::map<std::pair<std::uint64_t, std::string>, std::multimap<std::int64_t, std::size_t>> waiting;
  for (std::size_t i = 0; i < rows.size(); ++i)
    if (!rows[i].message.subject.empty())
      waiting[{rows[i].at.table, rows[i].message.subject}].emplace(rows[i].at.id, i);
  std::vector<OutboxRow> ordered;
  std::vector<bool> taken(rows.size());
  const auto take = [&](std::size_t i) {
    ordered.push_back(std::move(rows[i]));
    taken[i] = true;
  };
  // Before each row of the page, takes the rows of its group that have a lower id.
  for (std::size_t i = 0; i < page_size; ++i) {
    if (taken[i]) continue;
    auto& group = waiting[{rows[i].at.table, rows[i].message.subject}];
    for (auto at = group.begin(); at != group.end() && at->first < rows[i].at.id;) {
      if (!taken[at->second] && !has_more_edits(rows[at->second], rows[i])) take(at->second);
      at = taken[at->second] ? group.erase(at) : std::next(at);
    }
    take(i);
  }
  return ordered;
}

}  // namespace mainstay::adapters::postgres
