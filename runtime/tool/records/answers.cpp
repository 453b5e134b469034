// Each command is a QuestionCommand. `mainstay stock --lot L1`, for example, becomes GET
// /v1/stock?level=linearizable&lot=L1. The response, called `answer`, has these fields:
//
//   rows      the results
//   names     the display names of the codes in the rows
//   complete  false if the results may be incomplete
//   gaps      the reasons why they are incomplete
//
// A "recall" finds the shipments that contain a lot, or products that were made from it.
#include "runtime/tool/records/answers.hpp"

#include <algorithm>
#include <cctype>
#include <ctime>
#include <map>
#include <memory>
#include <ostream>
#include <utility>
#include <vector>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "runtime/integration/answers/effects.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

// A command whose options are passed as query parameters to the API route of the same name.
struct QuestionCommand {
  CLI::App* command = nullptr;
  // The columns of the table. If this is empty, the table shows all fields.
  std::vector<std::string> fields;
  std::map<std::string, std::string> query;
  bool csv = false;

  // Adds an option whose value becomes the query parameter `parameter`. The default is the option's
  // name without its leading dashes.
  CLI::Option* option(const std::string& name, const char* help, std::string parameter = {}) {
    if (parameter.empty()) parameter = name.substr(name.find_first_not_of('-'));
    return command->add_option_function<std::string>(
        name, [this, parameter](const std::string& value) { query[parameter] = value; }, help);
  }
  void flag(const std::string& name, const char* help) {
    command->add_flag_callback(
        "--" + name, [this, name] { query[name] = "true"; }, help);
  }
};

// The display names from a response, keyed by field (such as "item") and then by code.
using NamesOfCodes = std::map<std::string, std::map<std::string, std::string>>;

NamesOfCodes names_of_codes(const json::Value& answer) {
  NamesOfCodes names;
  for (const auto& [field, pointer] : {std::pair{"item", "/names/items"},
                                       {"customer", "/names/parties"},
                                       {"location", "/names/locations"}}) {
    auto& own = names[field];
    if (const json::Value* known = json::find(answer, pointer))
      for (const auto& [code, name] : known->members()) own[code] = name.text();
  }
  return names;
}

// Prints the totals of a recall. They go to standard error, because scripts read the table of
// shipments from standard output.
void print_recall_summary(const Run& run, const json::Value& answer) {
  NamesOfCodes names = names_of_codes(answer);
  const auto named = [&names](const json::Value& row, const char* field) {
    const std::string code = text_of(row, field), &name = names[field][code];
    return name.empty() ? code : code + " (" + name + ")";
  };
  std::vector<Row> customers{{"CUSTOMER", "ITEM", "SHIPPED", "RETURNED", "UNIT"}};
  const auto add_customer = [&](const std::string& name, const json::Value& customer) {
    for (const json::Value& sum : items_at(customer, "totals"))
      customers.push_back({name, named(sum, "item"), text_of(sum, "shipped"),
                           text_of(sum, "returned"), text_of(sum, "unit")});
  };
  if (const json::Value* unknown = answer.find("unknown_customer"))
    add_customer("(unknown)", *unknown);
  for (const json::Value& customer : items_at(answer, "customers"))
    add_customer(named(customer, "customer"), customer);
  std::vector<Row> receipts{{"RECEIPT", "STATUS", "SUPPLIER", "ITEM", "RECEIVED", "UNIT"}};
  for (const json::Value& line : items_at(answer, "receipts"))
    receipts.push_back({text_of(line, "receipt"), text_of(line, "status"),
                        text_of(line, "supplier"), named(line, "item"), text_of(line, "received"),
                        text_of(line, "unit")});
  std::vector<Row> lots{{"ITEM", "LOT", "SHIPPED", "RETURNED", "IN_TRANSIT", "ON_HAND", "UNIT",
                         "IN_PRODUCTION", "WRITTEN_OFF"}};
  for (const json::Value& sum : items_at(answer, "totals")) {
    Row& row = lots.emplace_back(Row{named(sum, "item")});
    for (const char* field : {"lot", "shipped", "returned", "in_transit", "on_hand", "unit",
                              "in_production", "written_off"})
      row.push_back(text_of(sum, field));
  }
  std::vector<Row> remainders{{"ITEM", "LOT", "REMAINDER", "UNIT", "CAUSE", "DOCUMENT"}};
  for (const json::Value& rest : items_at(answer, "remainders")) {
    Row& row = remainders.emplace_back(Row{named(rest, "item")});
    for (const char* field : {"lot", "quantity", "unit", "code", "document"})
      row.push_back(text_of(rest, field));
  }
  for (const auto* table : {&customers, &receipts, &lots, &remainders})
    if (table->size() > 1) run.world.err << table_text(*table) << "\n";
  if (items_at(answer, "requested").size() > 1)
    print_notice(run,
                 "Several items have this lot number, and all of them count. To recall only "
                 "one, add --item.");
}

