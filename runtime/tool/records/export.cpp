// The command `mainstay export` writes a collection as NDJSON or CSV, one page at a time. With
// --resume, it continues after the last complete line of an existing file. The code calls the
// existing content of that file "held".
//
// export_file() checks the options and opens the file, read_held() finds the last key of a file
// that is resumed, and Export writes the records after that key. A CSV export may read the
// collection twice, because it must know its columns before it writes the header.
//
// A ledger is exported like any collection, but the API names the key of an entry `id` and its
// value `entry`. With --spreadsheet, a text cell that a spreadsheet would convert, such as 007, is
// protected with a leading apostrophe. An answers::SheetColumn decides that for each column.
#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <ostream>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/json_envelope.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/answers/sheet.hpp"
#include "runtime/integration/mapping/exact.hpp"
#include "runtime/integration/text/table.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/links.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/records/answers.hpp"
#include "runtime/tool/records/authors.hpp"
#include "runtime/tool/records/import_schema.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

// The UTF-8 byte-order mark.
constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";

struct ExportOptions {
  std::string collection, file, format, prefix;
  std::string key;                   // The title of the CSV column that holds the keys.
  std::vector<std::string> columns;  // The CSV columns that follow the key column.
  bool spreadsheet = false;          // Write CSV that is safe to open in a spreadsheet.
  bool flatten = false, authors = false;
  bool resume = false, replace = false;
  // These two flags are derived from the other options and from the collection.
  bool csv = false, ledger = false;
  ImportOptions reimport;   // Holds the declaration, by which an import would read the file.
  std::string time_column;  // For a ledger, the CSV column that holds the posting time.

  // id_member() and content_of() locate the key and the value in a listed record or ledger entry.
  std::string id_member() const { return ledger ? "id" : "key"; }
  const json::Value* content_of(const json::Value& record) const {
    return record.find(ledger ? "entry" : "value");
  }
  // With --spreadsheet, protects user text from being read as a formula, number or date.
  std::string cell_of_text(const std::string& text) const {
    return spreadsheet ? text::as_text_cell(text) : text;
  }
  std::string line_of(const std::vector<std::string>& cells) const {
    return spreadsheet ? answers::sheet_line(cells) + "\n" : text::table_line(cells, ',', "\n");
  }
  // Returns the CSV header. With --spreadsheet, text cells may get a leading apostrophe, which
  // stops a spreadsheet from converting them. The key column's title then always starts with one,
  // which tells `mainstay import` to remove these apostrophes.
  std::vector<std::string> header() const {
    std::vector<std::string> titles{spreadsheet ? "'" + key : key};
    for (const std::string& column : columns) titles.push_back(cell_of_text(column));
    return titles;
  }
};

// The contents of an existing file that --resume continues. Only complete lines are counted.
struct Held {
  std::string last_key;
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;
};

Failure no_export(const std::string& path) {
  return fail(Errc::invalid_argument, path +
                                          " was not written by `mainstay export`, so --resume "
                                          "cannot continue it. Use --replace to overwrite it");
}

// Scans an existing CSV export. It also copies the file's columns and its --spreadsheet style into
// `options`.
Result<Held> read_held_table(ExportOptions& options, std::uint64_t file_bytes) {
  TRY_ASSIGN(std::ifstream file, sys::open_stream(options.file));
  std::string beginning(byte_order_mark.size(), '\0');
  file.read(beginning.data(), static_cast<std::streamsize>(beginning.size()));
  const auto read_line = [&file]() -> Result<std::string> {
    std::string line;
    std::getline(file, line);
    if (file.bad()) return fail(Errc::io_error, "cannot read the input");
    // An incomplete last line may end within a character.
    return file.good() ? line + '\n' : well_formed(line);
  };
  const auto table_of = [&file, &read_line](const text::TableForm& form) {
    file.clear();
    file.seekg(0);
    return text::Table::open(text::Source{read_line}, form);
  };
  text::TableForm form;
  form.separator = ',';
  form.header_line = 1;
  form.keep_text = true;
  const auto with_header = table_of(form);
  if (!with_header) return no_export(options.file);
  const std::vector<std::string>& titles = with_header->columns();
  if (with_header->header_text() != text::table_line(titles, ',', "") &&
      with_header->header_text() != answers::sheet_line(titles))
    return no_export(options.file);  // Another program has saved the file.
  options.spreadsheet = beginning == byte_order_mark && titles.front().starts_with('\'');
  const auto text_of = [&options](const std::string& cell) {
    return options.spreadsheet ? text::of_text_cell(cell) : cell;
  };
  options.key = text_of(titles.front());
  options.columns.clear();
  std::transform(titles.begin() + 1, titles.end(), std::back_inserter(options.columns), text_of);
  // Reads the file again with the header as an ordinary row. Otherwise, the reader would skip a
  // record that looks like the header.
  form.header_line = 0;
  form.columns = titles;
  TRY_ASSIGN(auto rows, table_of(form));
  TRY(rows.next());
  // `held.bytes` adds up the complete lines. A row that reaches the end of the file has no line
  // break, so it is incomplete.
  Held held;
  held.bytes = (beginning == byte_order_mark ? byte_order_mark.size() : 0) +
               with_header->header_text().size() + 1;
  while (true) {
    TRY_ASSIGN(const auto row, rows.next());
    if (!row || !row->fault.empty() || held.bytes + row->text.size() >= file_bytes) return held;
    held.bytes += row->text.size() + 1;
    held.last_key = text_of(row->fields.front());
    ++held.records;
  }
}

