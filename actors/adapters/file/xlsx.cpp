#include "actors/adapters/file/xlsx.hpp"

#include "runtime/integration/workbook/table_reader.hpp"

namespace mainstay::adapters {

workbook::WorkbookForm take_sheet_form(Settings& settings, const CsvForm& csv) {
  workbook::WorkbookForm form;
  if (const json::Value* sheet = settings.value("sheet")) {
    if (sheet->is(json::Type::string) || sheet->is(json::Type::number))
      form.sheet = sheet->text();
    else
      settings.wrong("sheet", "expected the name of a sheet, or its position starting from 1");
  }
  form.unpacked_bytes_max = settings.size("unpacked_bytes_max", "1GiB");
  // The default decimal mark follows the delimiter. Spreadsheets use semicolons in locales with a
  // decimal comma, so a mapping that was written for such CSV files expects a comma. It would read
  // the point in 1.234 as a thousands separator.
  const char* usual = csv.delimiter == ';' ? "comma" : "point";
  form.cells.decimal_mark =
      settings.choice("decimal", usual, {"point", "comma"}) == "comma" ? ',' : '.';
  form.cells.date_format = settings.text("date_format", "");
  if (!form.cells.date_format.empty() && !workbook::is_date_format(form.cells.date_format))
    settings.wrong("date_format", "expected a pattern with %Y or %y, %m and %d, such as %d.%m.%Y");
  if (csv.quote != '"') settings.wrong("quote", "cannot be used with format = \"xlsx\"");
  return form;
}

Result<SheetParts> sheet_parts(std::string content, const FileForm& form) {
  const workbook::TableFile file{
      .bytes = workbook::Bytes::of(std::move(content)), .is_workbook = true, .book = form.sheet};
  TRY_ASSIGN(workbook::TableReader reader, open_table(file, form.csv));
  SheetParts result;
  result.reading =
      reader.sheet + '\n' + form.sheet.cells.decimal_mark + form.sheet.cells.date_format;
  result.missing_columns = missing_columns(reader.table(), form.csv);
  TRY_ASSIGN(result.parts, form.whole ? table_as_one_part(std::move(reader), form.csv)
                                      : table_parts(std::move(reader), form.csv));
  return result;
}

}  // namespace mainstay::adapters
