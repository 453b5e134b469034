// A plant's daily questions about the canonical records (docs/answers.md). An empty filter matches
// everything. The caller checks access to the main collection. Errors: invalid_argument.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/answers/question.hpp"
#include "runtime/record/declaration.hpp"

namespace mainstay::answers {

struct StockQuery {
  std::string ledger;
  record::LedgerDeclaration declaration;
  record::Dimensions filters;
  std::vector<std::string> by;
  std::string at, zone;  // An empty `at` asks for the current stock.
  bool by_commit_time = false;
  bool all_locations = false;
  bool in_base_units = false;
};
Result<QuestionPtr> ask_stock(Asker asker, StockQuery query);

struct OrderQuery {
  std::string customer, status, progress, item, from, to, after;
  std::optional<bool> open;
  std::size_t limit = SIZE_MAX;
  bool only_count = false;
  std::string key, today;  // The default of `today` is the date in UTC.
  std::optional<bool> overdue;
};
Result<QuestionPtr> ask_orders(Asker asker, OrderQuery query);

QuestionPtr ask_recall(Asker asker, const std::string& lot);

// `limit` applies to each collection.
QuestionPtr ask_search(Asker asker, const std::string& number, std::size_t limit);

}  // namespace mainstay::answers
