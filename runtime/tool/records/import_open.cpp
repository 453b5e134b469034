// The part of the class ImportSource (import_source.hpp) that opens the file of `mainstay import`
// and chooses its reader, `reader_`. The file is an Excel workbook, a text table such as CSV, or a
// sequence of JSON documents. Unless the user names the format, the file's extension and its
// `beginning` decide. The beginning is the first piece that is read. A pipe cannot be read twice,
// so that piece is kept and passed on to the reader.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <utility>

#include "runtime/base/ascii.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/integration/text/damage.hpp"
#include "runtime/integration/text/header.hpp"
#include "runtime/integration/text/row.hpp"
#include "runtime/integration/text/shape.hpp"
#include "runtime/integration/workbook/workbook.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/links.hpp"
#include "runtime/tool/records/import_schema.hpp"
#include "runtime/tool/records/import_source.hpp"

namespace mainstay::tool {

namespace {

// The maximum size of one JSON document in the file. It leaves room for a record value of the
// maximum size that is pretty-printed.
constexpr std::size_t document_bytes_max = 4 * limits::record_value_bytes_max;
constexpr std::size_t import_piece_bytes = 256 * 1024;

Result<std::shared_ptr<std::istream>> open_file(const std::string& path) {
  std::error_code error;
  if (std::filesystem::is_directory(path, error))
    return fail(Errc::invalid_argument, path + " is a directory, not a file");
  TRY_ASSIGN(std::ifstream stream, sys::open_stream(path));
  return std::shared_ptr<std::istream>{std::make_shared<std::ifstream>(std::move(stream))};
}

text::Source::Read pieces_of(std::shared_ptr<std::istream> stream, std::string name) {
  return [stream = std::move(stream), name = std::move(name)]() -> Result<std::string> {
    std::string piece(import_piece_bytes, '\0');
    stream->read(piece.data(), static_cast<std::streamsize>(piece.size()));
    piece.resize(static_cast<std::size_t>(stream->gcount()));
    if (stream->bad()) return fail(Errc::io_error, "cannot read " + name);
    return piece;
  };
}

// Skips leading byte-order marks and white space, in any encoding.
std::string_view content_of(std::string_view bytes) {
  constexpr std::string_view before{"\xEF\xBB\xBF\xFF\xFE\0 \t\r\n", 10};
  return bytes.substr(std::min(bytes.find_first_not_of(before), bytes.size()));
}

// Returns true for HTML or XML, which some ERP systems and spreadsheets export under an .xls name.
bool is_page(std::string_view bytes) {
  const std::string beginning = lower(content_of(bytes).substr(0, 10));
  for (const char* tag : {"<html", "<!doctype", "<table", "<meta", "<?xml"})
    if (beginning.starts_with(tag)) return true;
  return false;
}

bool contains_table(const ImportOptions& options, std::string_view beginning) {
  if (!options.format.empty()) return options.format == "csv";
  const std::string ending = lower(std::filesystem::path{options.file}.extension().string());
  if (ending == ".csv" || ending == ".tsv") return true;
  if (ending == ".ndjson" || ending == ".jsonl" || ending == ".json") return false;
  const std::string_view content = content_of(beginning);
  return !content.empty() && content.front() != '{' && content.front() != '[';
}

bool is_workbook(const ImportOptions& options, std::string_view beginning) {
  if (!options.format.empty()) return options.format == "xlsx";
  // Some programs export CSV as .xlsx, so the content decides. D0 CF starts an old Office file.
  const std::string ending = lower(std::filesystem::path{options.file}.extension().string());
  return workbook::has_zip_signature(beginning) ||
         (ending == ".xlsx" && (beginning.empty() || beginning.starts_with("\xD0\xCF")));
}

// Returns random access to the bytes of a workbook. A workbook is a ZIP archive, which is read from
// its end, so the content of a pipe must be stored first. `piece` is the part that was already
// read.
Result<workbook::Bytes> workbook_bytes(const ImportOptions& options, std::string piece,
                                       const text::Source::Read& read) {
  if (!is_import_stream(options.file)) return workbook::Bytes::of_file(options.file);
  const auto spool = std::make_shared<workbook::Spool>();
  while (!piece.empty()) {
    TRY(spool->append(piece));
    if (spool->size() > options.unpacked_bytes_max)
      return workbook::exceeds_unpacked_limit("the workbook", options.unpacked_bytes_max);
    TRY_ASSIGN(piece, read());
  }
  return workbook::Bytes{spool->size(), [spool](std::uint64_t offset, std::size_t bytes) {
                           return spool->read(offset, bytes);
                         }};
}

// Splits the value of --key into names. It is read like a CSV row, so a name may be in quotes.
std::vector<std::string> key_names_in(const std::string& key) {
  const auto row = key.empty() ? std::nullopt : text::scan_row(key, true, {});
  return row && row->fields.size() > 1 ? row->fields : std::vector{key};
}

// Returns the settings for reading a table. The key columns come first among the required ones,
// followed by those of --as-json and --columns.
text::TableForm form_with_keys(const ImportOptions& options, std::vector<std::string> keys) {
  text::TableForm form = options.table;
  form.required = std::move(keys);
  form.required.insert(form.required.end(), options.json_columns.begin(),
                       options.json_columns.end());
  form.required.insert(form.required.end(), form.expected.begin(), form.expected.end());
  form.ignores_unused = true;
  form.renames_repeats = true;
  return form;
}

// Works like form_with_keys() for the columns that --key names. A column whose own name has commas
// is preferred to a list, unless that name is a whole header that another separator failed to
// split.
text::TableForm imported_table_form(const ImportOptions& options, const auto& preview) {
  text::TableForm single = form_with_keys(options, {options.key});
  text::TableForm several = form_with_keys(options, key_names_in(options.key));
  if (single.required == several.required) return single;
  const auto table = preview(single);
  const bool is_single =
      table && table->column(options.key) && (table->columns().size() > 1 || !preview(several));
  return is_single ? single : several;
}

// Fails if the beginning of the file may be text in another encoding that happens to be valid
// UTF-8. A pipe or --keep-going would otherwise write the garbled lines.
Result<void> check_encoding(const ImportOptions& options, std::string_view beginning) {
  if (!options.encoding.empty()) return {};
  const text::ChanceUtf8 found = text::chance_utf8_in(beginning);
  if (found.line == 0) return {};
  std::string message = "nothing was imported, because ";
  if (found.invalid_line != 0)
    message += "line " + std::to_string(found.invalid_line) + " is not UTF-8, and ";
  return fail(Errc::invalid_argument,
              message + "line " + std::to_string(found.line) +
                  " may be valid UTF-8 only by chance. Name the file's encoding with "
                  "--encoding, such as gbk or utf-8");
}

}  // namespace

bool is_import_stream(const std::string& file) {
  std::error_code error;
  return file == "-" || !std::filesystem::is_regular_file(file, error);
}

std::string with_reading_option(std::string message) {
  if (message.find(": the byte ") != message.npos) message += ". Use --encoding";
  if (message.find(" quoted field") != message.npos)
    message += ". If the file does not quote its fields, use --no-quotes";
  return message;
}

// Opens the file, or `in` if its name is "-", and creates the reader for its format.
Result<ImportSource> ImportSource::open(ImportOptions options, std::istream& in) {
  if (options.ledger && options.key == "key") options.key = "id";
  std::shared_ptr<std::istream> stream{&in, [](std::istream*) {}};
  if (options.file != "-") {
    TRY_ASSIGN(stream, open_file(options.file));
  }
  const text::Source::Read read = pieces_of(stream, options.file);
  TRY_ASSIGN(std::string beginning, read());
  if (is_workbook(options, beginning))
    return open_workbook(std::move(options), std::move(beginning), read);
  if (!options.sheet.empty())
    return fail(Errc::invalid_argument,
                options.file + " is not an Excel workbook, so --sheet cannot be used");
  if (is_page(beginning))
    return fail(Errc::invalid_argument, options.file +
                                            " contains HTML or XML. Open it in a "
                                            "spreadsheet program and save it as CSV or .xlsx");
  // The piece may end in the middle of a character, so only its complete lines are checked.
  const std::size_t whole =
      beginning.size() < import_piece_bytes ? import_piece_bytes : beginning.rfind('\n') + 1;
  const std::string first_lines = beginning.substr(0, whole);
  TRY(check_encoding(options, first_lines));
  const bool has_table = contains_table(options, beginning);
  text::Source source{[read, beginning]() mutable -> Result<std::string> {
                        return beginning.empty() ? read() : std::exchange(beginning, {});
                      },
                      {.declared = {}, .set = options.encoding}};
  if (has_table) {
    const Preview preview = [file = options.file, encoding = options.encoding,
                             first_lines](const text::TableForm& form) -> Result<text::Table> {
      const text::EncodingHints hints{.declared = {}, .set = encoding};
      if (is_import_stream(file))
        return text::Table::open(text::Source::of(first_lines, hints), form);
      TRY_ASSIGN(const auto again, open_file(file));
      return text::Table::open(text::Source{pieces_of(again, file), hints}, form);
    };
    const text::TableForm form = imported_table_form(options, preview);
    return of_table(options, form, text::Table::open(std::move(source), form), preview);
  }
  if (!options.table.expected.empty() || !options.table.columns.empty())
    return fail(Errc::invalid_argument,
                options.file + " is not a table, so --columns and --column-names cannot be used");
  if (!options.json_columns.empty() || !options.decimal.empty())
    return fail(Errc::invalid_argument,
                options.file + " is not a table, so --as-json and --decimal cannot be used");
  TRY_ASSIGN(auto documents, text::Documents::open(std::move(source), document_bytes_max));
  ImportSource result{std::move(options), std::move(documents)};
  result.key_fields_ = key_names_in(result.options_.key);
  return result;
}

// Opens one sheet of an Excel workbook as a table.
Result<ImportSource> ImportSource::open_workbook(ImportOptions options, std::string beginning,
                                                 const text::Source::Read& read) {
  TRY_ASSIGN(workbook::Bytes bytes, workbook_bytes(options, std::move(beginning), read));
  const workbook::WorkbookForm sheet{options.sheet, options.unpacked_bytes_max};
  const Preview preview = [bytes, sheet](const text::TableForm& form) -> Result<text::Table> {
    TRY_ASSIGN(const workbook::Workbook again, workbook::Workbook::open(bytes, sheet, form));
    return again.table();
  };
  const text::TableForm form = imported_table_form(options, preview);
  const auto book = workbook::Workbook::open(std::move(bytes), sheet, form);
  TRY_ASSIGN(ImportSource source, of_table(std::move(options), form,
                                           book ? book->table() : Failure{book.error()}, preview));
  if (!book->other_sheets().empty())
    source.notes_.add("sheets", "only the sheet '" + book->sheet_name() +
                                    "' is imported, and not " +
                                    text::quoted_names(book->other_sheets()) +
                                    ". To choose a sheet, use --sheet");
  return source;
}

// Creates the source for the table `opened`, which was opened with `form`.
Result<ImportSource> ImportSource::of_table(ImportOptions options, const text::TableForm& form,
                                            Result<text::Table> opened, Preview preview) {
  std::vector<std::string> keys = form.required;
  keys.resize(keys.size() - options.json_columns.size() - form.expected.size());
  if (!opened) {
    std::string message = with_reading_option(opened.error().message);
    if (message.starts_with("there is no column '" + keys.front()))
      message +=
          ". Use --key to name the column that contains the keys. If the file has no header, also "
          "name all its columns with --column-names";
    return fail(opened.error().code, options.file + ": " + message);
  }
  for (const std::string& name : form.required)
    if (!opened->column(name))
      return fail(Errc::invalid_argument, "--column-names has no column '" + name +
                                              "'. Check --key, --as-json and --columns");
  for (const std::string& name : form.columns)
    if (!name.empty() && std::ranges::count(form.columns, name) > 1)
      return fail(Errc::invalid_argument, "--column-names has the name '" + name + "' twice");
  const char separator = opened->is_sheet() ? '\0' : opened->separator();
  ImportSource result{std::move(options), std::move(*opened)};
  result.describe_columns(form, keys);
  result.marks_ = {result.options_.decimal, separator, result.survey_of(form, std::move(preview))};
  if (!result.options_.keep_totals) result.report_.emplace(result.columns_.size());
  return result;
}

// Decides once how each column is read. The user may spell a name differently from the file, so the
// names in `options_` are replaced with those of the fields.
void ImportSource::describe_columns(const text::TableForm& form,
                                    const std::vector<std::string>& keys) {
  const auto& table = std::get<text::Table>(reader_);
  const std::string& key = table.columns()[*table.column(keys.front())];
  const std::string& first = table.columns().front();
  // `export --spreadsheet` puts an apostrophe before the title of the key column. A file is taken
  // for such an export if the title of its key column or of its first column starts with one.
  has_text_cells_ =
      (key.starts_with('\'') || (first.starts_with('\'') && !first.ends_with('\''))) &&
      !options_.key.starts_with('\'');
  std::vector<std::string> titles = table.columns();
  if (has_text_cells_) std::ranges::transform(titles, titles.begin(), text::of_text_cell);
  const std::vector<std::string> fields = field_names_of(titles, options_);
  for (std::size_t at = 0; at < titles.size(); ++at) columns_.push_back({titles[at], fields[at]});
  for (const std::string& name : keys) {
    Column& column = columns_[*table.column(name)];
    column.is_key = true;
    key_fields_.push_back(column.title);
    if (keys.size() == 1) options_.key = column.field;
  }
  for (std::string& name : options_.json_columns) {
    Column& column = columns_[*table.column(name)];
    column.is_json = true;
    name = column.field;
  }
  for (std::size_t at = 0; at < titles.size(); ++at) {
    Column& column = columns_[at];
    column.kind = kind_of_column(options_, column.field);
    column.is_dimension = is_dimension_column(options_, column.field);
    column.is_indexed = is_indexed_column(options_, column.field);
    column.is_used = !text::is_unused(table.columns()[at], form);
    if (!options_.ledger || column.is_dimension || column.field != options_.time_column) continue;
    column.is_posting_time = std::exchange(column.is_used, false) && options_.dates_entries();
    const char* fate =
        column.is_posting_time
            ? "dates only undated entries that are neither openings nor reversals"
            : "is not imported, because an entry gets the time at which it is posted";
    notes_.add("time", "the column '" + column.title + "' " + fate +
                           ". To date an entry, name the column `data.time`");
  }
}

// Returns the survey that shows DecimalMarks the numbers of the whole table. It ignores errors,
// because the import reports them when it reaches their lines.
DecimalMarks::Survey ImportSource::survey_of(text::TableForm form, Preview preview) const {
  return [form = std::move(form), preview = std::move(preview),
          columns = columns_](DecimalMarks& marks) {
    auto table = preview(form);
    while (table) {
      const auto row = table->next().value_or(std::nullopt);
      if (!row) return;
      if (!row->fault.empty() || row->fields.size() != columns.size()) continue;
      for (std::size_t at = 0; at < columns.size(); ++at) {
        const Column& column = columns[at];
        const bool has_numbers = column.is_json || column.kind == ColumnKind::quantity ||
                                 column.kind == ColumnKind::typed;
        // A sheet's numeric cells do not show which mark its author types.
        if (!has_numbers || !column.is_used || (table->is_sheet() && row->is_number[at])) continue;
        marks.learn(column.title, row->fields[at]);
      }
    }
  };
}

}  // namespace mainstay::tool
