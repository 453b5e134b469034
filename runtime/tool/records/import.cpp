// The command `mainstay import` writes the records or ledger entries of a file into a collection,
// in batches. An "item" is one such record or entry. The collaborators are:
//
//   ImportSource  reads the file and yields its items; an invalid item has a `fault`
//   ImportWriter  sends a batch, and counts the written, unchanged and rejected items
//   ImportReview  looks up the stored record of an item, and reports what the file changes in it
//   PositionFile  stores how much of the file has been imported (an ImportPosition)
//   Changes       reads the change feed, to find the records that were changed after a revision
//
// The command saves the position up to which all lines are written, so that an interrupted import
// can resume. Each line has an idempotency key that is derived from the file's name, the line's
// number and its content. A line that is sent again is therefore not applied twice.
//
// import_file() first skips to the saved position. It then calls plan_import() for a dry run
// (`run.plan`), check_repeated_import() if the whole file was imported before, or Import::all().
#include <algorithm>
#include <ostream>
#include <set>

#include "runtime/base/limits.hpp"
#include "runtime/config/values.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/records/import_position.hpp"
#include "runtime/tool/records/import_schema.hpp"
#include "runtime/tool/records/import_source.hpp"
#include "runtime/tool/records/import_writer.hpp"

namespace mainstay::tool {

namespace {

// The maximum size of the writes in one batch. It is half of the request size limit, which leaves
// room for the JSON around the writes.
constexpr std::size_t batch_bytes_max = limits::http_body_bytes_max / 2;

struct ImportCommand {
  ImportOptions source;
  std::string separator;
  std::string unpacked_max = "1GiB";
  std::uint64_t batch = 250;
  bool restart = false, keep_going = false;
};

int print_tally(const Run& run, const ImportCommand& options, const ImportWriter::Tally& tally) {
  print(run,
        json::Value::object({{"written", number(tally.written)},
                             {"unchanged", number(tally.unchanged)},
                             {"refused", number(tally.refused)}}),
        "imported " + std::to_string(tally.written) + " into " + options.source.collection + ", " +
            std::to_string(tally.unchanged) + " were there already, " +
            std::to_string(tally.refused) + " refused");
  return tally.refused == 0 ? 0 : exit_code_of(Errc::conflict);
}

// Looks up the stored record with the item's key, and uses it to restore what a table cannot carry,
// such as the types of fields. Does nothing for a ledger entry or an invalid item.
Result<void> adapt_to_stored(ImportItem& item, ImportSource& source, ImportReview& review) {
  if (item.write.find("put") == nullptr) return {};
  TRY(review.look_up(item));
  source.fit_to_stored(item);
  return {};
}

// Reads the items of the file and writes them in batches. After each batch, it saves the position.
//
// Most items go straight into the current batch, `items_`. Ledger entries whose order matters (see
// depends_on_order()) wait in `held_` until the end of the file, and are then sorted and sent.
// go_to() advances `reached_` in memory, and send() saves it after the batch has been written.
class Import {
 public:
  // `newest` is the cluster's current revision.
  Import(Run& run, const ImportCommand& options, ImportSource source, ImportReview& review,
         PositionFile& position_file, const ImportPosition& from, std::uint64_t newest)
      : run_{run},
        options_{options},
        source_{std::move(source)},
        review_{review},
        position_file_{position_file},
        reached_{from},
        writer_{run, options.source, review, {from.began, newest}, options.keep_going},
        progress_{run.world.err, run.world.err_terminal, "records",
                  size_of_file(options.source.file)} {}

  Result<int> all() {
    save_position();  // Saves the starting revision, in case the import is interrupted.
    const auto written = write_lines();
    if (written) progress_.finish(writer_.tally().written);
    review_.print_notices();
    for (const std::string& notice : source_.notices()) print_notice(run_, notice);
    if (!written) return Failure{written.error()};
    go_to(source_.position());
    TRY_ASSIGN(reached_.ended, newest_revision(run_));
    save_position();
    return print_tally(run_, options_, writer_.tally());
  }

 private:
  Result<void> write_lines() {
    while (true) {
      TRY_ASSIGN(auto item, source_.next());
      if (!item) break;
      TRY(adapt_to_stored(*item, source_, review_));
      // Without --keep-going, an invalid line stops the import, so all earlier lines are sent
      // first.
      if (!item->fault.empty()) {
        TRY(options_.keep_going ? send() : send_all());
        TRY(writer_.refuse(item->line, item->key, {Errc::invalid_argument, item->fault}));
      } else if (depends_on_order(*item)) {
        item->write = text(json::to_text(item->write));  // Text takes far less memory.
        held_.push_back(std::move(*item));
      } else if (!item->is_skipped) {
        TRY(add(std::move(*item)));
      }
      // The entries in `held_` are not written until the end of the file. The position from which
      // an interrupted import resumes must not move past them.
      if (held_.empty()) go_to(source_.position());
    }
    return send_all();
  }

