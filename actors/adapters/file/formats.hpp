// The file formats of the `file` adapter. The functions split a file into parts (one per message),
// parse a part into a JSON document, and write a document as a file. They have no side effects.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/common/settings.hpp"
#include "actors/adapters/file/csv.hpp"
#include "actors/adapters/file/parts.hpp"
#include "actors/adapters/file/xml.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::adapters {

enum class FileFormat : std::uint8_t { csv, json, ndjson, xml, xlsx };

// The settings that describe the format of a file.
struct FileForm {
  FileFormat format = FileFormat::json;
  std::string encoding;  // The configured text encoding, or "" if none is set.
  // Starts each written file with a byte-order mark, by which spreadsheets recognize UTF-8. A CSV
  // file is then meant for a spreadsheet.
  bool mark = false;
  CsvForm csv;
  XmlForm xml;
  bool whole = true;  // The entire file is one message. Otherwise, each row is a message.
  // The location of the rows. It is a JSON pointer to an array, or an XML element path.
  std::string rows;
  // The root element of a written XML file, if the document has no single root.
  std::string root = "document";
  workbook::WorkbookForm sheet;

  bool is_table() const { return format == FileFormat::csv || format == FileFormat::xlsx; }
};

// Reads the settings `format` and `encoding`, and the settings specific to that format.
FileForm take_form(Settings& settings);

struct FileText {
  SharedText text;
  // This is false if the encoding that the file states differs from the configured one.
  bool as_set = true;
};
// Converts the file's content to UTF-8. Errors: invalid_argument, with the line and the byte.
Result<FileText> text_of_file(std::string_view content, const FileForm& form);

// Splits a text file into parts. For workbooks, see xlsx.hpp. Errors: invalid_argument if the text
// cannot be split.
Result<FileParts> cut(const SharedText& text, const FileForm& form);

// Parses a part into a document. A single CSV row becomes an object, and a single NDJSON line
// becomes its value. A group of rows or an entire CSV or NDJSON file becomes {"rows": [...]}.
// Errors: invalid_argument.
Result<json::Value> read_part(std::string_view body, const FileForm& form);

// Returns the file content for a document. Errors: invalid_argument.
Result<std::string> write_file(const json::Value& document, const FileForm& form);

}  // namespace mainstay::adapters