Result<Held> read_held_lines(const ExportOptions& options) {
  Held held;
  TRY_ASSIGN(std::ifstream file, sys::open_stream(options.file));
  for (std::string line; std::getline(file, line) && !file.eof();) {
    auto record = json::parse_envelope(line);
    if (!record) return no_export(options.file);
    held.bytes += line.size() + 1;
    held.last_key = text_of(*record, options.id_member());
    ++held.records;
  }
  return held;
}

// Scans the existing file, and truncates an incomplete last line.
Result<Held> read_held(ExportOptions& options, const sys::HeldPath& output) {
  std::error_code error;
  const std::uint64_t bytes = fs::file_size(output.path(), error);
  TRY_ASSIGN(Held held, options.csv ? read_held_table(options, bytes) : read_held_lines(options));
  fs::resize_file(output.path(), held.bytes, error);
  if (error) return fail(Errc::io_error, options.file + ": " + error.message());
  return held;
}

// Returns the NDJSON line of a record. With --authors, the author is moved into the `revision`
// field, as in "revision":{"number":7,"author":…}. The import of earlier releases recognizes an
// exported line by its four top-level fields. If `author` were a fifth field, that import would
// store the whole line as the record's value.
std::string ndjson_line(const json::Value& record) {
  const json::Value* author = record.find("author");
  const json::Value* revision = record.find("revision");
  if (author == nullptr || revision == nullptr) return json::to_text(record);
  json::Value line = record;
  line.erase("author");
  line.set("revision", json::Value::object({{"number", *revision}, {"author", *author}}));
  return json::to_text(line);
}

class Export {
 public:
  // `goal` is the number of records for the progress display, or 0 if it is unknown.
  Export(Run& run, ExportOptions options, std::ostream& out, std::uint64_t goal)
      : run_{run},
        options_{std::move(options)},
        out_{out},
        progress_{run.world.err, run.world.err_terminal && !options_.file.empty(), "records",
                  goal} {}

  // Writes all records after those in `held`. Returns the total number of records in the output.
  Result<std::uint64_t> all(const Held& held) {
    count_ = held.records;
    // The CSV columns come from the header of a resumed file, or else from --columns (`chosen_`),
    // or else from a survey of all records.
    chosen_ = options_.csv && held.bytes == 0 && !options_.columns.empty();
    if (options_.csv) {
      TRY(survey(held.bytes == 0 && !chosen_));
    }
    if (options_.csv && held.bytes == 0) {
      TRY(write_header());
    }
    columns_.insert(options_.columns.begin(), options_.columns.end());
    Result<void> written;
    TRY(each(held.last_key, [&](const json::Value& record) {
      written = write(record);
      if (!options_.file.empty()) progress_.show(count_, count_, run_.world.clock.monotonic());
      return written.has_value();
    }));
    TRY(written);
    errno = 0;
    out_.flush();
    TRY(check_output());
    progress_.finish(count_);
    if (has_decimals_) print_decimal_point_notice(run_);
    if (!options_.csv && !options_.columns.empty())
      print_notice(run_, "--columns has no effect, because the format is not CSV");
    if (!options_.csv && options_.spreadsheet)
      print_notice(run_, "--spreadsheet has no effect, because the format is not CSV");
    // A file that --resume continues does not say when or from which collection its first part was
    // exported. The tool cannot check whether that part is still current, so it warns the user.
    if (held.records != 0)
      print_notice(
          run_,
          fmt::format("the file keeps {} from an earlier run, and lacks all later changes to keys "
                      "up to '{}'. For a current export, use --replace instead of --resume",
                      count_text(held.records, "record"), on_one_line(held.last_key)));
    for (const std::string& column : options_.columns)
      if (chosen_ && count_ != 0 && !found_.contains(column) && column != options_.time_column)
        print_notice(
            run_,
            fmt::format("the column '{}' is empty, because no record has such a field", column));
    std::erase_if(typed_, [this](const std::string& column) {
      using integration::CellType;
      // The schema gives the type.
      return std::ranges::contains(
                 std::array{CellType::number, CellType::integer, CellType::boolean, CellType::json},
                 type_of_column(options_.reimport, column)) ||
             !choices_of_column(options_.reimport, column).empty();
    });
    if (!typed_.empty() && !options_.ledger && !options_.file.empty())
      print_notice(
          run_, fmt::format("CSV has no types. To import this file{}, add --as-json {}{}",
                            options_.spreadsheet ? " as new records" : "", fmt::join(typed_, ","),
                            needs_decimal_ ? " --decimal point" : ""));
    else if (needs_decimal_ && !options_.file.empty())
      print_notice(run_, "to import this file, add --decimal point");
    return count_;
  }

