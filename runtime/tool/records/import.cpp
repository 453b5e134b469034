// The command `mainstay import` writes the records or ledger entries of a file into a collection.
// An "item" is one such record or entry. The collaborators are:
//
//   ImportSource      reads the file and yields its items
//   ImportReview      looks up the stored record of an item, and says what the file changes
//   ImportFindings    groups the rejected lines by cause
//   ImportWriter      keeps the checked items, and sends them in batches
//   PositionFile      stores how much of the file has been imported
//
// The file is read once. Every item is checked and waits in the writer, the findings are printed,
// and only then does the writing begin. A dry run ends before that step. A pipe may never end, so
// its items are written while it is read, up to the first that needs the check of a ledger.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/config/toml.hpp"
#include "runtime/base/config/values.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/records/import_schema.hpp"
#include "runtime/tool/records/import_writer.hpp"

namespace mainstay::tool {

namespace {

struct ImportCommand {
  ImportOptions source;
  std::string separator, column_table;
  std::string unpacked_max = "1GiB";
  bool restart = false, no_quotes = false;
};

int exit_code_after(std::uint64_t refused) {
  return refused == 0 ? 0 : exit_code_of(Errc::conflict);
}

// Returns the value of ImportPosition::options.
std::string hash_of_options(const ImportOptions& options) {
  const bool has_table = !options.column_table.is(json::Type::null);
  return hex_of(
      xxh3_128(fmt::format("{}\n{}\n{}\n{}\n{}{}", options.key, options.decimal, options.merge,
                           options.keep_totals, fmt::join(options.table.expected, "\n"),
                           has_table ? json::to_text(options.column_table) : "")));
}

// One run of the command. An import that is interrupted and resumed consists of several runs.
class Import {
 public:
  // `from` is the position that an earlier run saved, and `newest` the cluster's current revision.
  Import(Run& run, const ImportOptions& options, ImportSource source, const json::Value& collection,
         PositionFile& position_file, const ImportPosition& from, std::uint64_t newest)
      : run_{run},
        options_{options},
        source_{std::move(source)},
        position_file_{position_file},
        from_{from},
        newest_{newest},
        review_{run, options, collection, newest} {}

  Result<int> all() {
    TRY(pass_imported_lines());
    const Result<void> read = check_lines();
    // `ended` is set if an earlier run completed. Lines may have been appended to the file since.
    if (read && from_.ended != 0 && source_.position().items == from_.items) return repeat();
    for (const std::string& notice : source_.notices()) print_notice(run_, notice);
    // The lines of a pipe may be written already, so the review cannot reject them.
    if (!streams_) TRY(review_.check_ledger(rejections_, held_from_));
    review_.print_notices();
    if (!streams_) invalid_ = rejections_.rejected;
    if (options_.keep_going) print_rejections();
    if (!read) return Failure{read.error()};
    return run_.plan || (invalid_ != 0 && !options_.keep_going) ? write_nothing() : write();
  }

 private:
  using Fate = ImportReview::Fate;

  // Completes the item from its stored record. Returns the reason if its line is rejected.
  Result<std::optional<Error>> prepare(ImportItem& item, bool was_imported) {
    if (!item.fault.empty()) return std::optional{Error{Errc::invalid_argument, item.fault}};
    const bool needs_date =
        options_.dates_entries && !item.posted.empty() && counts_from_posting(item.value);
    // The ledger itself compares a new line with the entry that has its ID.
    if (!options_.ledger || was_imported || needs_date) TRY(review_.look_up(item));
    if (needs_date) date_copied_entry(item);
    if (!options_.ledger) {
      item.content = xxh3_128(json::canonical_text(item.value))[0];
      source_.fit_to_stored(item);
    }
    if (options_.merge) merge_into_stored(item, source_.is_table());
    Result<void> checked = check_import_item(item, options_.declaration);
    if (checked && !options_.ledger && !was_imported) checked = source_.check_stored_types(item);
    if (!checked && options_.ledger && !item.stored) {
      // The ledger may have accepted this entry before its schema became stricter.
      TRY(review_.look_up(item));
      checked = check_import_item(item, options_.declaration);
    }
    if (checked && was_imported) review_.pass(item, from_.ended);
    if (checked && !was_imported) checked = review_.add(item);
    return checked ? std::nullopt : std::optional{checked.error()};
  }

