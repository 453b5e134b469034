#include "runtime/integration/workbook/workbook.hpp"

#include <gmock/gmock.h>

#include "tests/unit/integration/workbook/books.hpp"

namespace mainstay::workbook {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using Lines = std::vector<std::string>;

// Returns the header and the rows as CSV lines. An invalid row is replaced by its error message.
Lines lines_of(std::string bytes, WorkbookForm form = {}, text::TableForm wanted = {}) {
  wanted.keep_text = true;
  const auto book = Workbook::open(Bytes::of(std::move(bytes)), std::move(form), wanted);
  auto table = book ? book->table() : Failure{book.error()};
  if (!table) return {table.error().message};
  Lines lines{table->header_text()};
  while (true) {
    const auto row = table->next();
    if (!row) lines.push_back(row.error().message);
    if (!row || !*row) return lines;
    lines.push_back((*row)->fault.empty() ? (*row)->text : (*row)->fault);
  }
}
Lines lines_of(const TestSheet& sheet, const text::TableForm& wanted = {}) {
  return lines_of(TestBook{{sheet}}.bytes(), {}, wanted);
}

const TestSheet parts_sheet{{{"sku", "name", "qty"}, {"A", "Bolt", "1"}, {"B", "Nut", "2"}},
                            "Parts"};
const Lines parts_lines{"sku,name,qty", "A,Bolt,1", "B,Nut,2"};

TEST(Workbook, ReadsEveryKindOfCell) {
  const TestBook book{
      {{{{"a", "b", "c", "d", "e"},
         {"<c t='s'><v>1</v></c>", "<c s='1'><v>44257</v></c>", "<c s='2'><v>12</v></c>",
          "<c t='b'><v>1</v></c>", "<c><f>1+1</f><v>2</v></c>"},
         {"<c t='str'><f>A9</f><v></v></c>", "<c r='D3' t='s'><v>0</v></c>"}}}},
      "<si><t>a, &amp; b</t></si><si><r><t>螺</t></r><r><t>栓</t></r><rPh><t>x</t></rPh></si>",
      "<workbookPr date1904='true'/>"};
  EXPECT_THAT(lines_of(book.bytes()),
              ElementsAre("a,b,c,d,e", "螺栓,2025-03-03,00012,TRUE,2", ",,,\"a, & b\","));
}

TEST(Workbook, AFaultNamesItsCellAndReadingContinues) {
  const TestSheet sheet{{{"sku", "qty"},
                         {"A", "<c t='e'><f>1/0</f><v>#DIV/0!</v></c>"},
                         {"B", "<c><f>1+1</f><v></v></c>"},
                         {"C", "<c><f>1+1</f><v>0</v></c>"},
                         {"D", "1", "<c r='AB5'><v>7</v></c>"},
                         {"E", "0"}}};
  EXPECT_THAT(lines_of(TestBook{{sheet}, "", "<calcPr fullCalcOnLoad='1'/>"}.bytes()),
              ElementsAre("sku,qty", HasSubstr("cell B2 contains the error #DIV/0!"),
                          HasSubstr("cell B3 contains a formula without a stored result"),
                          HasSubstr("cell B4 contains a formula without a stored result"),
                          HasSubstr("cell AB5 contains '7', but its column has no name"), "E,0"));
  EXPECT_EQ(lines_of(sheet).at(3), "C,0") << "a calculated zero is a result";
}

TEST(Workbook, FindsTheHeaderBelowTitles) {
  TestSheet sheet = parts_sheet;
  sheet.rows.insert(
      sheet.rows.begin(),
      {{"Stock list"}, {}, {"Exported:", "45719"}, {"By:", "Li"}, {"Item", "", "Now"}});
  for (auto& row : sheet.rows) row.insert(row.begin(), "");
  EXPECT_EQ(lines_of(sheet), parts_lines);
  EXPECT_EQ(lines_of(sheet, {.required = {"SKU"}}), parts_lines);
  EXPECT_EQ(lines_of(sheet, {.header_line = 6}), parts_lines);
  EXPECT_THAT(lines_of(sheet, {.required = {"no"}}),
              ElementsAre(HasSubstr("no column 'no'. The header in row 6 has 'sku', 'name'")));
}

TEST(Workbook, ARemarkBesideARowDoesNotMakeItTheHeader) {
  EXPECT_THAT(lines_of(TestSheet{{{"sku", "name"}, {"A", "x", "check"}, {"B", "y"}, {"C", "z"}}}),
              ElementsAre("sku,name", HasSubstr("cell C2"), "B,y", "C,z"));
}

TEST(Workbook, AMergedCellAppliesToEachOfItsRows) {
  const TestSheet sheet{{{"Orders"},
                         {"no", "Line"},
                         {"", "sku", "qty"},
                         {"77", "A", "1"},
                         {"hidden", "B", "2"},
                         {},
                         {"78", "C", "hidden"},
                         {"", "D", "4"}},
                        "Data",
                        {"A4:A6", "A1:C1", "A2:A3", "B2:C2", "B7:C7"}};
  EXPECT_THAT(lines_of(sheet, {.required = {"no"}}),
              ElementsAre("no,sku,qty", "77,A,1", "77,B,2", "78,C,", ",D,4"));
}

TEST(Workbook, ChoosesTheOnlySheetWithATable) {
  TestSheet old = parts_sheet;
  old.name = "Old";
  old.rows.pop_back();
  old.state = "hidden";
  const TestSheet notes{{{"Read me"}, {"Exported today"}}, "Notes"};
  const std::string book = TestBook{{old, notes, parts_sheet, {{}, "Empty"}}}.bytes();
  EXPECT_EQ(lines_of(book), parts_lines);
  EXPECT_EQ(lines_of(book, {}, {.required = {"sku"}}), parts_lines);
  EXPECT_EQ(lines_of(book, {"parts"}), parts_lines);
  EXPECT_EQ(lines_of(book, {"2"}), parts_lines);
  EXPECT_EQ(lines_of(book, {"Old"}).size(), 2u);
  EXPECT_THAT(lines_of(book, {"Stock"}),
              ElementsAre(HasSubstr("no sheet 'Stock'. The workbook has 'Old', 'Notes', 'Parts'")));
}

TEST(Workbook, NeverGuessesBetweenTwoTables) {
  const std::string book = TestBook{{parts_sheet, {{{"no", "day"}, {"1", "2"}}, "Orders"}}}.bytes();
  EXPECT_THAT(lines_of(book),
              ElementsAre(HasSubstr("several sheets contain a table: 'Parts', 'Orders'")));
  EXPECT_EQ(lines_of(book, {}, {.expected = {"sku", "qty"}}), parts_lines);
}

TEST(Workbook, SaysWhatIsWrongWithAFile) {
  const auto error_for = [](std::string bytes) { return lines_of(std::move(bytes)).back(); };
  const std::string good = TestBook{{parts_sheet}}.bytes();
  EXPECT_THAT(error_for(""), HasSubstr("empty"));
  EXPECT_THAT(error_for("sku,qty\n"), HasSubstr("not an Excel workbook"));
  EXPECT_THAT(error_for("\xD0\xCF\x11\xE0"), HasSubstr("password-protected"));
  EXPECT_THAT(error_for(zip_of({{"content.xml", "<a/>"}})), HasSubstr(".ods"));
  EXPECT_THAT(error_for(good.substr(0, good.size() / 2)), HasSubstr("damaged or incomplete"));
  EXPECT_THAT(error_for(std::string{good}.replace(good.find("Bolt"), 1, "C")), HasSubstr("CRC"));
  EXPECT_THAT(error_for(TestBook{{{{{"a"}, {"<c t='s'><v>9</v></c>"}}}}}.bytes()),
              HasSubstr("a text that is missing"));
  auto parts = TestBook{{parts_sheet}}.parts();
  parts["xl/strings.xml"] = "<!DOCTYPE a [<!ENTITY b 'c'>]><sst/>";
  EXPECT_THAT(error_for(zip_of(parts)), HasSubstr("document type declaration"));
}

TEST(Workbook, LimitsTheUnpackedSize) {
  TestBook book{{{{{"a"}}}}, "<si><t>" + std::string(10'000, 'x') + "</t></si>"};
  book.sheets[0].rows.resize(11, {"<c t='s'><v>0</v></c>"});
  EXPECT_THAT(lines_of(book.bytes(), {"", 10'000}).back(),
              HasSubstr("the unpacked size of the workbook exceeds the limit of 10000 bytes"));
  EXPECT_THAT(lines_of(book.bytes(), {"", 50'000}).back(), HasSubstr("the text of the cells"));
  EXPECT_EQ(lines_of(book.bytes(), {"", 200'000}).size(), 11u);
}

// The archive's directory understates the size of the part.
TEST(Workbook, DoesNotTrustTheStatedSize) {
  std::string bytes = TestBook{{parts_sheet}, std::string(70'000, ' ')}.bytes();
  const std::size_t name = bytes.rfind("xl/strings.xml");
  bytes.replace(name - 22, 4, std::string{"\1\0\0\0", 4});
  EXPECT_THAT(lines_of(bytes, {"", 10'000}).back(), HasSubstr("damaged"));
}

}  // namespace
}  // namespace mainstay::workbook