 private:
  // Calls `take` for each record after the key `after`, until it returns false.
  Result<void> each(const std::string& after, const std::function<bool(const json::Value&)>& take) {
    std::string target = collection_target(options_.collection) +
                         (options_.ledger ? "/entries" : "/records") + "?limit=1000";
    if (options_.authors) target += "&authors=true";
    if (!options_.prefix.empty()) target += "&prefix=" + http::percent_encode(options_.prefix);
    const auto take_shaped = [&](const json::Value& record) {
      const json::Value* content = options_.content_of(record);
      if (!options_.flatten || content == nullptr) return take(record);
      json::Value flat = record;
      flat.set(options_.ledger ? "entry" : "value", answers::flattened(*content));
      return take(flat);
    };
    TRY(each_item(run_, target, options_.ledger ? "entries" : "records", after, take_shaped));
    return {};
  }

  answers::SheetColumn& kind_of(const std::string& column) {
    return kinds_.try_emplace(column, column).first->second;
  }

  // Makes an extra pass over all records before a CSV export. With `finds_columns`, it adds a
  // column for each field. With --spreadsheet, it also passes each value to the formatter of its
  // column (a SheetColumn). The formatter decides from these values which cells need a leading
  // apostrophe, which stops a spreadsheet from converting them.
  Result<void> survey(bool finds_columns) {
    if (!finds_columns && !options_.spreadsheet) return {};
    const auto add = [&](const std::string& name, const json::Value& member) {
      if (finds_columns && !kinds_.contains(name)) options_.columns.push_back(name);
      kind_of(name).learn(member);
    };
    return each("", [&](const json::Value& record) {
      keys_.learn(text(text_of(record, options_.id_member())));
      const json::Value* value = options_.content_of(record);
      if (value != nullptr && value->is(json::Type::object))
        for (const auto& [name, member] : value->members()) add(name, member);
      else
        add("value", value == nullptr ? json::Value{} : *value);
      return true;
    });
  }

  Result<void> write_header() {
    if (std::count(options_.columns.begin(), options_.columns.end(), options_.key) != 0)
      return fail(Errc::conflict, "the records have a field named '" + options_.key +
                                      "', which is also the name of the key column. Use --key to "
                                      "give the key column a different name");
    out_ << (options_.spreadsheet ? byte_order_mark : "") << options_.line_of(options_.header());
    return {};
  }

  // Fails if the last operation on the stream has failed. `errno` must have been 0 before it.
  Result<void> check_output() const {
    if (out_.good()) return {};
    const std::string cause = errno == 0 ? "" : ": " + std::generic_category().message(errno);
    return fail(Errc::io_error,
                "cannot write the export" + cause + ". Fix the cause, then continue with --resume");
  }

  Result<void> write(const json::Value& record) {
    TRY_ASSIGN(const std::string line,
               options_.csv ? csv_line(record) : ndjson_line(record) + "\n");
    ++count_;
    errno = 0;
    out_ << line;
    return check_output();
  }

  // Fails if the value has a field without a column. That happens if its record was written after
  // the columns were determined.
  Result<void> check_columns(const std::string& key, const json::Value& value) const {
    const auto check = [&](const std::string& field) -> Result<void> {
      if (columns_.contains(field)) return {};
      return fail(Errc::conflict,
                  fmt::format("the export is incomplete, because the record '{}' has the new field "
                              "'{}', for which the CSV file has no column. Export all records "
                              "again, with --replace instead of --resume",
                              on_one_line(key), on_one_line(field)));
    };
    if (!value.is(json::Type::object)) return check("value");
    for (const auto& [name, member] : value.members()) TRY(check(name));
    return {};
  }