  // Reads the lines that an earlier run imported, and compares them with the stored records.
  Result<void> pass_imported_lines() {
    if (from_.items == 0) return {};
    std::uint64_t refused = 0, imported = 0;
    while (source_.position().items < from_.items) {
      TRY_ASSIGN(auto item, source_.next());
      if (!item) break;
      if (item->is_skipped) continue;
      TRY_ASSIGN(const auto rejection, prepare(*item, true));
      ++(rejection ? refused : imported);
    }
    // An old hash may not match although the file is the same, above all if lines were rejected or
    // skipped. The collection must then hold the other lines, or later edits of their records.
    const Fate last = imported == from_.items && from_.refused == 0 ? Fate::edited : Fate::absent;
    const std::uint64_t missing = refused + review_.lines_with(Fate::differs, last).size();
    const bool is_same =
        source_.position().last == from_.last || (from_.has_old_hash && missing <= from_.refused);
    if (source_.position().items != from_.items || !is_same)
      return fail(Errc::conflict, options_.file +
                                      " has changed in the part that was already imported. Use "
                                      "--restart to import it from the beginning");
    print_notice(run_, fmt::format("resuming after line {} ({} already imported)", from_.lines,
                                   count_text(imported, "record")));
    return {};
  }

  // Checks the remaining lines, and passes the valid ones to the writer.
  Result<void> check_lines() {
    progress_.emplace(run_.world.err, run_.world.err_terminal, "lines read", 0);
    while (true) {
      TRY_ASSIGN(auto item, source_.next());
      if (!item) break;
      if (item->is_zero) TRY(review_.add_zero(*item));
      std::optional<Error> rejection;
      if (!item->is_skipped) {
        TRY_ASSIGN(rejection, prepare(*item, false));
      }
      // From here on, a pipe is treated like a file.
      if (review_.needs_ledger_check() && std::exchange(streams_, false)) held_from_ = item->line;
      if (item->is_skipped) continue;
      if (rejection && streams_ && !options_.keep_going) {
        TRY(writer_.finish());
        return stop_import(item->line, item->key, *rejection);
      }
      invalid_ += rejection ? 1 : 0;
      const ImportPosition at = checked_position();
      if (rejection)
        reject(*item, *rejection);
      else if (!run_.plan && !item->is_unchanged)
        TRY(writer_.add(*item, to_text(at, options_.collection), streams_));
      progress_->show(at.items, at.items, run_.world.clock.monotonic());
    }
    progress_->finish(source_.position().items);
    return {};
  }

  // If two lines contradict each other, nothing shows which is right. The earlier line is therefore
  // rejected too, unless it came from a pipe and is on its way to the cluster.
  void reject(const ImportItem& item, const Error& why) {
    rejections_.reject(item.line, item.key, why);
    if (why.code != Errc::conflict || streams_) return;
    if (const std::uint64_t earlier = review_.withdraw(item.key, held_from_); earlier != 0) {
      rejections_.reject(earlier, item.key, why);
      ++invalid_;
    }
  }

  ImportPosition checked_position() const {
    ImportPosition position = source_.position();
    position.refused = from_.refused + invalid_;
    return position;
  }

  // Ends a dry run, or an import whose check has rejected lines. Both have the same exit code.
  Result<int> write_nothing() {
    review_.print_differing();
    const std::uint64_t ready = review_.lines_with(Fate::planned, Fate::written).size();
    const bool wants_help =
        options_.column_table.is(json::Type::null) ? ready == 0 && invalid_ != 0 : run_.plan;
    if (wants_help && !source_.column_help().empty()) print_notice(run_, source_.column_help());
    std::string plan = fmt::format("write {} records into {}", ready, options_.collection);
    if (invalid_ != 0) plan += fmt::format(", and refuse {}", invalid_);
    if (invalid_ != 0 && !options_.keep_going) plan += ", but only with --keep-going";
    if (run_.plan) print_plan(run_, plan);
    if (invalid_ == 0 || options_.keep_going) return exit_code_after(invalid_);
    // A single cause and the outcome share one line.
    const ImportFindings::Group first = rejections_.groups.front();
    const bool is_alone = first.count == invalid_;
    if (!is_alone) print_rejections();
    return fail(
        first.code,
        fmt::format(
            "{}. Nothing was written{}. Fix the file, or use --keep-going to import its {}",
            is_alone ? first.summary() : fmt::format("{} lines are refused", invalid_),
            review_.count(Fate::written) == 0 ? "" : fmt::format(" from line {} on", held_from_),
            count_text(ready, "valid record")));
  }

