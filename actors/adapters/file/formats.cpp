#include "actors/adapters/file/formats.hpp"

#include <algorithm>

#include "actors/adapters/file/xlsx.hpp"
#include "runtime/base/json_items.hpp"
#include "runtime/integration/text/decoder.hpp"
#include "runtime/integration/text/encoding.hpp"

namespace mainstay::adapters {

namespace {

using json::Type;
using json::Value;

// U+FEFF. Converting it to another encoding gives that encoding's byte-order mark.
constexpr std::string_view utf8_mark = "\xEF\xBB\xBF";

Value rows_of(json::Array rows) {
  Value document = Value::object();
  document.set("rows", Value::array(std::move(rows)));
  return document;
}

// Removes the next non-blank line from `text` and returns it. Splitting at line breaks is safe,
// because a JSON string cannot contain a raw one.
std::optional<std::string_view> take_line(std::string_view& text) {
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.find_first_not_of(" \t") != std::string_view::npos) return line;
  }
  return std::nullopt;
}

// Parses JSON, but first rejects a text whose parsed form would need too much memory for one
// message.
Result<Value> parse_within_limits(std::string_view text) {
  TRY(json::check(text, json::document_values_max));
  return json::parse(text);
}

FileParts lines_as_parts(const SharedText& text) {
  return [text, left = std::string_view{*text},
          number = std::size_t{0}]() mutable -> std::optional<FilePart> {
    const auto line = take_line(left);
    if (!line) return std::nullopt;
    return FilePart{++number, std::string{*line}};
  };
}

FileParts items_as_parts(const SharedText& text, std::string_view array) {
  return [text, items = json::Items{array},
          number = std::size_t{0}]() mutable -> std::optional<FilePart> {
    const auto item = items.next();
    if (!item) return std::nullopt;
    // An invalid item is passed on unchanged. Decoding its message reports the error.
    const auto value = parse_within_limits(*item);
    return FilePart{++number, value ? json::to_text(*value) : std::string{*item}};
  };
}

// Splits the JSON array at the pointer `rows` into one part per item. Senders confuse JSON arrays
// and NDJSON, so a file with one JSON value per line is accepted too, if `rows` is empty.
Result<FileParts> json_parts(const SharedText& text, const std::string& rows) {
  std::string_view all = *text;
  const auto first = take_line(all);
  if (const auto good = json::check(*text); !good) {
    if (rows.empty() && first && json::check(*first)) return lines_as_parts(text);
    return Failure{good.error()};
  }
  TRY_ASSIGN(const auto array, json::part(*text, rows));
  if (!array || array->front() != '[')
    return fail(Errc::invalid_argument,
                "the file has no array at '" + rows + "' (the path in the setting 'rows')");
  return items_as_parts(text, *array);
}

// Splits NDJSON into one part per line. A file that is a single JSON array over several lines is
// split into its items instead. Otherwise, one valid line is enough to accept the file, and each
// invalid line fails later as a message of its own.
Result<FileParts> ndjson_parts(const SharedText& text) {
  std::string_view all = *text;
  auto line = take_line(all);
  const Result<void> first = line ? json::check(*line) : Result<void>{};
  if (first) return lines_as_parts(text);
  const bool is_array = text->find_first_not_of(" \t\r\n") == text->find('[');
  if (is_array && json::check(*text)) return items_as_parts(text, *text);
  while ((line = take_line(all)))
    if (json::check(*line)) return lines_as_parts(text);
  return fail(Errc::invalid_argument,
              "expected one complete JSON value on each line of the file, but no line is valid: " +
                  first.error().message);
}

Result<FileParts> xml_parts(const SharedText& text, const std::string& rows) {
  TRY_ASSIGN(XmlItems items, XmlItems::of(*text, rows));
  return FileParts{[text, items, number = std::size_t{0}]() mutable -> std::optional<FilePart> {
    auto element = items.next();
    if (!element) return std::nullopt;
    return FilePart{++number, *std::move(element)};
  }};
}

void take_csv(Settings& settings, CsvForm& csv) {
  const auto take_character = [&settings](std::string_view name, char otherwise) {
    const std::string text = settings.text(name, "");
    if (text.empty() && !settings.has(name)) return otherwise;
    if (text == "tab") return '\t';
    if (text == "none" && name == "quote") return '\0';
    if (text.size() == 1 && text[0] != '\r' && text[0] != '\n') return text[0];
    settings.wrong(name, "expected one character");
    return ',';
  };
  csv.delimiter = take_character("delimiter", '\0');
  csv.quote = take_character("quote", '"');
  if (csv.quote != '\0' && csv.delimiter == csv.quote)
    settings.wrong("quote", "must be different from the delimiter");
  csv.header = settings.boolean("header", true);
  csv.header_line = settings.integer("header_line", 0, 0, 1'000'000);
  csv.columns = settings.texts("columns");
  csv.group_by = settings.texts("group_by");
  if (settings.has("group_columns")) csv.group_columns = settings.texts("group_columns");
  csv.keep_spaces = settings.boolean("keep_spaces", false);
}

bool is_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
}

