// The part of the class ImportSource (import_source.hpp) that opens the file of `mainstay import`
// and chooses its reader, `reader_`. The file is an Excel workbook, a text table such as CSV, or a
// sequence of JSON documents. Unless the user names the format, the file's extension and its
// `beginning` decide. The beginning is the first piece that is read. A pipe cannot be read twice,
// so that piece is kept and passed on to the reader.
//
// ImportSource::note() adds a warning for the user under a topic.
#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <memory>

#include "runtime/base/ascii.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/text/damage.hpp"
#include "runtime/text/header.hpp"
#include "runtime/text/shape.hpp"
#include "runtime/tool/records/import_source.hpp"
#include "runtime/workbook/workbook.hpp"

namespace mainstay::tool {

namespace {

// The maximum size of one JSON document in the file. It leaves room for a record value of the
// maximum size that is pretty-printed.
constexpr std::size_t document_bytes_max = 4 * limits::record_value_bytes_max;

Result<std::shared_ptr<std::istream>> open_file(const std::string& path) {
  std::error_code error;
  if (std::filesystem::is_directory(path, error))
    return fail(Errc::invalid_argument, path + " is a directory, not a file");
  errno = 0;
  auto stream = std::make_shared<std::ifstream>(path, std::ios::binary);
  if (!*stream) return Failure{sys::system_error("open", path, errno)};
  return std::shared_ptr<std::istream>{std::move(stream)};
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
  std::error_code error;
  if (options.file != "-" && std::filesystem::is_regular_file(options.file, error))
    return workbook::Bytes::of_file(options.file);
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

// Returns the settings for reading a table. The key column and the columns of --as-json and
// --columns must exist.
text::TableForm imported_table_form(const ImportOptions& options) {
  text::TableForm form = options.table;
  form.required = {options.key};
  form.required.insert(form.required.end(), options.json_columns.begin(),
                       options.json_columns.end());
  form.required.insert(form.required.end(), form.expected.begin(), form.expected.end());
  form.ignores_unused = true;
  return form;
}

// Checks the beginning of the file for text in another encoding that happens to be valid UTF-8.
// Returns a warning, or "". If another line there is invalid UTF-8, it fails at once. Otherwise,
// garbled lines would be written before the import reaches that line.
Result<std::string> check_encoding(const ImportOptions& options, std::string_view beginning) {
  if (!options.encoding.empty()) return std::string{};
  const text::ChanceUtf8 found = text::chance_utf8_in(beginning);
  if (found.line == 0) return std::string{};
  const std::string doubt = "line " + std::to_string(found.line) +
                            " may be valid UTF-8 only by chance. Name the file's encoding with "
                            "--encoding, such as gbk or utf-8";
  if (found.invalid_line == 0) return doubt;
  return fail(Errc::invalid_argument, "nothing was imported, because line " +
                                          std::to_string(found.invalid_line) +
                                          " is not UTF-8, and " + doubt);
}

}  // namespace

// Opens the file, or `in` if its name is "-", and creates the reader for its format.
Result<ImportSource> ImportSource::open(ImportOptions options, std::istream& in) {
  if (options.ledger && options.key == "key") options.key = "id";
  std::shared_ptr<std::istream> stream{&in, [](std::istream*) {}};
  if (options.file != "-") {
    TRY_ASSIGN(stream, open_file(options.file));
  }
  constexpr std::size_t piece_bytes = 256 * 1024;
  const auto read = [stream, name = options.file]() -> Result<std::string> {
    std::string piece(piece_bytes, '\0');
    stream->read(piece.data(), static_cast<std::streamsize>(piece.size()));
    piece.resize(static_cast<std::size_t>(stream->gcount()));
    if (stream->bad()) return fail(Errc::io_error, "cannot read " + name);
    return piece;
  };
  TRY_ASSIGN(std::string beginning, read());
  if (is_workbook(options, beginning))
    return open_workbook(std::move(options), std::move(beginning), read);
  if (!options.sheet.empty())
    return fail(Errc::invalid_argument,
                options.file + " is not an Excel workbook, so --sheet cannot be used");
  if (is_page(beginning))
    return fail(
        Errc::invalid_argument,
        options.file +
            " contains HTML or XML. Open it in a spreadsheet program and save it as CSV or .xlsx");
  // The piece may end in the middle of a character, so only its complete lines are checked.
  const std::size_t whole =
      beginning.size() < piece_bytes ? piece_bytes : beginning.rfind('\n') + 1;
  TRY_ASSIGN(const std::string doubt, check_encoding(options, beginning.substr(0, whole)));
  const auto noted = [&doubt](Result<ImportSource> opened) {
    if (opened && !doubt.empty()) opened->note("encoding", doubt);
    return opened;
  };
  const bool has_table = contains_table(options, beginning);
  text::Source source{[read, beginning]() mutable -> Result<std::string> {
                        return beginning.empty() ? read() : std::exchange(beginning, {});
                      },
                      {.declared = {}, .set = options.encoding}};
  if (has_table)
    return noted(
        of_table(options, text::Table::open(std::move(source), imported_table_form(options))));
  if (!options.table.expected.empty())
    return fail(Errc::invalid_argument,
                options.file + " is not a table, so --columns cannot be used");
  TRY_ASSIGN(auto documents, text::Documents::open(std::move(source), document_bytes_max));
  ImportSource result{std::move(options), std::move(documents)};
  if (!result.options_.json_columns.empty() || !result.options_.decimal.empty())
    result.note("options", "the file is not a table, so --as-json and --decimal have no effect");
  return noted(std::move(result));
}

// Opens one sheet of an Excel workbook as a table. `workbook_bytes_` counts the bytes that are read
// afterwards, for the progress display.
Result<ImportSource> ImportSource::open_workbook(ImportOptions options, std::string beginning,
                                                 const text::Source::Read& read) {
  TRY_ASSIGN(workbook::Bytes bytes, workbook_bytes(options, std::move(beginning), read));
  const auto count = std::make_shared<std::uint64_t>(0);
  bytes.read_at = [count, read_at = bytes.read_at](std::uint64_t offset, std::size_t size) {
    *count += size;
    return read_at(offset, size);
  };
  const auto book = workbook::Workbook::open(
      std::move(bytes), {options.sheet, options.unpacked_bytes_max}, imported_table_form(options));
  *count = 0;
  TRY_ASSIGN(ImportSource source,
             of_table(std::move(options), book ? book->table() : Failure{book.error()}));
  source.workbook_bytes_ = count;
  if (!book->other_sheets().empty())
    source.note("sheets", "only the sheet '" + book->sheet_name() + "' is imported, and not " +
                              text::quoted_names(book->other_sheets()) +
                              ". To choose a sheet, use --sheet");
  return source;
}

// Creates the source for the table `opened`. It finds the columns that are not imported, and
// enables the detection of totals rows (`report_`) unless --keep-totals is set.
Result<ImportSource> ImportSource::of_table(ImportOptions options, Result<text::Table> opened) {
  if (!opened) {
    const bool no_key = opened.error().message.starts_with("there is no column '" + options.key);
    return fail(opened.error().code,
                options.file + ": " + opened.error().message +
                    (no_key ? ". Use --key to name the column that contains the keys" : ""));
  }
  ImportSource result{std::move(options), std::move(*opened)};
  // The user may give a column name in another letter case than the file has. as_written() returns
  // the file's spelling.
  const auto& table = std::get<text::Table>(result.reader_);
  const auto as_written = [&](const std::string& name) {
    return table.columns()[*table.column(name)];
  };
  const text::TableForm form = imported_table_form(result.options_);
  for (const std::string& name : table.columns())
    if (text::is_unused(name, form)) result.unused_columns_.push_back(name);
  if (!result.options_.keep_totals) result.report_.emplace(table.columns().size());
  const std::string key = as_written(result.options_.key);
  const std::string& first = table.columns().front();
  // `export --spreadsheet` puts an apostrophe before the title of the key column. A file is taken
  // for such an export if the title of its key column or of its first column starts with one.
  result.has_text_cells_ =
      (key.starts_with('\'') || (first.starts_with('\'') && !first.ends_with('\''))) &&
      !result.options_.key.starts_with('\'');
  result.options_.key = result.text_of(key);
  for (std::string& name : result.options_.json_columns) name = result.text_of(as_written(name));
  return result;
}

}  // namespace mainstay::tool
