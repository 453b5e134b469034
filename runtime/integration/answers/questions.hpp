// Creates the business queries over the canonical records: stock, orders, recall and search
// (docs/answers.md). An empty filter matches everything. The caller must check the client's access
// to the query's main collection. Errors: invalid_argument.
//
// An Asker holds the client's permissions and output options. The returned Question is the query,
// which the caller then runs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/integration/answers/question.hpp"
#include "runtime/record/declaration.hpp"

namespace mainstay::answers {

struct StockQuery {
  std::string ledger;
  record::LedgerDeclaration declaration;
  record::Dimensions filters;
  // The dimensions by which the result is grouped.
  std::vector<std::string> by;
  // The cut-off time and its time zone. An empty `at` selects the current stock.
  std::string at, zone;
  // True if entries count from their commit, and not from the time that they state.
  bool by_commit_time = false;
  // True if locations outside the plant, such as suppliers and customers, are included.
  bool all_locations = false;
  bool in_base_units = false;
  bool lists_entries = false;  // True if past stock also lists the entries that count.
};
Result<QuestionPtr> ask_stock(Asker asker, StockQuery query);

struct OrderQuery {
  // `status` is the order's stored status, and `progress` is its computed delivery progress. `from`
  // and `to` limit the order date. `after` is the last key of the previous page.
  std::string customer, status, progress, item, from, to, after;
  std::optional<bool> open;
  std::size_t limit = SIZE_MAX;
  bool only_count = false;
  // If `key` is set, only the order with this record key is returned. `today` is the date for
  // deciding which orders are overdue. It defaults to the current date in UTC.
  std::string key, today;
  std::optional<bool> overdue;
};
Result<QuestionPtr> ask_orders(Asker asker, OrderQuery query);

// An empty `item` recalls the lots of all items that have the number `lot`.
QuestionPtr ask_recall(Asker asker, const std::string& lot, const std::string& item = {});

// Searches all collections for `number`. `limit` is the maximum number of hits per collection.
QuestionPtr ask_search(Asker asker, const std::string& number, std::size_t limit);

}  // namespace mainstay::answers