  // Returns true for an exported ledger entry (one with a `revision`) that must be posted in its
  // original order. An export is sorted by ID instead. In that order, a withdrawal could precede
  // the receipt that covers it and violate the ledger's minimum balance (`never_below`). A reversal
  // could also precede the entry that it reverses.
  bool depends_on_order(const ImportItem& item) const {
    const auto& ledger = options_.source.declaration.ledger;
    return item.revision != 0 && ((ledger && ledger->never_below) ||
                                  json::find(item.write, "/post/entry/reverses") != nullptr);
  }

  // Sends the current batch, and then the held-back entries in the order of their original
  // revisions.
  Result<void> send_all() {
    TRY(send());
    std::ranges::stable_sort(held_, {}, &ImportItem::revision);
    for (ImportItem& item : held_) {
      TRY_ASSIGN(item.write, json::parse(item.write.text()));
      TRY(add(std::move(item)));
    }
    return send();
  }

  // Adds an item to the current batch. The batch is sent first if it is full or already has the
  // item's key. Entries of one original transaction may exceed --batch, so that they stay together.
  Result<void> add(ImportItem item) {
    const std::size_t bytes = json::to_text(item.write).size();
    const bool continues_transaction =
        item.revision != 0 && !items_.empty() && items_.back().revision == item.revision;
    const bool full =
        items_.size() >= (continues_transaction ? limits::batch_operations_max : options_.batch) ||
        bytes_ + bytes > batch_bytes_max;
    if (full || keys_.contains(item.key)) TRY(send());
    // Without --keep-going, the node's rejection of an item stops the import. If the item already
    // fails the local check against the declaration, its batch is sent at once, so that no later
    // line is written with it.
    const bool stops =
        !options_.keep_going && !check_import_item(item, options_.source.declaration);
    bytes_ += bytes;
    keys_.insert(item.key);
    items_.push_back(std::move(item));
    return stops ? send() : Result<void>{};
  }

  static std::uint64_t size_of_file(const std::string& file) {
    std::error_code error;
    const std::uint64_t bytes = std::filesystem::file_size(file, error);
    return error ? 0 : bytes;  // A pipe has no size.
  }

  void go_to(const ImportPosition& position) {
    reached_.bytes = position.bytes;
    reached_.lines = position.lines;
    reached_.items = position.items;
    reached_.last = position.last;
  }

  Result<void> send() {
    if (items_.empty()) return {};
    TRY(writer_.write(items_));
    items_.clear();
    keys_.clear();
    bytes_ = 0;
    save_position();
    progress_.show(reached_.bytes, writer_.tally().written, run_.world.clock.monotonic());
    return {};
  }

  // Saves the position. If that fails, the import continues after a single warning.
  void save_position() {
    reached_.refused = refused_before_ + writer_.tally().refused;
    const auto kept = position_file_.write(reached_, options_.source.collection);
    if (!kept && !std::exchange(has_warned_, true))
      print_notice(run_,
                   "cannot save the import position, so an interrupted import will start from the "
                   "beginning: " +
                       kept.error().message);
  }