  Result<int> write() {
    save(from_, 0);  // Saves the starting revision, in case the import is interrupted.
    progress_.emplace(run_.world.err, run_.world.err_terminal, "lines", source_.position().items);
    const Result<void> written = writer_.finish();
    if (written) progress_->finish(source_.position().items);
    review_.print_notices();
    review_.print_differing();
    print_rejections();
    if (!written) return Failure{written.error()};
    TRY_ASSIGN(const std::uint64_t ended, newest_revision(run_));
    save(checked_position(), ended);
    return print_tally(review_.count(Fate::unchanged), rejections_.rejected);
  }

  // Handles a file that was already imported completely. Repeating the command must neither undo
  // later changes by others nor report success when the records have changed.
  Result<int> repeat() {
    if (from_.refused != 0) print_notice(run_, "to try the refused lines again, use --restart");
    // A line that the cluster rejected has no record either.
    const auto edited = review_.lines_with(Fate::absent, Fate::edited);
    if (edited.size() > from_.refused)
      return fail(
          Errc::conflict,
          fmt::format(
              "nothing was written: {} was imported before, and {} of its records changed "
              "afterwards. The first changed record is on line {}. Use --restart to overwrite "
              "them with the file's contents",
              options_.file, edited.size(), edited.front()));
    const bool has_other_options =
        !from_.options.empty() && from_.options != hash_of_options(options_);
    const auto differing = review_.lines_with(Fate::differs, Fate::edited);
    if (has_other_options && differing.size() > from_.refused)
      return fail(
          Errc::conflict,
          fmt::format(
              "nothing was written: {} was imported before with other options, and {} of its "
              "records would now differ. The first is on line {}. To import it again, {}use "
              "--restart",
              options_.file, differing.size(), differing.front(),
              options_.ledger ? "reverse those entries, give their lines new IDs, and " : ""));
    review_.print_notices();
    review_.print_differing();
    if (!run_.plan) return print_tally(review_.count(Fate::matches), from_.refused);
    print_plan(run_, "write 0 records into " + options_.collection);
    return exit_code_after(from_.refused);
  }

  void print_rejections() {
    for (const auto& cause : std::exchange(rejections_.groups, {}))
      print_problem(run_, {cause.code, cause.summary()});
  }

  Result<void> on_batch(const std::string& position) {
    TRY_ASSIGN(const ImportPosition at, parse_position(position, options_.collection));
    save(at, 0);
    if (streams_) print_rejections();  // A pipe may never end.
    progress_->show(at.items, at.items, run_.world.clock.monotonic());
    return {};
  }

  // Saves the position, and adds the lines that the cluster has rejected to its count. If that
  // fails, the import continues after a single warning.
  void save(ImportPosition position, std::uint64_t ended) {
    position.refused += rejections_.rejected - invalid_;
    position.cluster = from_.cluster;
    position.began = began_;
    position.ended = ended;
    position.options = hash_of_options(options_);
    const auto kept = position_file_.write(position, options_.collection);
    if (!kept && !std::exchange(has_warned_, true))
      print_notice(run_,
                   "cannot save the import position, so an interrupted import will start from the "
                   "beginning: " +
                       kept.error().message);
  }

  // `written` and `unchanged` count records, so the lines that repeat a key are in neither.
  int print_tally(std::uint64_t unchanged, std::uint64_t refused) const {
    const std::uint64_t written = review_.count(Fate::written);
    print(run_,
          json::Value::object({{"written", number(written)},
                               {"unchanged", number(unchanged)},
                               {"refused", number(refused)},
                               {"repeated", number(review_.repeated())},
                               {"zeros", number(source_.zeros())}}),
          fmt::format("imported {} into {}, {} were there already, {} refused", written,
                      options_.collection, unchanged, refused));
    return exit_code_after(refused);
  }

