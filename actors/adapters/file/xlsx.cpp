#include "actors/adapters/file/xlsx.hpp"

#include "runtime/integration/workbook/workbook.hpp"

namespace mainstay::adapters {

SheetForm take_sheet_form(Settings& settings, const CsvForm& csv) {
  SheetForm form;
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
  form.decimal_mark = settings.choice("decimal", usual, {"point", "comma"}) == "comma" ? ',' : '.';
  form.date_format = settings.text("date_format", "");
  if (!form.date_format.empty() && !workbook::is_date_format(form.date_format))
    settings.wrong("date_format", "expected a pattern with %Y or %y, %m and %d, such as %d.%m.%Y");
  if (csv.quote != '"') settings.wrong("quote", "cannot be used with format = \"xlsx\"");
  return form;
}

Result<SheetParts> sheet_parts(std::string content, const FileForm& form) {
  const SheetForm& sheet = form.sheet;
  TRY_ASSIGN(const auto book,
             workbook::Workbook::open(
                 workbook::Bytes::of(std::move(content)),
                 {sheet.sheet, sheet.unpacked_bytes_max, {sheet.decimal_mark, sheet.date_format}},
                 table_form_of(form.csv)));
  SheetParts result;
  result.reading = book.sheet_name() + '\n' + sheet.decimal_mark + sheet.date_format;
  TRY_ASSIGN(text::Table table, book.table());
  result.missing_columns = missing_columns(table, form.csv);
  TRY_ASSIGN(result.parts, form.whole ? table_as_one_part(std::move(table), form.csv)
                                      : table_parts([&book] { return book.table(); }, form.csv));
  return result;
}

}  // namespace mainstay::adapters
