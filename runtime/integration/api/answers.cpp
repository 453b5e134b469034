// The routes for stock, orders, recalls and search. runtime/integration/answers computes their
// answers.
#include <algorithm>
#include <utility>

#include "runtime/api/reading.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/answers/questions.hpp"
#include "runtime/integration/api/flows.hpp"
#include "runtime/integration/api/questions.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::api {

namespace {

using answers::Asker;
using answers::QuestionPtr;

constexpr std::size_t question_value_bytes_max = 400;

// Validates the query parameters. An empty value is rejected, because it would silently disable a
// filter.
Result<void> check_question(const http::Request& request,
                            std::initializer_list<std::string_view> known) {
  TRY(check_query(request, known));
  for (const auto& [name, value] : request.query)
    if (trimmed(value).empty() || value.size() > question_value_bytes_max ||
        well_formed(value) != value)
      return fail(Errc::invalid_argument,
                  "the parameter '" + name + "' must have 1 to 400 bytes of UTF-8 text");
  return {};
}

std::string text_parameter(const http::Request& request, std::string_view name,
                           const char* otherwise = "") {
  const std::string* value = request.parameter(name);
  return value == nullptr ? otherwise : *value;
}

Result<QuestionPtr> pose_stock(const Call& call, const record::StateReader& view, Asker asker) {
  constexpr std::string_view filter = "dimensions[";
  answers::StockQuery query;
  http::Request request;
  for (const auto& [name, value] : call.request.query)
    if (name.starts_with(filter) && name.ends_with(']'))
      query.filters.emplace_back(name.substr(filter.size(), name.size() - filter.size() - 1),
                                 value);
    else
      request.query.emplace_back(name, value);
  TRY(check_question(request, {"item", "lot", "location", "unit", "by", "at", "zone", "basis",
                               "all", "units", "entries", "ledger", "names", "format", "level"}));
  query.ledger = text_parameter(request, "ledger", "stock_moves");
  TRY(record::check_collection_name(query.ledger));
  TRY(call.principal.need_collection(query.ledger));
  TRY(collection_in(*call.context, view, query.ledger));
  TRY_ASSIGN(query.declaration, ledger_in(view, query.ledger));
  for (const char* name : {"item", "lot", "location", "unit"})
    if (const std::string* value = request.parameter(name))
      query.filters.emplace_back(name, *value);
  const std::string by = text_parameter(request, "by");
  for (std::size_t begin = 0; begin < by.size();) {
    const std::size_t end = std::min(by.find(',', begin), by.size());
    query.by.emplace_back(trimmed(std::string_view{by}.substr(begin, end - begin)));
    begin = end + 1;
  }
  query.at = text_parameter(request, "at");
  query.zone = text_parameter(request, "zone");
  TRY_ASSIGN(const std::string basis, choice_parameter(request, "basis", {"business", "commit"}));
  TRY_ASSIGN(const std::string all, choice_parameter(request, "all", {"true", "false"}));
  TRY_ASSIGN(const std::string units, choice_parameter(request, "units", {"base"}));
  TRY_ASSIGN(const std::string entries, choice_parameter(request, "entries", {"true", "false"}));
  query.lists_entries = entries == "true";
  query.in_base_units = !units.empty();
  query.by_commit_time = basis == "commit";
  query.all_locations = all == "true";
  return ask_stock(std::move(asker), std::move(query));
}

Result<QuestionPtr> pose_orders(const Call& call, const record::StateReader& view, Asker asker) {
  const http::Request& request = call.request;
  TRY(check_question(
      request, {"customer", "open", "progress", "status", "item", "from", "to", "key", "overdue",
                "today", "count", "limit", "after", "names", "format", "level"}));
  TRY(call.principal.need_collection("orders"));
  TRY(collection_in(*call.context, view, "orders"));
  answers::OrderQuery query;
  query.customer = text_parameter(request, "customer");
  query.item = text_parameter(request, "item");
  query.from = text_parameter(request, "from");
  query.to = text_parameter(request, "to");
  query.after = text_parameter(request, "after");
  TRY_ASSIGN(query.status, choice_parameter(request, "status",
                                            {"draft", "confirmed", "released", "partial", "closed",
                                             "cancelled", "exception"}));
  TRY_ASSIGN(query.progress, choice_parameter(request, "progress",
                                              {"unshipped", "partial", "unknown", "shipped",
                                               "closed", "cancelled", "draft"}));
  TRY_ASSIGN(const std::string open, choice_parameter(request, "open", {"true", "false"}));
  if (!open.empty()) query.open = open == "true";
  query.key = text_parameter(request, "key");
  query.today = text_parameter(request, "today");
  TRY_ASSIGN(const std::string overdue, choice_parameter(request, "overdue", {"true", "false"}));
  if (!overdue.empty()) query.overdue = overdue == "true";
  TRY_ASSIGN(const std::string count, choice_parameter(request, "count", {"true", "false"}));
  query.only_count = count == "true";
  if (query.only_count && asker.wants_csv)
    return fail(Errc::invalid_argument, "a count is not available as CSV");
  TRY_ASSIGN(query.limit, limit_of(request, SIZE_MAX));
  return ask_orders(std::move(asker), std::move(query));
}

Result<QuestionPtr> pose_recall(const Call& call, const record::StateReader&, Asker asker) {
  TRY(check_question(call.request, {"lot", "item", "names", "format", "level"}));
  const std::string lot = text_parameter(call.request, "lot", "-");
  if (lot == "-") return fail(Errc::invalid_argument, "the parameter 'lot' must name a lot");
  return ask_recall(std::move(asker), lot, text_parameter(call.request, "item"));
}

Result<QuestionPtr> pose_search(const Call& call, const record::StateReader&, Asker asker) {
  TRY(check_question(call.request, {"q", "limit", "names", "format", "level"}));
  const std::string number{trimmed(text_parameter(call.request, "q"), " \t\r\n")};
  if (number.empty()) return fail(Errc::invalid_argument, "the parameter 'q' must name a number");
  TRY_ASSIGN(const std::size_t limit, limit_of(call.request, 20));
  return ask_search(std::move(asker), number, limit);
}

template <auto pose>
void handle_question(const CallPtr& call) {
  answer_question(call, pose);
}

}  // namespace

void add_answer_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/stock", handle_question<pose_stock>);
  routes.add(http::Method::get, "/v1/orders", handle_question<pose_orders>);
  routes.add(http::Method::get, "/v1/recall", handle_question<pose_recall>);
  routes.add(http::Method::get, "/v1/search", handle_question<pose_search>);
}

}  // namespace mainstay::api
