// The commands `mainstay ledger post`, `entries` and `balances`, which post entries to a ledger and
// list its entries and balances. `run.plan` is true in a dry run.
#include <algorithm>
#include <ostream>
#include <set>

#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/records/answers.hpp"
#include "runtime/tool/records/authors.hpp"

namespace mainstay::tool {

namespace {

struct LedgerOptions {
  std::string collection, value, file, operation, prefix, after, by;
  std::vector<std::string> where;
  std::uint64_t limit = 100;
  bool all = false, csv = false, authors = false;
};
using LedgerOptionsPtr = std::shared_ptr<LedgerOptions>;

Result<int> post(Run& run, const LedgerOptions& options) {
  TRY_ASSIGN(std::string body, json_text_of(run, options.value, options.file));
  if (run.plan) {
    TRY_ASSIGN(const json::Value value, json::parse(body));
    const std::size_t many = items_at(value, "entries").size();
    return print_plan(
        run, "post " +
                 (many == 0 ? "entry " + text_of(value, "id") : std::to_string(many) + " entries") +
                 " to " + options.collection);
  }
  TRY_ASSIGN(
      const http::Reply reply,
      send_write(run, {http::Method::post, collection_target(options.collection) + "/entries",
                       std::move(body), "application/json", options.operation}));
  TRY_ASSIGN(const json::Value result, object_of(reply));
  std::string text;
  for (const json::Value& entry : items_at(result, "results"))
    text += (flag_at(entry, "created") ? "posted " : "was there already: ") + options.collection +
            "/" + text_of(entry, "id") + "\n";
  return print(run, result, text + "revision " + cell_of(result.find("revision")));
}

// Fetches the items of a list, up to --limit. The last page ends exactly at the limit, so that its
// `next` value is the right argument for --after. `filters` is empty or starts with "&".
Result<json::Array> collect(Run& run, const std::string& member, const std::string& filters,
                            const LedgerOptions& options) {
  const std::uint64_t wanted = options.all ? UINT64_MAX : options.limit;
  json::Array items;
  std::string next = options.after;
  std::uint64_t page_max = limits::list_records_max;
  for (bool has_more = true; has_more && items.size() < wanted;) {
    std::string target =
        fmt::format("{}/{}?limit={}{}", collection_target(options.collection), member,
                    std::min<std::uint64_t>(wanted - items.size(), page_max), filters);
    if (!next.empty()) target += "&after=" + http::percent_encode(next);
    TRY_ASSIGN(const http::Reply reply, run.ask({http::Method::get, target}));
    TRY_ASSIGN(const json::Value page, object_of(reply));
    const json::Array& more = items_at(page, member);
    // If `limit` is exactly `list_records_max`, a node may ignore it and return all totals of a
    // --by query at once. It obeys any lower limit, so the request is repeated with the maximum
    // minus one.
    if (more.size() > wanted - items.size() && page_max == limits::list_records_max) {
      --page_max;
      continue;
    }
    items.insert(items.end(), more.begin(), more.end());
    next = text_of(page, "next");
    has_more = !next.empty();
  }
  if (!next.empty())
    print_notice(run, "more results are available. Use --after '" + next + "', or --all");
  return items;
}

Result<int> entries(Run& run, const LedgerOptions& options) {
  const std::string filters =
      (options.prefix.empty() ? "" : "&prefix=" + http::percent_encode(options.prefix)) +
      (options.authors ? "&authors=true" : "");
  if (options.csv)
    return print_csv(
        run, collection_target(options.collection) + "/entries?level=linearizable" + filters);
  TRY_ASSIGN(json::Array items, collect(run, "entries", filters, options));
  return print_authored_rows(
      run, std::move(items),
      {{"ID", "id"}, {"REVISION", "revision"}, {"TIME", "time"}, {"ENTRY", "entry"}},
      options.authors);
}

// Prints the balances. Filters such as "item=A" become query parameters. The dimensions become
// columns, in the order in which the node returns them.
Result<int> balances(Run& run, const LedgerOptions& options) {
  std::string filters;
  for (const std::string& condition : options.where) {
    const std::size_t equals = condition.find('=');
    if (equals == std::string::npos || equals == 0)
      return fail(Errc::invalid_argument,
                  "'" + condition + "' is not a valid filter. Use DIMENSION=VALUE, such as item=A");
    filters += "&" + http::percent_encode("dimensions[" + condition.substr(0, equals) + "]") + "=" +
               http::percent_encode(condition.substr(equals + 1));
  }
  if (!options.by.empty()) filters += "&by=" + http::percent_encode(options.by);
  if (options.csv)
    return print_csv(
        run, collection_target(options.collection) + "/balances?level=linearizable" + filters);
  TRY_ASSIGN(const json::Array items, collect(run, "balances", filters, options));
  std::vector<Column> columns;
  if (!items.empty())
    for (const auto& [name, value] : items.front().members())
      if (name != "quantity" && name != "revision")
        // Each balance has its own field "revision". The API therefore returns a dimension with
        // that name as "dimensions[revision]".
        columns.push_back({name == "dimensions[revision]" ? "revision" : name, name});
  columns.push_back({"QUANTITY", "quantity"});
  columns.push_back({"REVISION", "revision"});
  return print_rows(run, items, columns);
}

void add_paging(CLI::App* command, const LedgerOptionsPtr& options) {
  command->add_option(
      "--after", options->after,
      "Start the list after this position. For entries, give an entry ID. For balances, give the "
      "--after value that the previous page of results printed.");
  command->add_option("--limit", options->limit, "Show at most this many results.")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t(-1)))
      ->capture_default_str();
  command->add_flag("--all", options->all, "Show all results, without a limit.");
  add_csv_flag(command, options->csv)->excludes("--limit", "--after");
}

}  // namespace

void add_ledger_commands(CLI::App& app, Run& run) {
  const auto options = std::make_shared<LedgerOptions>();
  CLI::App* ledger =
      add_group(app, "ledger", "Post ledger entries, and list entries and balances.");
  const auto named = [&](const char* name, const char* text) {
    CLI::App* command = ledger->add_subcommand(name, text);
    command->add_option("ledger", options->collection, "Name of the ledger collection.")
        ->required();
    return command;
  };

  CLI::App* post_command =
      named("post",
            "Post entries to a ledger. Give one entry, or `{\"entries\":[...]}` to post several in "
            "one transaction. An entry whose ID is already in the ledger is not posted again.");
  post_command->add_option("entry", options->value, "JSON text, or `-` to read standard input.");
  post_command->add_option("--file", options->file, "Read the JSON text from this file.");
  add_operation(run, post_command, options->operation);
  on(run, post_command, [&run, options] { return post(run, *options); });

  CLI::App* entries_command = named("entries", "List the entries of a ledger in ID order.");
  entries_command->add_option("--prefix", options->prefix,
                              "Include only IDs that start with this prefix.");
  add_paging(entries_command, options);
  add_authors_flag(entries_command, options->authors);
  on(run, entries_command, [&run, options] { return entries(run, *options); });

  CLI::App* balances_command = named("balances", "Show the balances of a ledger.");
  balances_command->add_option(
      "where", options->where,
      "Filters of the form `DIMENSION=VALUE`. Only matching balances are shown.");
  balances_command->add_option(
      "--by", options->by,
      "Dimensions to group the balances by, such as `item,unit`. The "
      "command shows one total for each group, and fails if a total would add different units.");
  add_paging(balances_command, options);
  on(run, balances_command, [&run, options] { return balances(run, *options); });
}

}  // namespace mainstay::tool
