// Splits an Excel workbook into messages. Their bodies are CSV, so operators can read and edit a
// dead letter, and read_part() can decode them like the messages of a CSV file.
#pragma once

#include <string>
#include <vector>

#include "actors/adapters/file/formats.hpp"

namespace mainstay::adapters {

workbook::WorkbookForm take_sheet_form(Settings& settings, const CsvForm& csv);

struct SheetParts {
  FileParts parts;
  std::vector<std::string> missing_columns;
  // Describes how the sheet was interpreted, by its name, decimal mark and date format. It changes
  // if other settings would turn the same file into different messages.
  std::string reading;
};
// Splits the selected sheet of the workbook `content` into parts, one per message. Errors:
// invalid_argument or too_large for a bad workbook, and io_error if a temporary file fails.
Result<SheetParts> sheet_parts(std::string content, const FileForm& form);

}  // namespace mainstay::adapters