Result<std::string> write_ndjson(const Value& document, const std::string& pointer) {
  if (pointer.empty()) return json::to_text(document) + "\n";
  const Value* rows = json::find(document, pointer);
  if (rows == nullptr || !rows->is(Type::array))
    return fail(Errc::invalid_argument,
                "the document must contain an array of rows at the JSON pointer " + pointer);
  std::string out;
  for (const Value& row : rows->items()) out += json::to_text(row) + "\n";
  return out;
}

// Serializes the document in the configured format, as UTF-8.
Result<std::string> written(const Value& document, const FileForm& form) {
  switch (form.format) {
    case FileFormat::csv:
      return write_csv(document, form.rows, form.csv, form.mark);
    case FileFormat::xml:
      return json_to_xml(document, form.root, form.encoding);
    case FileFormat::ndjson:
      return write_ndjson(document, form.rows);
    case FileFormat::xlsx:
      return fail(Errc::invalid_argument, "the adapter cannot write Excel workbooks");
    case FileFormat::json:
      break;
  }
  return json::to_text(document) + "\n";
}

}  // namespace

FileForm take_form(Settings& settings) {
  FileForm form;
  const std::string format =
      settings.choice("format", "", {"csv", "json", "ndjson", "xml", "xlsx"});
  form.format = format == "csv"      ? FileFormat::csv
                : format == "ndjson" ? FileFormat::ndjson
                : format == "xml"    ? FileFormat::xml
                : format == "xlsx"   ? FileFormat::xlsx
                                     : FileFormat::json;
  if (const std::string encoding = settings.text("encoding", ""); !encoding.empty()) {
    const auto named = text::encoding_named(encoding);
    if (!named) settings.wrong("encoding", named.error().message);
    form.encoding = named.value_or("");
  }
  form.rows = settings.text("rows", "");
  if (form.is_table()) take_csv(settings, form.csv);
  if (form.format == FileFormat::xlsx) form.sheet = take_sheet_form(settings, form.csv);
  if (form.format == FileFormat::xml) {
    form.xml.arrays = settings.texts("arrays");
    form.root = settings.text("root", form.root);
    if (form.rows.starts_with('/'))
      settings.wrong("rows", "expected a path of element names, such as orders/order");
  } else if (!form.rows.empty()) {
    const auto pointer = json::check_pointer(form.rows);
    if (!pointer) settings.wrong("rows", pointer.error().message);
  }
  return form;
}

Result<FileText> text_of_file(std::string_view content, const FileForm& form) {
  text::EncodingHints hints{{}, form.encoding};
  if (form.format == FileFormat::xml) hints.declared = text::declared_by_xml(content);
  TRY_ASSIGN(text::Decoded decoded, text::to_utf8(content, hints));
  const std::string set = form.encoding.empty() ? "utf-8" : form.encoding;
  // The prefix test lets "utf-16" match either byte order. Pure ASCII always counts as a match.
  const bool as_set = decoded.encoding.starts_with(set) || is_ascii(decoded.text);
  return FileText{std::make_shared<const std::string>(std::move(decoded.text)), as_set};
}

Result<FileParts> cut(const SharedText& text, const FileForm& form) {
  if (form.whole)
    return FileParts{[text, given = false]() mutable -> std::optional<FilePart> {
      if (std::exchange(given, true)) return std::nullopt;
      return FilePart{1, *text};
    }};
  switch (form.format) {
    case FileFormat::csv:
    case FileFormat::xlsx: {
      TRY_ASSIGN(workbook::TableReader reader, open_table(text, form.csv));
      return table_parts(std::move(reader), form.csv);
    }
    case FileFormat::ndjson:
      return ndjson_parts(text);
    case FileFormat::xml:
      return xml_parts(text, form.rows);
    case FileFormat::json:
      break;
  }
  return json_parts(text, form.rows);
}

Result<Value> read_part(std::string_view body, const FileForm& form) {
  if (form.is_table()) {
    // Only a whole CSV file is stored as it was sent. Other bodies were built by splitting or from
    // a workbook.
    const bool is_as_sent = form.whole && form.format == FileFormat::csv;
    TRY_ASSIGN(json::Array rows, csv_rows(body, form.csv, is_as_sent));
    if (form.whole || !form.csv.group_by.empty()) return rows_of(std::move(rows));
    if (rows.size() != 1)
      return fail(Errc::invalid_argument, "expected exactly one row in the message, but found " +
                                              std::to_string(rows.size()));
    return std::move(rows[0]);
  }
  if (form.format == FileFormat::xml) return xml_to_json(body, form.xml);
  if (form.format == FileFormat::json || !form.whole) return parse_within_limits(body);
  json::Array rows;
  for (auto line = take_line(body); line; line = take_line(body)) {
    TRY_ASSIGN(Value row, parse_within_limits(*line));
    rows.push_back(std::move(row));
  }
  return rows_of(std::move(rows));
}

Result<std::string> write_file(const Value& document, const FileForm& form) {
  TRY_ASSIGN(std::string text, written(document, form));
  if (form.mark || form.encoding.starts_with("utf-16")) text.insert(0, utf8_mark);
  if (form.encoding.empty() || form.encoding == "utf-8") return text;
  return text::from_utf8(text, form.encoding);
}

}  // namespace mainstay::adapters
