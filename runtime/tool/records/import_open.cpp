// The part of the class ImportSource (import_source.hpp) that opens the file of `mainstay import`
// and chooses its reader, `reader_`. The file is an Excel workbook, a text table such as CSV, or a
// sequence of JSON documents. Unless the user names the format, the file's extension and its
// `beginning` decide. The beginning is the first piece that is read. A pipe cannot be read twice,
// so that piece is kept and passed on to the reader.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/integration/text/header.hpp"
#include "runtime/integration/text/row.hpp"
#include "runtime/integration/text/shape.hpp"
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

bool contains_table(const ImportOptions& options, std::string_view beginning) {
  if (!options.format.empty()) return options.format == "csv";
  const std::string ending = lower(std::filesystem::path{options.file}.extension().string());
  if (ending == ".csv" || ending == ".tsv") return true;
  if (ending == ".ndjson" || ending == ".jsonl" || ending == ".json") return false;
  // Byte-order marks and white space may come first, in any encoding.
  constexpr std::string_view before{"\xEF\xBB\xBF\xFF\xFE\0 \t\r\n", 10};
  const std::size_t first = beginning.find_first_not_of(before);
  return first != beginning.npos && beginning[first] != '{' && beginning[first] != '[';
}

bool is_workbook(const ImportOptions& options, std::string_view beginning) {
  if (!options.format.empty()) return options.format == "xlsx";
  // Some programs export CSV as .xlsx, so the content decides. D0 CF starts an old Office file.
  const std::string ending = lower(std::filesystem::path{options.file}.extension().string());
  return workbook::has_zip_signature(beginning) ||
         (ending == ".xlsx" && (beginning.empty() || beginning.starts_with("\xD0\xCF")));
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

// Returns the columns that --key names. A column whose own name has commas is preferred to a list,
// unless that name is a whole header that another separator failed to split.
std::vector<std::string> key_columns_of(const ImportOptions& options,
                                        const workbook::TableFile& file) {
  std::vector<std::string> single{options.key}, several = key_names_in(options.key);
  if (single == several) return several;
  const auto read = file.preview(form_with_keys(options, single));
  const bool is_single =
      read && read->table().column(options.key) &&
      (read->table().columns().size() > 1 || !file.preview(form_with_keys(options, several)));
  return is_single ? single : several;
}

std::string column_list(const std::vector<std::string>& titles,
                        const std::vector<std::string>& missing) {
  std::string list = fmt::format("the file has the columns '{}'", fmt::join(titles, "', '"));
  if (missing.empty()) return list;
  return fmt::format(
      "{}. These required fields are missing: '{}'. Give each a column or a constant in the file "
      "of --column-table",
      list, fmt::join(missing, "', '"));
}

// Returns ImportSource::column_help() for a file whose headers name the fields.
std::string header_help(const ImportOptions& options, const std::vector<std::string>& titles) {
  const auto required = integration::reading_mapping(
      {}, {.name = "import", .collection = options.collection, .declaration = options.declaration});
  if (!required || options.merge) return {};
  std::vector<std::string> missing = required->missing;
  std::erase(missing, "key");
  for (const std::string& field : field_names_of(titles, options))
    std::erase_if(missing, [&](const std::string& name) {
      // A dimension may be a part of `from` and `to`.
      const std::string side =
          !name.contains('.') && is_dimension_column(options, name) ? "from." + name : name;
      return name == field || (side + ".").starts_with(field + ".") ||
             field.starts_with(name + ".");
    });
  return missing.empty() ? "" : column_list(titles, missing);
}

}  // namespace

bool is_import_stream(const std::string& file) {
  std::error_code error;
  return file == "-" || !std::filesystem::is_regular_file(file, error);
}

std::string with_reading_option(std::string message) {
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
  TRY_ASSIGN(const std::string beginning, read());
  workbook::TableFile file{.bytes = workbook::Bytes::of(beginning),
                           .is_workbook = is_workbook(options, beginning),
                           .encoding = options.encoding,
                           .book = {options.sheet, options.unpacked_bytes_max}};
  if (is_import_stream(options.file)) {
    file.rest = read;
  } else {
    TRY_ASSIGN(file.bytes, workbook::Bytes::of_file(options.file));
  }
  if (file.is_workbook) TRY(file.store_rest());
  if (!file.is_workbook && !options.sheet.empty())
    return fail(Errc::invalid_argument,
                options.file + " is not an Excel workbook, so --sheet cannot be used");
  if (file.is_workbook || contains_table(options, beginning))
    return open_table(std::move(options), file);
  if (!options.column_table.is(json::Type::null))
    return fail(Errc::invalid_argument,
                options.file + " is not a table, so --column-table cannot be used");
  if (!options.table.expected.empty() || !options.table.columns.empty())
    return fail(Errc::invalid_argument,
                options.file + " is not a table, so --columns and --column-names cannot be used");
  if (!options.json_columns.empty() || !options.decimal.empty())
    return fail(Errc::invalid_argument,
                options.file + " is not a table, so --as-json and --decimal cannot be used");
  TRY_ASSIGN(auto documents, text::Documents::open(file.source(), document_bytes_max));
  ImportSource result{std::move(options), std::move(documents)};
  result.key_fields_ = key_names_in(result.options_.key);
  return result;
}

