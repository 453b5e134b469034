// Fuzz targets for the files that external systems deliver, which are EDI interchanges, text files
// and workbooks.
#include "actors/adapters/file/formats.hpp"
#include "actors/adapters/file/xlsx.hpp"
#include "runtime/integration/edi/acknowledgement.hpp"
#include "runtime/integration/edi/charset.hpp"
#include "runtime/integration/edi/levels.hpp"
#include "runtime/integration/edi/report.hpp"
#include "runtime/integration/text/decoder.hpp"
#include "runtime/integration/text/encoding.hpp"
#include "runtime/integration/workbook/cell_value.hpp"
#include "tests/fuzz/parsers.hpp"
#include "tests/unit/integration/workbook/books.hpp"

namespace mainstay::fuzz {

namespace {

void feed_edi_document(const edi::Guide& guide, json::Value document) {
  if (!edi::number_levels(guide, document)) return;
  const auto segments = edi::write_document(guide, document);
  if (!segments) return;
  for (const edi::Segment& segment : *segments)
    std::ignore = edi::write_segment(segment, edi::usual_delimiters(guide.standard));
}

// Performs the same steps as the EDI adapter. It also processes a transaction whose segment count
// is wrong.
bool feed_interchanges(const std::string& file, const std::vector<edi::Guide>& guides) {
  const std::string text = edi::text_of(file, "").value_or("");
  const auto interchanges = edi::read_interchanges(text);
  if (!interchanges) return false;
  std::ignore = edi::bytes_of(text, "iso-8859-1");
  bool has_document = false;
  for (const edi::Interchange& interchange : *interchanges) {
    const bool is_x12 = interchange.standard == edi::Standard::x12;
    if (!is_x12 && edi::wants_report(interchange, true)) edi::report_of(interchange, guides);
    for (const edi::Group& group : interchange.groups) {
      if (is_x12) edi::acknowledgement_of(group, guides);
      for (const edi::Transaction& transaction : group.transactions) {
        edi::alone(text, interchange, group, transaction);
        const edi::Guide* guide = edi::find_guide(guides, interchange.standard, transaction.set);
        if (guide == nullptr) continue;
        edi::parts_of(*guide, text, interchange.delimiters, transaction, 1);
        auto document =
            edi::read_document(*guide, transaction.segments, interchange.delimiters.decimal);
        if (!document) continue;
        feed_edi_document(*guide, *document);
        edi::add_parent_levels(*guide, *document);
        edi::number_items(*guide, *document, 2);
        has_document = true;
      }
    }
  }
  return has_document;
}

bool feed_guide(const std::string& input) {
  const auto [text, file] = split_input(input);
  const auto guides = edi::parse_guides(text);
  return guides && feed_interchanges(file, *guides);
}

bool feed_parts(const adapters::FileParts& next, const adapters::FileForm& form) {
  bool has_document = false;
  for (auto part = next(); part && !part->failure; part = next()) {
    const auto document = adapters::read_part(part->body, form);
    if (document) std::ignore = adapters::write_file(*document, form);
    has_document = has_document || document;
  }
  return has_document;
}

bool feed_file(const json::Value& table, const std::string& content) {
  adapters::Settings settings{table};
  adapters::FileForm form = adapters::take_form(settings);
  form.whole = settings.boolean("whole", false);
  if (settings.boolean("skip_totals", false)) form.csv.totals = adapters::TotalsRows::skip;
  ASSERT(settings.done().has_value());
  if (form.format == adapters::FileFormat::xlsx) {
    const auto sheet = adapters::sheet_parts(content, form);
    return sheet && feed_parts(sheet->parts, form);
  }
  const auto file = adapters::text_of_file(content, form);
  if (!file) return false;
  const auto parts = adapters::cut(file->text, form);
  return parts && feed_parts(*parts, form);
}

Parser file_parser(const std::string& settings, Samples samples) {
  return {settings, std::bind_front(feed_file, json::parse(settings).value()), std::move(samples)};
}

bool feed_charset(const std::string& input) {
  const auto [encoding, bytes] = split_input(input);
  text::Decoder decoder{text::EncodingHints{.set = encoding}};
  std::string pieces;
  for (std::size_t at = 0; at < bytes.size(); at += 7)
    if (!decoder.take(bytes.substr(at, 7), at + 7 >= bytes.size(), pieces)) break;
  std::ignore = text::from_utf8(bytes, encoding);
  return text::to_utf8(bytes, {text::declared_by_xml(bytes), encoding}).has_value();
}

// Fuzzes one XML part of a workbook. The input is zipped together with the other parts, so that the
// ZIP checksums are valid.
Parser part_parser(const workbook::TestBook& book, const std::string& part,
                   const std::string& settings) {
  const auto feed = [parts = book.parts(), part,
                     table = json::parse(settings).value()](const std::string& xml) {
    auto changed = parts;
    changed[part] = xml;
    return feed_file(table, workbook::zip_of(changed));
  };
  return {part + " " + settings, feed, {book.parts().at(part)}};
}

bool feed_cell(const std::string& input) {
  const auto [code, stored] = split_input(input);
  const auto format = workbook::NumberFormat::of_code(code);
  workbook::number_cell(stored, format, false, {});
  workbook::number_cell(stored, format, true, {',', "%d.%m.%y"});
  workbook::iso_date_cell(stored, format, {});
  workbook::text_cell(stored, {});
  return format.kind != workbook::NumberFormat::Kind::number;
}

}  // namespace

Parsers edi_parsers() {
  const Samples files = files_below("config/examples/adapters/edi", ".edi");
  const std::string usual =
      "\n" + std::string{edi::usual_x12_guides()} + "\n" + std::string{edi::usual_edifact_guides()};
  Samples guides;
  for (const std::string& file : files) {
    const auto first = edi::read_interchanges(edi::text_of(file, "").value()).value().at(0);
    const std::size_t at =
        usual.find((first.standard == edi::Standard::x12 ? "\nset x12 " : "\nset edifact ") +
                   first.groups.at(0).transactions.at(0).set);
    guides.push_back(
        usual.substr(at, usual.find("\nset ", at + 1) - at).append(divider).append(file));
  }
  return {
      {"interchange",
       [](const std::string& file) { return feed_interchanges(file, edi::usual_guides()); }, files},
      {"guide", feed_guide, guides}};
}

Parsers file_parsers() {
  const Samples tables{"no;item;quantity\r\n1;\"A;\"\"1\";5,5\r\n;B;2\r\n2;C;1\r\nTotal;;8,5\r\n",
                       "sep=,\nno,item\n1,\"two\nlines\"\n", "no\titem\n1\tA\n\nno\titem\n2\tB\n"};
  const std::string report =
      "Stock list\nDate: 2026-01-02\n\n--------------\n|no |item    |\n|------------|\n|1  |Bolt   "
      " |\n|2  |Nut     |\n--------------\nPage 1 of 2\n";
  const std::string orders =
      "<?xml version='1.0' encoding='latin1'?><!-- c --><orders xmlns:a='u'><order "
      "a:no='1'><line>&lt;&#x41;\xE4</line><line><![CDATA[<]]></line></order><?p "
      "i?><order/></orders>";
  Samples documents = files_below("config/examples/adapters/sap", ".xml"), encoded;
  documents.push_back(orders);
  for (const char* name : {"utf-8", "utf-16", "utf-32be", "gbk", "gb18030", "shift_jis", "euc-kr",
                           "cp1251", "iso-8859-5", "iso-2022-jp"})
    encoded.push_back(name + divider + text::from_utf8("no;name\r\n1;Болт\r\n", name).value());
  return {
      file_parser(R"({"format":"xml","whole":true,"arrays":["line"]})", documents),
      file_parser(R"({"format":"xml","rows":"orders/order"})", {orders}),
      file_parser(R"({"format":"csv","whole":true,"rows":"/rows"})", tables),
      file_parser(R"({"format":"csv","group_by":["no"],"skip_totals":true})", tables),
      file_parser(R"({"format":"csv","columns":["no","item"]})", {report}),
      file_parser(R"({"format":"json","rows":"/a/0"})", {R"({"x":"]\"","a":[[{"no":1e3},2]]})"}),
      file_parser(R"({"format":"ndjson"})", {"{\"no\":1}\r\n\n[2]\n", "[\n{\"no\":1}\n]"}),
      {"charset", feed_charset, encoded}};
}

