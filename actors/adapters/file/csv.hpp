// Rows of tables as documents, and back. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/file/parts.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/text/table.hpp"

namespace mainstay::adapters {

enum class TotalsRows : std::uint8_t { reject, skip, read };

struct CsvForm {
  char delimiter = '\0';  // '\0': found out; written: a comma
  char quote = '"';       // '\0': none
  bool header = true;
  std::uint64_t header_line = 0;  // where it stands, from 1; 0: found out
  // Their names where there is no header, or as mappings spell them; what is written.
  std::vector<std::string> columns;
  // Rows with the same values in these columns are one message, wherever they stand; one that has
  // none of them belongs to the row above.
  std::vector<std::string> group_by;
  bool keep_spaces = false;  // around fields without quotes
  // The columns that describe a whole group. nullopt: they are inferred from the file.
  std::optional<std::vector<std::string>> group_columns = {};
  TotalsRows totals = TotalsRows::read;
};

text::TableForm table_form_of(const CsvForm& form);

// Errors: invalid_argument with the line: it is no table; a column of group_by is missing; no row
// has as many fields as there are columns.
Result<FileParts> csv_parts(const SharedText& text, const CsvForm& form);

// The same for any table. `open` is called twice, because every row is checked first.
Result<FileParts> table_parts(const std::function<Result<text::Table>()>& open,
                              const CsvForm& form);
// All rows of a sheet as one part. Errors: invalid_argument for the first row that is rejected.
Result<FileParts> table_as_one_part(text::Table table, const CsvForm& form);

// The doubts of the first rows that have one (text::TableRow), with their line numbers. If there
// are too many, the last entry says so.
std::vector<std::pair<std::uint64_t, std::string>> row_doubts(const SharedText& text,
                                                              const CsvForm& form);

// Names that the settings spell and no column of the header has: mappings look for them in vain.
std::vector<std::string> missing_columns(const SharedText& text, const CsvForm& form);
std::vector<std::string> missing_columns(const text::Table& table, const CsvForm& form);

// The rows of a part, or of a `whole` file, as objects of texts. Errors: invalid_argument.
Result<json::Array> csv_rows(std::string_view body, const CsvForm& form, bool whole);

// A line for the document or, with `rows`, for each item there: the columns' names, or pointers.
// Errors: invalid_argument.
Result<std::string> write_csv(const json::Value& document, const std::string& rows,
                              const CsvForm& form);

}  // namespace mainstay::adapters