  Result<std::string> csv_line(const json::Value& record) {
    const std::string key = text_of(record, options_.id_member());
    const json::Value* value = options_.content_of(record);
    if (!chosen_ && value != nullptr) TRY(check_columns(key, *value));
    std::vector<std::string> row{options_.spreadsheet ? keys_.cell(text(key)) : key};
    for (const std::string& column : options_.columns)
      row.push_back(options_.ledger && column == options_.time_column ? field_of(&record, "time")
                                                                      : field_of(value, column));
    if (options_.spreadsheet && !has_decimals_)
      has_decimals_ = std::ranges::any_of(row, has_decimal_cell);
    for (std::size_t at = 1; at < row.size() && !needs_decimal_; ++at)
      needs_decimal_ = has_two_readings(row[at], options_.columns[at - 1]);
    std::string line = options_.line_of(row);
    if (!line.contains('\0')) return line;
    return fail(Errc::invalid_argument,
                fmt::format("the export is incomplete, because the record '{}' has the character "
                            "U+0000, which CSV cannot hold. Export NDJSON, or leave the field out "
                            "with --columns",
                            on_one_line(key)));
  }

  // Returns true if an import would need --decimal for this cell, because 22.450 may mean 22450.
  bool has_two_readings(const std::string& cell, const std::string& column) const {
    if (cell.size() < 5 || cell[cell.size() - 4] != '.') return false;
    const std::string digits = options_.spreadsheet ? text::of_text_cell(cell) : cell;
    return (typed_.contains(column) ||
            integration::is_numeric(type_of_column(options_.reimport, column))) &&
           json::is_number(digits) && !cells_.read(text(digits), integration::CellType::decimal);
  }

  // Returns the CSV cell for one column of a record. A value that is not an object goes into the
  // column "value".
  std::string field_of(const json::Value* value, const std::string& column) {
    if (value == nullptr) return {};
    const bool object = value->is(json::Type::object);
    const json::Value* member = object ? value->find(column) : column == "value" ? value : nullptr;
    if (chosen_ && member != nullptr) found_.insert(column);
    if (member == nullptr || member->is(json::Type::null)) return {};
    if (!member->is(json::Type::string)) typed_.insert(column);
    if (options_.spreadsheet) return kind_of(column).cell(*member);
    // An import rejects a number such as 4.7E+3, because spreadsheets write it when they drop
    // digits. It is therefore written as 4700, or else with a lowercase "e".
    if (member->is(json::Type::number) && text::is_cut_number(member->text()))
      return integration::decimal_text(member->text(), {}).value_or(lower(member->text()));
    return member->is(json::Type::string) ? member->text() : json::to_text(*member);
  }

  Run& run_;
  ExportOptions options_;
  std::ostream& out_;
  Progress progress_;
  std::uint64_t count_ = 0;
  bool has_decimals_ = false;
  bool needs_decimal_ = false;  // True if a cell holds a number such as 22.450.
  integration::CellReader cells_;
  bool chosen_ = false;  // True if the user chose the columns with --columns.
  // The names in `options_.columns`, for fast lookup.
  std::set<std::string> columns_;
  std::set<std::string> found_;  // The chosen columns that some record has.
  std::set<std::string> typed_;  // The columns that contain values other than text.
  // With --spreadsheet, `keys_` formats the cells of the key column, and `kinds_` those of the
  // other columns, by column name.
  answers::SheetColumn keys_{"key"};
  std::map<std::string, answers::SheetColumn> kinds_;
};

Result<bool> is_csv(const ExportOptions& options) {
  if (!options.format.empty()) return options.format == "csv";
  const std::string ending = lower(fs::path{options.file}.extension().string());
  const bool names_json = ending == ".ndjson" || ending == ".jsonl" || ending == ".json";
  constexpr std::string_view unsupported_endings[] = {".xlsx", ".xlsm",    ".xlsb", ".xls",
                                                      ".ods",  ".tsv",     ".xml",  ".html",
                                                      ".pdf",  ".parquet", ".zip",  ".gz"};
  if (std::find(std::begin(unsupported_endings), std::end(unsupported_endings), ending) ==
      std::end(unsupported_endings))
    return ending == ".csv" || (options.spreadsheet && !names_json && !options.authors);
  return fail(Errc::invalid_argument,
              "cannot export to a " + ending +
                  " file, because the command writes only CSV and NDJSON. For Excel, export to a "
                  ".csv file with --spreadsheet. To keep this name, add --format");
}