// Names the lots that a recall of an unknown lot may have meant.
void print_similar_lots(const Run& run, const json::Value& answer) {
  for (const json::Value& lot : items_at(answer, "similar"))
    print_notice(run, on_one_line(fmt::format("The item '{}' has the lot '{}'.",
                                              text_of(lot, "item"), text_of(lot, "lot"))));
}

// Inserts a column with the display name after each column of codes, such as "item_name" after
// "item".
void add_name_columns(const json::Value& answer, json::Array& rows,
                      std::vector<std::string>& fields) {
  for (auto& [field, names] : names_of_codes(answer)) {
    const auto code = std::ranges::find(fields, field);
    if (code == fields.end()) continue;
    fields.insert(code + 1, field + "_name");
    for (json::Value& row : rows) row.set(field + "_name", text(names[text_of(row, field)]));
  }
}

void print_answer_table(const Run& run, const json::Value& answer, const QuestionCommand& asked) {
  // This prints nothing unless the response is that of a recall.
  print_recall_summary(run, answer);
  json::Array rows = items_at(answer, "rows");
  if (rows.empty()) return print_notice(run, "nothing matches");
  std::vector<std::string> fields = asked.fields;
  if (fields.empty())
    for (const auto& field : rows.front().members()) fields.push_back(field.first);
  if (asked.query.contains("overdue")) fields.emplace_back("due");
  if (asked.query.contains("names")) add_name_columns(answer, rows, fields);
  std::vector<Column> columns;
  for (const std::string& field : fields) {
    columns.push_back({field, field});
    for (char& c : columns.back().title)
      c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  }
  print_rows(run, rows, columns);
  // Only the response to a query for past stock has `until`.
  if (answer.find("until") != nullptr)
    print_notice(run, "This is the stock before " + text_of(answer, "until") +
                          ". Entries posted late: " + cell_of(answer.find("late")) +
                          ". Entries dated by their commit: " + cell_of(answer.find("undated")) +
                          ".");
}

Result<json::Value> ask_whole(Run& run, const std::string& target) {
  TRY_ASSIGN(const http::Reply reply, ask_patiently(run, target));
  return object_of(reply);
}

// Fetches a list of orders that is too large for one response. A count request supplies the gaps
// (the reasons why the list is incomplete) and the totals. The rows are then fetched page by page.
Result<json::Value> ask_order_pages(Run& run, const std::string& target) {
  TRY_ASSIGN(json::Value answer, ask_whole(run, target + "&count=true"));
  json::Array rows;
  std::string after;
  for (std::size_t limit = limits::list_records_max;;) {
    auto page = ask_whole(run, fmt::format("{}&limit={}{}", target, limit, after));
    if (!page && page.error().code == Errc::too_large && limit > 1) {
      limit /= 2;
      continue;
    }
    if (!page) return page;
    for (json::Value row : items_at(*page, "rows")) {
      if (!run.json) row.erase("lines");
      rows.push_back(std::move(row));
    }
    if (const json::Value* names = page->find("names"))
      json::merge(answer, json::Value::object({{"names", *names}}));
    if (text_of(*page, "next").empty()) break;
    after = "&after=" + http::percent_encode(text_of(*page, "next"));
  }
  answer.set("count", number(rows.size()));
  answer.set("rows", json::Value::array(std::move(rows)));
  return answer;
}