  Run& run_;
  const ImportCommand& options_;
  ImportSource source_;
  ImportReview& review_;
  PositionFile& position_file_;
  ImportPosition reached_;  // The position after the last item that was processed.
  const std::uint64_t refused_before_ = reached_.refused;
  ImportWriter writer_;
  Progress progress_;
  std::vector<ImportItem> items_;  // The items of the current batch.
  std::set<std::string> keys_;     // The keys of `items_`.
  std::vector<ImportItem> held_;   // Entries that are posted at the end, in their original order.
  std::size_t bytes_ = 0;
  bool has_warned_ = false;
};

// Fails if a record differs from the file and has changed since `ended`, the revision at which the
// earlier import finished.
Result<void> reject_changed(Run& run, const ImportCommand& options, const ImportReview& review,
                            std::uint64_t ended) {
  Changes changes{run, options.source.collection};
  std::uint64_t changed = 0, line = UINT64_MAX;
  for (const auto& [key, at] : review.differing()) {
    // any() is called to load the change feed after `ended`, which only the first call does.
    // unknown() is then true if that part of the feed has expired.
    TRY(changes.any(ended));
    if (!changes.unknown() && !changes.is_newer(key, ended)) continue;
    ++changed;
    line = std::min(line, at);
  }
  if (changed == 0) return {};
  return fail(
      Errc::conflict,
      "nothing was written: " + options.source.file + " was imported before, and " +
          (changes.unknown()
               ? "its records may have changed since then (the change history has expired)"
               : std::to_string(changed) +
                     " of its records changed afterwards. The first changed record is on line " +
                     std::to_string(line)) +
          ". Use --restart to overwrite them with the file's contents");
}

// Handles an unchanged file that was already imported completely. It writes no records, and checks
// that the stored records still match the file. Repeating the command must neither undo later
// changes by others nor report success when the records have changed.
Result<int> check_repeated_import(Run& run, const ImportCommand& options,
                                  PositionFile& position_file, ImportReview& review,
                                  ImportPosition before, std::uint64_t skipped) {
  ImportWriter::Tally tally;
  tally.refused = before.refused;
  // Rejected and skipped lines were never stored, so they do not count as unchanged.
  tally.unchanged =
      std::min(review.matching(), before.items - std::min(before.items, before.refused + skipped));
  if (before.refused != 0) print_notice(run, "to try the refused lines again, use --restart");
  if (!options.source.ledger) TRY(reject_changed(run, options, review, before.ended));
  review.print_notices();
  // For records, the current revision is saved as `ended`, so that the next repetition looks for
  // changes after it. Ledger entries never change, so a ledger needs no such revision.
  if (options.source.ledger) return print_tally(run, options, tally);
  TRY_ASSIGN(before.ended, newest_revision(run));
  if (const auto kept = position_file.write(before, options.source.collection); !kept)
    print_notice(run, kept.error().message);
  return print_tally(run, options, tally);
}

Result<int> plan_import(Run& run, const ImportCommand& options, ImportSource source,
                        ImportReview& review) {
  std::uint64_t count = 0, faults = 0;
  while (true) {
    TRY_ASSIGN(auto item, source.next());
    if (!item) break;
    if (item->is_skipped) continue;
    TRY(adapt_to_stored(*item, source, review));
    if (item->fault.empty())
      if (const auto fits = check_import_item(*item, options.source.declaration); !fits)
        item->fault = "line " + std::to_string(item->line) + " (" + on_one_line(item->key) +
                      "): " + fits.error().message;
    ++(item->fault.empty() ? count : faults);
    if (item->fault.empty())
      review.written(*item);
    else
      print_problem(run, {Errc::invalid_argument, item->fault});
  }
  review.print_notices();
  for (const std::string& notice : source.notices()) print_notice(run, notice);
  return print_plan(run, "write " + std::to_string(count) + " records into " +
                             options.source.collection +
                             (faults == 0 ? "" : ", and refuse " + std::to_string(faults)));
}

Result<void> take_separator(ImportCommand& options) {
  if (options.separator == "tab" || options.separator == "\\t") options.separator = "\t";
  if (options.separator.size() > 1)
    return fail(Errc::invalid_argument,
                "--separator must be one character, such as ';', or the word 'tab'");
  if (!options.separator.empty()) options.source.table.separator = options.separator[0];
  return {};
}

// Returns the saved position of an earlier run, or the start of the file.
Result<ImportPosition> where_to_begin(Run& run, const ImportCommand& options,
                                      const PositionFile& position_file) {
  TRY_ASSIGN(const cluster::ClusterView view, cluster_view(run));
  ImportPosition beginning;
  beginning.cluster = to_string(view.cluster);
  if (options.restart) return beginning;
  TRY_ASSIGN(auto kept, position_file.read(options.source.collection));
  if (!kept) return beginning;
  if (!kept->cluster.empty() && kept->cluster != beginning.cluster) {
    print_notice(run,
                 "this file was previously imported into another cluster. Starting from the "
                 "beginning of the file");
    return beginning;
  }
  kept->cluster = beginning.cluster;
  return *kept;
}

Result<int> import_file(Run& run, ImportCommand options) {
  TRY(take_separator(options));
  const auto unpacked_max = config::parse_size(options.unpacked_max);
  if (!unpacked_max)
    return fail(Errc::invalid_argument, "--unpacked-max: " + unpacked_max.error().message);
  options.source.unpacked_bytes_max = *unpacked_max;
  TRY_ASSIGN(const json::Value collection, run.get(collection_target(options.source.collection)));
  if (const json::Value* declaration = collection.find("declaration")) {
    options.source.ledger = text_of(*declaration, "kind") == "ledger";
    // A newer node may support settings that this tool cannot parse. The import continues, because
    // the node validates each row anyway.
    if (auto parsed = record::parse_declaration(json::to_text(*declaration)))
      options.source.declaration = *std::move(parsed);
    else if (run.plan)
      print_notice(run,
                   "the rows are not checked against the declaration: " + parsed.error().message);
  }
  options.source.time_column = entry_time_column(collection);
  PositionFile position_file{options.source.file, run.world.environment, options.source.sheet};
  TRY_ASSIGN(ImportPosition from, where_to_begin(run, options, position_file));
  TRY_ASSIGN(ImportSource source, ImportSource::open(options.source, run.world.in));
  ImportReview review{run, options.source, collection};
  // To resume, the lines of the earlier run are read again and compared with the stored records.
  if (from.items != 0) {
    // `pass` is called for each line that the earlier run imported. It lets the review note the
    // lines that differ from their stored records.
    const auto pass = [&](ImportItem& item) -> Result<void> {
      TRY(review.look_up(item));
      source.fit_to_stored(item);
      review.passed(item);
      return {};
    };
    TRY(source.skip_to(from, pass));
    print_notice(run, "resuming after line " + std::to_string(from.lines) + " (" +
                          count_text(from.items - source.skipped(), "record") +
                          " already imported)");
  }
  if (run.plan) return plan_import(run, options, std::move(source), review);
  // `ended` is set if an earlier run completed. Lines may have been appended to the file since.
  if (from.ended != 0) {
    TRY_ASSIGN(const bool more, source.has_more());
    if (!more)
      return check_repeated_import(run, options, position_file, review, from, source.skipped());
  }
  TRY_ASSIGN(const std::uint64_t newest, newest_revision(run));
  // `began` is the cluster's revision at the start of the import. An interrupted import keeps its
  // value, and any other import starts at the current revision.
  if (from.began == 0 || from.ended != 0) from.began = newest;
  from.ended = 0;
  return Import{run, options, std::move(source), review, position_file, from, newest}.all();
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
                   "Set the decimal separator (point or comma) for numbers in the --as-json "
                   "columns. Use it when a number such as 1,234 is ambiguous.")
      ->check(CLI::IsMember({"point", "comma"}));
  command->add_flag("--keep-totals", source.keep_totals,
                    "Import rows that look like totals or signature lines as records. By default, "
                    "the command skips or rejects them.");
  command
      ->add_option("--columns", source.table.expected,
                   "Import only these table columns, in addition to those of --key and --as-json. "
                   "Separate the names with commas.")
      ->delimiter(',');
  command->add_option("--separator", options->separator,
                      "Set the CSV field separator: one character or the word `tab`. Default: "
                      "detected from the file.");
  command->add_option(
      "--header-line", source.table.header_line,
      "Number of the line or row that contains the column names. Default: the first "
      "line that contains the key column.");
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
      "Import records or ledger entries from a JSON, CSV or Excel file. If an import "
      "is interrupted, run the same command again to resume it.");
  command->add_option("collection", options->source.collection, "Name of the collection.")
      ->required();
  command
      ->add_option("file", options->source.file,
                   "File to import, or `-` to read standard input. The file must be NDJSON, a "
                   "JSON array, CSV with a header line, or an .xlsx workbook.")
      ->required();
  command
      ->add_option("--format", options->source.format,
                   "Choose the file format. Default: detected from the file's name or contents.")
      ->check(CLI::IsMember({"ndjson", "csv", "xlsx"}));
  command
      ->add_option("--key", options->source.key,
                   "Name of the JSON field or CSV column that contains each record's key. For a "
                   "ledger, the default is `id`.")
      ->capture_default_str();
  command->add_option("--encoding", options->source.encoding,
                      "Set the character encoding, such as windows-1252 or gbk. Default: utf-8, "
                      "unless the file has a byte-order mark for another encoding.");
  add_table_options(command, options);
  command->add_option("--batch", options->batch, "Number of records to send in each request.")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str();
  command->add_flag("--restart", options->restart,
                    "Import the file from the beginning instead of resuming an earlier import.");
  command->add_flag(
      "--keep-going", options->keep_going,
      "Report rejected lines and continue. If any line was rejected, the exit code is 4.");
  add_plan(run, command);
  on(run, command, [&run, options] { return import_file(run, *options); });
}

}  // namespace mainstay::tool