Result<int> export_file(Run& run, ExportOptions options) {
  TRY_ASSIGN(options.csv, is_csv(options));
  if (options.csv && options.authors)
    return fail(Errc::invalid_argument,
                "--authors needs the format ndjson. For a ledger as CSV, use `mainstay ledger "
                "entries --authors --csv`");
  if (options.file == "-") options.file.clear();
  TRY_ASSIGN(const json::Value collection, run.get(collection_target(options.collection)));
  if (const json::Value* declaration = collection.find("declaration")) {
    options.ledger = options.reimport.ledger = text_of(*declaration, "kind") == "ledger";
    if (auto parsed = record::parse_declaration(json::to_text(*declaration)))
      options.reimport.declaration = *std::move(parsed);
  }
  options.time_column = entry_time_column(collection);
  if (options.key.empty()) options.key = options.id_member();
  if (options.file.empty()) {
    TRY(Export(run, options, run.world.out, 0).all({}));
    return 0;
  }
  std::error_code error;
  const bool there = fs::exists(options.file, error) && fs::file_size(options.file, error) != 0;
  if (there && !options.resume && !options.replace)
    return fail(Errc::already_exists, options.file +
                                          " already exists. Use --resume to continue after its "
                                          "last record, or --replace to overwrite it");
  if (run.plan)
    return print_plan(run, std::string{there && !options.resume ? "replace " : "write "} +
                               options.file + ": " + cell_of(collection.find("records")) +
                               " records");
  TRY_ASSIGN(const sys::HeldPath output, sys::HeldPath::of_output(options.file, 0666));
  Held held;
  if (there && options.resume) {
    TRY_ASSIGN(held, read_held(options, output));
  }
  errno = 0;
  std::ofstream file{output.path(), options.resume && there ? std::ios::binary | std::ios::app
                                                            : std::ios::binary | std::ios::trunc};
  if (!file) return Failure{sys::system_error("write", options.file, errno)};
  const std::uint64_t goal = options.prefix.empty() ? number_at(collection, "records") : 0;
  TRY_ASSIGN(const std::uint64_t count, Export(run, options, file, goal).all(held));
  return print(run, json::Value::object({{"file", text(options.file)}, {"records", number(count)}}),
               "exported " + std::to_string(count) + " records to " + options.file);
}

}  // namespace

void add_export_command(CLI::App& app, Run& run) {
  const auto options = std::make_shared<ExportOptions>();
  CLI::App* command = app.add_subcommand("export", "Export a collection as NDJSON or CSV.");
  command->add_option("collection", options->collection, "Name of the collection.")->required();
  command->add_option("file", options->file,
                      "File to write, or `-` for standard output. Default: standard output.");
  command
      ->add_option("--format", options->format,
                   "Choose the file format. The default is csv for a `.csv` file, and with "
                   "--spreadsheet unless "
                   "the file has a JSON extension. Otherwise, it is ndjson.")
      ->check(CLI::IsMember({"ndjson", "csv"}));
  command->add_option("--prefix", options->prefix,
                      "Include only keys that start with this prefix.");
  command
      ->add_option(
          "--columns", options->columns,
          "Export only these fields, separated by commas (CSV only). Default: all fields. For a "
          "ledger, you can also name `time`, the time at which each entry was posted.")
      ->delimiter(',');
  command->add_option(
      "--key", options->key,
      "Name of the CSV column that holds the record keys. Default: `key`, or `id` for a ledger.");
  command->add_flag(
      "--spreadsheet", options->spreadsheet,
      "Write CSV that is safe to open in a spreadsheet. The command adds a byte-order mark. It "
      "also puts an apostrophe before text that a spreadsheet would convert to a number, date or "
      "formula. `mainstay import` removes the mark and the apostrophes.");
  command->add_flag("--flatten", options->flatten,
                    "Write nested fields as columns, such as `origin.system`. Repeat the option "
                    "with --resume. `mainstay import` restores the nesting only for ledgers.");
  command->add_flag("--resume", options->resume,
                    "Continue an interrupted export after the last complete record in the file.");
  command->add_flag("--replace", options->replace, "Overwrite the file if it exists.");
  add_authors_flag(command, options->authors);
  add_plan(run, command);
  on(run, command, [&run, options] { return export_file(run, *options); });
}

}  // namespace mainstay::tool