  Run& run_;
  const ImportOptions& options_;
  ImportSource source_;
  PositionFile& position_file_;
  const ImportPosition from_;
  const std::uint64_t newest_;
  // The cluster's revision when the import began. An interrupted import keeps its value.
  const std::uint64_t began_ = from_.began == 0 || from_.ended != 0 ? newest_ : from_.began;
  bool streams_ = !run_.plan && is_import_stream(options_.file) && !source_.has_groups();
  std::uint64_t held_from_ = 0;  // The first line of a pipe that waits for the check, or 0.
  ImportReview review_;
  // With --keep-going, every rejected line is named, because the user must import it later.
  ImportFindings rejections_{options_.keep_going ? UINT64_MAX : import_lines_named_max};
  std::uint64_t invalid_ = 0;  // The rejected lines that the check has found.
  ImportWriter writer_{run_,        options_,          review_,
                       rejections_, {began_, newest_}, std::bind_front(&Import::on_batch, this)};
  std::optional<Progress> progress_;  // It shows the check first, and then the writing.
  bool has_warned_ = false;
};

// Returns the saved position of an earlier run, or the start of the file.
Result<ImportPosition> where_to_begin(Run& run, const ImportCommand& options,
                                      const PositionFile& position_file) {
  TRY_ASSIGN(const cluster::ClusterView view, cluster_view(run));
  ImportPosition beginning{.cluster = to_string(view.cluster)};
  if (options.restart) return beginning;
  TRY_ASSIGN(ImportPosition kept, position_file.read(options.source.collection));
  if (kept.cluster.empty()) kept.cluster = beginning.cluster;
  if (kept.cluster == beginning.cluster) return kept;
  print_notice(run,
               "this file was imported into another cluster, so the import starts from line 1");
  return beginning;
}

Result<int> import_file(Run& run, ImportCommand options) {
  if (options.separator == "tab" || options.separator == "\\t") options.separator = "\t";
  if (options.separator.size() > 1)
    return fail(Errc::invalid_argument,
                "--separator must be one character, such as ';', or the word 'tab'");
  if (!options.separator.empty()) options.source.table.separator = options.separator[0];
  const auto unpacked_max = config::parse_size(options.unpacked_max);
  if (!unpacked_max)
    return fail(Errc::invalid_argument, "--unpacked-max: " + unpacked_max.error().message);
  options.source.unpacked_bytes_max = *unpacked_max;
  TRY_ASSIGN(const json::Value collection, run.get(collection_target(options.source.collection)));
  options.source.ledger = json::find(collection, "/declaration/ledger") != nullptr;
  // A newer node may support settings that this tool cannot parse. The import continues, because
  // the node validates each row anyway.
  const json::Value* declaration = collection.find("declaration");
  if (auto parsed = record::parse_declaration(declaration ? json::to_text(*declaration) : "{}"))
    options.source.declaration = *std::move(parsed);
  else
    print_notice(run, "the rows are not checked in advance: " + parsed.error().message);
  if (options.source.ledger && options.source.merge)
    return fail(Errc::invalid_argument,
                "--merge cannot be used for a ledger, because its entries never change");
  options.source.dates_entries =
      options.source.ledger &&
      type_of_column(options.source, "data.time") == integration::CellType::time;
  if (!options.column_table.empty()) {
    TRY_ASSIGN(const std::string toml, sys::read_text_file(options.column_table, limits::mib));
    TRY_ASSIGN(options.source.column_table, config::read_table(options.column_table, toml));
  }
  if (options.no_quotes) options.source.table.quote = '\0';
  options.source.time_column = entry_time_column(collection);
  PositionFile position_file{options.source.file, run.world.environment, options.source.sheet,
                             options.source.collection};
  TRY_ASSIGN(const ImportPosition from, where_to_begin(run, options, position_file));
  TRY_ASSIGN(ImportSource source, ImportSource::open(options.source, run.world.in));
  TRY_ASSIGN(const std::uint64_t newest, newest_revision(run));
  return Import{run, options.source, std::move(source), collection, position_file, from, newest}
      .all();
}

void add_table_options(CLI::App* command, const std::shared_ptr<ImportCommand>& options) {
  ImportOptions& source = options->source;
  command
      ->add_option("--as-json", source.json_columns,
                   "Read these table columns as JSON values instead of text. For example, `12` "
                   "becomes a number. Separate the column names with commas.")
      ->delimiter(',');
  command
      ->add_option("--decimal", source.decimal,
                   "Set the decimal separator (point or comma) for all numbers that are written as "
                   "text. Without it, a number with two readings, such as 1.200, is rejected.")
      ->check(CLI::IsMember({"point", "comma"}));
  command->add_flag("--keep-totals", source.keep_totals,
                    "Import rows that look like totals or signature lines as records. By default, "
                    "the command skips or rejects them.");
  command
      ->add_option("--columns", source.table.expected,
                   "Import only these table columns, in addition to those of --key and --as-json. "
                   "Separate the names with commas.")
      ->delimiter(',');
  command
      ->add_option("--column-table", options->column_table,
                   "Read a column table from this TOML file. It renames columns, translates units, "
                   "adds constants, and groups rows into documents with lines.")
      ->excludes("--key", "--as-json", "--columns");
  command->add_option("--separator", options->separator,
                      "Set the CSV field separator: one character or the word `tab`. Default: "
                      "detected from the file.");
  command->add_option(
      "--header-line", source.table.header_line,
      "Number of the line or row that contains the column names. Default: the first "
      "line that contains the key column.");
  command
      ->add_option(
          "--column-names", source.table.columns,
          "Name the columns of a table that has no header. Separate the names with commas.")
      ->delimiter(',')
      ->excludes("--header-line");
  command->add_flag(
      "--no-quotes", options->no_quotes,
      "Read quotes as ordinary characters, for a CSV file that never quotes a field.");
  command
      ->add_flag("--quotes", source.trusts_quotes,
                 "Accept a quoted CSV field that looks like several rows as one value.")
      ->excludes("--no-quotes");
  command->add_flag(
      "--fill-short", source.table.fill_short,
      "Accept CSV lines that have too few fields, and treat the missing fields as empty.");
  command->add_option("--sheet", source.sheet,
                      "Name of the sheet to read from an Excel workbook, or its position starting "
                      "from 1. Default: the only visible sheet that has the key column.");
  command
      ->add_option("--unpacked-max", options->unpacked_max,
                   "Reject an Excel workbook whose unpacked size exceeds this limit.")
      ->capture_default_str();
}

}  // namespace

void add_import_command(CLI::App& app, Run& run) {
  const auto options = std::make_shared<ImportCommand>();
  CLI::App* command = app.add_subcommand(
      "import",
      "Import records or ledger entries from a JSON, CSV or Excel file. The command checks the "
      "whole file before it writes. If an import is interrupted, run the same command again to "
      "resume it.");
  command->add_option("collection", options->source.collection, "Name of the collection.")
      ->required();
  command
      ->add_option("file", options->source.file,
                   "File to import, or `-` to read standard input. The file must be NDJSON, a "
                   "JSON array, CSV or an .xlsx workbook. A pipe is written while it is read.")
      ->required();
  command
      ->add_option("--format", options->source.format,
                   "Choose the file format. Default: detected from the file's name or contents.")
      ->check(CLI::IsMember({"ndjson", "csv", "xlsx"}));
  command
      ->add_option(
          "--key", options->source.key,
          "Name of the JSON field or CSV column that contains each record's key. For a key "
          "of several columns, separate their names with commas. For a ledger, the default "
          "is `id`.")
      ->capture_default_str();
  command->add_option("--encoding", options->source.encoding,
                      "Set the character encoding, such as windows-1252 or gbk. Default: utf-8, "
                      "unless the file has a byte-order mark for another encoding.");
  add_table_options(command, options);
  command
      ->add_option("--batch", options->source.batch, "Number of records to send in each request.")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str();
  command->add_flag("--merge", options->source.merge,
                    "Change only the fields that the file has, and keep the other fields of stored "
                    "records. An empty cell changes nothing.");
  command->add_flag("--restart", options->restart,
                    "Import the file from the beginning instead of resuming an earlier import.");
  command->add_flag("--keep-going", options->source.keep_going,
                    "Report the rejected lines and import the others. If any line was rejected, "
                    "the exit code is 4.");
  add_plan(run, command);
  on(run, command, [&run, options] { return import_file(run, *options); });
}

}  // namespace mainstay::tool