// Returns the exit code, which is 1 for an incomplete response. The response's "gaps" give the
// reasons why it is incomplete.
//
// The gap "opening_lots" alone gives 0. It means that some lots were already in stock when the
// records began, so their history is unknown. Nobody can fix that. If it always failed the command,
// scripts could not notice the gaps that need a correction.
//
// A search with results also gives 0 if it lacks only collections that the token may not read.
int exit_code_of_answer(const json::Value& answer, const QuestionCommand& asked) {
  if (flag_at(answer, "complete")) return 0;
  const json::Array& gaps = items_at(answer, "gaps");
  const bool has_hits = asked.command->get_name() == "search" && !items_at(answer, "rows").empty();
  const char* tolerated = has_hits ? "no_access" : "opening_lots";
  return gaps.size() == 1 && text_of(gaps.front(), "code") == tolerated ? 0 : 1;
}

Result<int> run_question(Run& run, const QuestionCommand& asked) {
  std::string target = "/v1/" + asked.command->get_name() + "?level=linearizable";
  for (const auto& [name, value] : asked.query)
    target.append("&").append(name).append("=").append(http::percent_encode(value));
  if (asked.csv) {
    TRY_ASSIGN(const int code, print_csv(run, target));
    const std::string& command = asked.command->get_name();
    if (code == 0 || (command != "recall" && command != "search")) return code;
    // An incomplete answer may still have the exit code 0, depending on the codes of its gaps (see
    // exit_code_of_answer()). The CSV response lacks these codes, so the query is repeated as JSON.
    const auto again = ask_whole(run, target);
    return again && !flag_at(*again, "complete") ? exit_code_of_answer(*again, asked) : code;
  }
  auto whole = ask_whole(run, target);
  if (!whole && whole.error().code == Errc::too_large && asked.command->get_name() == "orders" &&
      !asked.query.contains("count"))
    whole = ask_order_pages(run, target);
  TRY_ASSIGN(const json::Value answer, std::move(whole));
  print_similar_lots(run, answer);
  // A recall sets `known` to false if no record names the lot.
  if (!flag_at(answer, "known", true) && flag_at(answer, "complete"))
    return fail(Errc::not_found, "no move, production record, receipt or shipment names the lot '" +
                                     asked.query.at("lot") +
                                     (asked.query.contains("item") ? "' of this item" : "'") +
                                     ". Check its spelling");
  if (run.json || asked.query.contains("count"))
    print(run, answer, cell_of(answer.find("count")));
  else
    print_answer_table(run, answer, asked);
  for (const json::Value& gap : items_at(answer, "gaps"))
    print_notice(run,
                 fmt::format("The answer is incomplete. {} {}", on_one_line(text_of(gap, "text")),
                             answers::effect_sentence(text_of(gap, "effect"))));
  return exit_code_of_answer(answer, asked);
}

// Runs the query. For `orders`, it adds the local date as `today`, so that orders become overdue at
// the user's midnight.
Result<int> run_with_local_date(Run& run, QuestionCommand asked) {
  if (asked.command->get_name() == "orders" && !asked.query.contains("today")) {
    const std::time_t now = std::chrono::system_clock::to_time_t(run.world.clock.wall());
    asked.query["today"] = fmt::format("{:%F}", fmt::localtime(now));
  }
  return run_question(run, asked);
}

std::shared_ptr<QuestionCommand> add_question(CLI::App& app, Run& run, const char* name,
                                              const char* help, std::vector<std::string> fields) {
  auto asked = std::make_shared<QuestionCommand>();
  asked->command = app.add_subcommand(name, help);
  asked->fields = std::move(fields);
  add_csv_flag(asked->command, asked->csv);
  on(run, asked->command, [&run, asked] { return run_with_local_date(run, *asked); });
  return asked;
}

}  // namespace

