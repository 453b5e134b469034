// The commands `mainstay list` and `mainstay history`, which list the records of a collection and
// the versions of one record.
#include <algorithm>
#include <ostream>

#include "runtime/base/limits.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/records/answers.hpp"
#include "runtime/tool/records/authors.hpp"

namespace mainstay::tool {

namespace {

struct ListOptions {
  std::string collection, key, level = "linearizable", prefix, after, index, from, to, value;
  std::uint64_t limit = 100, before = 0;
  std::vector<std::string> where;
  bool all = false, count = false, csv = false, authors = false;
};

Result<std::string> list_target(const ListOptions& options) {
  std::string target = collection_target(options.collection) + "/records?level=" + options.level;
  const std::pair<const char*, const std::string*> parts[] = {{"prefix", &options.prefix},
                                                              {"index", &options.index},
                                                              {"from", &options.from},
                                                              {"to", &options.to},
                                                              {"value", &options.value}};
  for (const auto& [name, text] : parts)
    if (!text->empty()) target += std::string{"&"} + name + "=" + http::percent_encode(*text);
  for (const std::string& condition : options.where) {
    const std::size_t equals = condition.find('=');
    if (equals == std::string::npos || equals == 0)
      return fail(
          Errc::invalid_argument,
          "'" + condition + "' is not a valid filter. Use FIELD=VALUE, such as status=open");
    const std::string field = (condition[0] == '/' ? "" : "/") + condition.substr(0, equals);
    target += "&" + http::percent_encode("where[" + field + "]") + "=" +
              http::percent_encode(condition.substr(equals + 1));
  }
  return target;
}

// Prints records as they arrive. On a terminal, it aligns the columns in blocks of `aligned_max`
// rows. In a pipe, it separates the columns with tabs, for tools such as `cut`. With --json, it
// prints one JSON object per line.
class RecordLines {
 public:
  explicit RecordLines(const Run& run) : run_{run} {
    if (!run.json) add(Row{"KEY", "VERSION", "REVISION", "VALUE"});
  }

  void add(const json::Value& record) {
    if (run_.json) {
      run_.world.out << json::to_text(record) << "\n";
      return;
    }
    const json::Value* value = record.find("value");
    add(Row{text_of(record, "key"), cell_of(record.find("version")),
            cell_of(record.find("revision")), value == nullptr ? "" : json::to_text(*value)});
  }

  void finish() {
    run_.world.out << table_text(rows_);
    rows_.clear();
  }

 private:
  static constexpr std::size_t aligned_max = 1000;

  void add(Row row) {
    if (!run_.world.terminal) {
      for (std::size_t i = 0; i < row.size(); ++i)
        run_.world.out << row[i] << (i + 1 < row.size() ? '\t' : '\n');
      return;
    }
    rows_.push_back(std::move(row));
    if (rows_.size() == aligned_max) finish();
  }