Parsers workbook_parsers() {
  const workbook::TestBook book{
      {{{{"no", "item", "due"},
         {"<c r='A2' s='2'><v>1</v></c>", "<c t='s'><v>0</v></c>", "<c s='1'><v>46000.5</v></c>"},
         {"", "<c t='b'><v>1</v></c>", "<c t='d'><v>2026-01-02T03:04:05Z</v></c>"},
         {"2", "<c t='str'><f>A1</f><v>x</v></c>", "<c t='e'><v>#N/A</v></c></row><row r='7'>"}},
        "Data",
        {"A2:A3"}},
       {{{"note"}}, "Notes", {}, "hidden"}},
      "<si><r><t>Bolt_x000D_</t></r><rPh><t>b</t></rPh></si>",
      "<workbookPr date1904='0'/><calcPr fullCalcOnLoad='0'/>"};
  const std::string plain = R"({"format":"xlsx"})";
  Parsers all{
      file_parser(plain, {book.bytes()}),
      part_parser(book, "xl/sheet3.xml", R"({"format":"xlsx","sheet":1,"group_by":["no"]})"),
      {"cell",
       feed_cell,
       {"[$-409]yyyy\\-mm\\-dd hh:mm:ss.000;@" + divider + "46000.25",
        "[h]:mm" + divider + "1.5E+2", "000\"-\"00" + divider + "123",
        "d.m.yy" + divider + "2026-01-02T03:04:05.678",
        "h:mm AM/PM" + divider + "_xD83D__xDE00_"}}};
  for (const char* part : {"xl/sheet3.xml", "xl/strings.xml", "xl/styles.xml", "xl/workbook.xml",
                           "xl/_rels/workbook.xml.rels"})
    all.push_back(part_parser(book, part, plain));
  return all;
}

}  // namespace mainstay::fuzz