Result<http::Reply> ask_patiently(Run& run, const std::string& target) {
  if (!run.has_deadline) run.deadline_text = "60s";
  return run.ask({http::Method::get, target}, client::Repeat::always, Millis::max());
}

CLI::Option* add_csv_flag(CLI::App* command, bool& csv) {
  return command->add_flag("--csv", csv, "Print all results as CSV for a spreadsheet.");
}

bool has_decimal_cell(std::string_view csv) {
  while (!csv.empty()) {
    const std::string_view cell = csv.substr(0, csv.find_first_of(",\r\n"));
    if (cell.find('.') != cell.npos && json::is_number(cell)) return true;
    csv.remove_prefix(std::min(cell.size() + 1, csv.size()));
  }
  return false;
}

void print_decimal_point_notice(const Run& run) {
  print_notice(run,
               "The numbers have a decimal point. If your spreadsheet uses a decimal comma, import "
               "the file with the language English, or 22.455 becomes 22455.");
}

Result<int> print_csv(Run& run, const std::string& target) {
  TRY_ASSIGN(const http::Reply reply, ask_patiently(run, target + "&format=csv"));
  const std::string complete = header_of(reply, "Mainstay-Complete");
  if (complete.empty())
    return fail(Errc::unsupported, "the node cannot write this list as CSV. Use --json");
  run.world.out << reply.body;
  if (has_decimal_cell(reply.body)) print_decimal_point_notice(run);
  if (complete == "true") return 0;
  print_notice(run, "The answer is incomplete. Its last rows give the reasons.");
  return 1;
}

void add_answer_commands(CLI::App& app, Run& run) {
  const auto stock =
      add_question(app, run, "stock", "Show the stock on hand, now or in the past.", {});
  stock->option("item", "Code of the item. Default: all items.");
  stock->option("--location", "Show only this location.");
  stock->option("--lot", "Show only this lot.");
  stock->option("--by", "Dimensions to group by. Default: `item,location`.");
  stock->option("--at", "Show the stock at the end of this month or day, or at this time.");
  stock->option("--zone", "Time zone of --at, such as `Asia/Shanghai`.");
  stock->option("--basis", "Date entries by `data.time` (default) or by their commit.")
      ->check(CLI::IsMember({"business", "commit"}));
  stock->option("--ledger", "Name of the ledger. Default: `stock_moves`.");
  stock->option("--units", "With `base`, convert all quantities to the item's base unit.");
  stock->flag("all", "Include suppliers, customers, production, losses and transit.");

  const auto orders = add_question(app, run, "orders", "List sales orders with their progress.",
                                   {"order", "customer", "ordered", "progress", "percent"});
  orders->option("customer", "Code of the customer. Default: all customers.");
  orders->flag("open", "List only orders that still have something to ship.");
  orders->flag("overdue", "List only open orders whose requested date has passed.");
  orders->option("--today", "Date by which orders are overdue. Default: the local date.");
  orders->option("--progress", "List only orders with this progress, such as `partial`.");
  orders->option("--status", "List only orders with this stored status.");
  orders->option("--item", "List only orders for this item.");
  orders->option("--from", "List only orders placed on or after this date.");
  orders->option("--to", "List only orders placed on or before this date.");
  orders->flag("count", "Print only the number of orders.");

  const auto recall =
      add_question(app, run, "recall", "List the shipments of a lot and of its products.",
                   {"shipment", "status", "customer", "order", "item", "lot", "quantity", "unit"});
  recall->option("lot", "Number of the lot.")->required();
  recall->option("--item", "Code of the lot's item. Default: all items that have the number.");
  for (const auto& asked : {stock, orders, recall})
    asked->flag("names", "Add the names of items, customers and locations.");

  const auto search =
      add_question(app, run, "search", "Find records by a business number or a name.",
                   {"collection", "key", "match", "index"});
  search->option("number", "A document number, code, barcode, lot, or part of a name.", "q")
      ->required();
  search->option("--limit", "Show at most this many records per collection. Default: 20.");
}

}  // namespace mainstay::tool