  const Run& run_;
  std::vector<Row> rows_;
};

Result<int> list(Run& run, const ListOptions& options) {
  TRY_ASSIGN(const std::string target, list_target(options));
  if (options.csv) return print_csv(run, target);
  if (options.count) {
    TRY_ASSIGN(const http::Reply reply, ask_patiently(run, target + "&count=true"));
    TRY_ASSIGN(const json::Value counted, object_of(reply));
    return print(run, counted, cell_of(counted.find("count")));
  }
  const std::uint64_t wanted = options.all ? std::uint64_t(-1) : options.limit;
  std::uint64_t left = wanted;
  RecordLines lines{run};
  const std::uint64_t page = std::min<std::uint64_t>(wanted, limits::list_records_max);
  std::string last;
  const auto more = each_item(run, target + "&limit=" + std::to_string(page), "records",
                              options.after, [&](const json::Value& record) {
                                lines.add(record);
                                last = text_of(record, "key");
                                return --left != 0;
                              });
  lines.finish();
  if (!more) return Failure{more.error()};
  if (*more)
    print_notice(run, "more records are available. Use " +
                          (options.index.empty() ? "--after '" + last + "'" : "a larger --limit") +
                          ", or --all");
  return 0;
}

Result<int> history(Run& run, const ListOptions& options) {
  json::Array versions;
  std::uint64_t before = options.before;
  while (versions.size() < options.limit || options.all) {
    std::string target = record_target(options.collection, options.key) + "/history?limit=" +
                         std::to_string(std::min<std::uint64_t>(options.limit, 1000));
    if (before != 0) target += "&before=" + std::to_string(before);
    TRY_ASSIGN(const json::Value page, run.get(target));
    for (const json::Value& version : items_at(page, "versions")) versions.push_back(version);
    before = number_at(page, "next");
    if (before == 0) break;
  }
  if (!options.all && versions.size() > options.limit) versions.resize(options.limit);
  return print_authored_rows(run, std::move(versions),
                             {{"VERSION", "version"},
                              {"REVISION", "revision"},
                              {"TIME", "time"},
                              {"TYPE", "type"},
                              {"VALUE", "value"}},
                             options.authors);
}

}  // namespace

void add_list_commands(CLI::App& app, Run& run) {
  const auto options = std::make_shared<ListOptions>();
  const auto add_limit = [&options](CLI::App* command) {
    command->add_option("--limit", options->limit, "Show at most this many results.")
        ->check(CLI::Range(std::uint64_t{1}, std::uint64_t(-1)))
        ->capture_default_str();
    command->add_flag("--all", options->all, "Show all results, without a limit.");
  };
  CLI::App* list_command = app.add_subcommand(
      "list",
      "List the records of a collection. Records are listed in key order unless you use an index.");
  list_command->add_option("collection", options->collection, "Name of the collection.")
      ->required();
  list_command->add_option("--prefix", options->prefix,
                           "Include only keys that start with this prefix.");
  list_command->add_option("--after", options->after, "Start the list after this key.");
  list_command->add_option("--index", options->index, "Name of the index to sort the records by.");
  list_command->add_option("--from", options->from,
                           "List only records whose indexed field is at least the given value. Put "
                           "a text of digits in quotes, as in '\"4711\"'. Requires --index.");
  list_command->add_option(
      "--to", options->to,
      "List only records whose indexed field is at most the given value. Requires --index.");
  list_command->add_option(
      "--value", options->value,
      "List only records whose indexed field equals the given value. Requires --index.");
  add_limit(list_command);
  list_command
      ->add_option("--where", options->where,
                   "List only records that match `FIELD=VALUE`, such as `lines/*/item=A`. You can "
                   "repeat the option.")
      ->allow_extra_args(false);
  list_command->add_flag("--count", options->count, "Print only the number of records.")
      ->excludes("--limit", "--after");
  add_csv_flag(list_command, options->csv)->excludes("--limit", "--after", "--count");
  list_command
      ->add_option("--level", options->level,
                   "Choose the read consistency. With `local`, the node answers from its own copy "
                   "of the data, which may be out of date.")
      ->check(CLI::IsMember({"linearizable", "local"}))
      ->capture_default_str();
  on(run, list_command, [&run, options, list_command] {
    // An explicit --value '' searches for the empty string, which is sent in JSON quotes.
    if (list_command->count("--value") != 0 && !options->index.empty() && options->value.empty() &&
        options->from.empty() && options->to.empty())
      options->value = R"("")";
    return list(run, *options);
  });

  CLI::App* history_command =
      app.add_subcommand("history", "List the versions of a record, newest first.");
  history_command->add_option("collection", options->collection, "Name of the collection.")
      ->required();
  history_command->add_option("key", options->key, "Key of the record.")->required();
  history_command->add_option("--before", options->before,
                              "Include only versions written before this revision.");
  add_limit(history_command);
  add_authors_flag(history_command, options->authors);
  on(run, history_command, [&run, options] { return history(run, *options); });
}

}  // namespace mainstay::tool