Result<ImportSource> ImportSource::open_table(ImportOptions options,
                                              const workbook::TableFile& file) {
  TRY_ASSIGN(Plan plan, plan_of(options));
  const std::vector<std::string> keys = plan.mapping ? plan.key : key_columns_of(options, file);
  text::TableForm form = form_with_keys(options, keys);
  for (const integration::TableColumn& column : plan.table.columns) {
    if (column.name.empty()) continue;
    form.expected.push_back(column.name);
    if (!column.is_optional && !std::ranges::contains(form.required, column.name))
      form.required.push_back(column.name);
  }
  options.table.expected = form.expected;
  auto opened = file.rows(form, {keys, plan.has_lines, options.keep_totals, options.trusts_quotes});
  if (!opened) {
    std::string message = with_reading_option(opened.error().message);
    if (!plan.mapping && message.starts_with("there is no column '" + keys.front())) {
      message +=
          ". Use --key to name the column that contains the keys. If the file has no header, also "
          "name all its columns with --column-names";
      const auto header = file.preview(options.table);
      const std::string help = header ? header_help(options, header->table().columns()) : "";
      if (!help.empty()) message += ". Note that " + help;
    }
    return fail(opened.error().code, options.file + ": " + message);
  }
  for (const std::string& name : form.required)
    if (!opened->table().column(name))
      return fail(Errc::invalid_argument, "--column-names has no column '" + name +
                                              "'. Check the options that name columns");
  for (const std::string& name : form.columns)
    if (!name.empty() && std::ranges::count(form.columns, name) > 1)
      return fail(Errc::invalid_argument, "--column-names has the name '" + name + "' twice");
  const std::vector<std::string> titles = opened->table().columns();
  if (!plan.missing.empty()) return fail(Errc::invalid_argument, column_list(titles, plan.missing));
  ImportFindings notes;
  if (!opened->other_sheets.empty())
    notes.add("sheets", "only the sheet '" + opened->sheet + "' is imported, and not " +
                            text::quoted_names(opened->other_sheets) +
                            ". To choose a sheet, use --sheet");
  ImportSource result{std::move(options), std::move(*opened)};
  TRY_ASSIGN(result.cells_, integration::CellReader::make(plan.table.style));
  result.notes_ = std::move(notes);
  result.plan_ = std::move(plan);
  result.describe_columns(form, keys);
  return result;
}

// Decides once how each column is read. The user may spell a name differently from the file, so the
// names in `options_` are replaced with those of the fields.
void ImportSource::describe_columns(const text::TableForm& form,
                                    const std::vector<std::string>& keys) {
  const std::string& first = table().columns().front();
  const std::string& key = keys.empty() ? first : table().columns()[*table().column(keys.front())];
  // `export --spreadsheet` puts an apostrophe before the title of the key column. A file is taken
  // for such an export if the title of its key column or of its first column starts with one.
  has_text_cells_ =
      (key.starts_with('\'') || (first.starts_with('\'') && !first.ends_with('\''))) &&
      !options_.key.starts_with('\'');
  std::vector<std::string> titles = table().columns();
  if (has_text_cells_) std::ranges::transform(titles, titles.begin(), text::of_text_cell);
  const std::vector<std::string> fields = field_names_of(titles, options_);
  for (std::size_t at = 0; at < titles.size(); ++at) {
    columns_.push_back({titles[at], fields[at], fields[at]});
    columns_[at].is_used = !plan_.mapping && !text::is_unused(table().columns()[at], form);
  }
  for (const std::string& name : keys) {
    Column& column = columns_[*table().column(name)];
    column.is_key = true;
    key_fields_.push_back(column.title);
    if (keys.size() == 1) options_.key = column.field;
  }
  if (plan_.mapping) return describe_mapped_columns(column_list(titles, {}));
  column_help_ = header_help(options_, titles);
  for (std::string& name : options_.json_columns) {
    Column& column = columns_[*table().column(name)];
    column.is_json = true;
    name = column.field;
  }
  for (Column& column : columns_) {
    column.type = type_of_column(options_, column.field);
    column.choices = choices_of_column(options_, column.field);
    column.is_quantity = column.type == integration::CellType::decimal;
    column.is_dimension = is_dimension_column(options_, column.field);
    if (!options_.ledger || column.is_dimension || column.field != options_.time_column) continue;
    column.is_posting_time = std::exchange(column.is_used, false) && options_.dates_entries;
    const char* fate =
        column.is_posting_time
            ? "dates only undated entries that are neither openings nor reversals"
            : "is not imported, because an entry gets the time at which it is posted";
    notes_.add("time", "the column '" + column.title + "' " + fate +
                           ". To date an entry, name the column `data.time`");
  }
}

}  // namespace mainstay::tool
