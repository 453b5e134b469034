// Builds Excel (.xlsx) workbooks for tests from the XML of their rows. It can also build unusual
// workbooks that no spreadsheet program would save.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <zlib.h>

namespace mainstay::workbook {

// Returns an uncompressed ZIP archive of the given files.
inline std::string zip_of(const std::map<std::string, std::string>& parts) {
  const auto bytes = [](std::uint64_t value, int count) {
    std::string out;
    for (int i = 0; i < count; ++i, value >>= 8) out += static_cast<char>(value & 0xFF);
    return out;
  };
  std::string files, directory;
  for (const auto& [name, content] : parts) {
    const auto crc = ::crc32_z(0, reinterpret_cast<const Bytef*>(content.data()), content.size());
    const std::string fields = bytes(20, 2) + bytes(0, 8) + bytes(crc, 4) +
                               bytes(content.size(), 4) + bytes(content.size(), 4) +
                               bytes(name.size(), 2) + bytes(0, 2);
    directory.append("PK\1\2").append(bytes(20, 2)).append(fields).append(bytes(0, 10));
    directory.append(bytes(files.size(), 4)).append(name);
    files.append("PK\3\4").append(fields).append(name).append(content);
  }
  return files + directory + "PK\5\6" + bytes(0, 4) + bytes(parts.size(), 2) +
         bytes(parts.size(), 2) + bytes(directory.size(), 4) + bytes(files.size(), 4) + bytes(0, 2);
}

// Returns the XML of a row whose cells have no cell references (such as "A1"). A cell is raw XML if
// it starts with '<', a number if it starts with a digit, and otherwise text.
inline std::string row_xml(const std::vector<std::string>& cells) {
  std::string xml = "<row>";
  for (const std::string& cell : cells) {
    if (cell.empty() || cell[0] == '<')
      xml += cell.empty() ? "<c/>" : cell;
    else if (cell[0] >= '0' && cell[0] <= '9')
      xml += "<c><v>" + cell + "</v></c>";
    else
      xml += "<c t='inlineStr'><is><t>" + cell + "</t></is></c>";
  }
  return xml + "</row>";
}

struct TestSheet {
  std::vector<std::vector<std::string>> rows;
  std::string name = "Data";
  std::vector<std::string> merged = {};
  std::string state = "visible";
};

struct TestBook {
  std::vector<TestSheet> sheets;
  std::string strings = {};     // The <si> elements of the shared string table.
  std::string properties = {};  // Additional elements for xl/workbook.xml.

  // Returns the workbook's files by path. Cell style 1 is a date, and style 2 pads a number to five
  // digits.
  std::map<std::string, std::string> parts() const {
    const auto link = [](const std::string& id, const std::string& type, const std::string& to) {
      return "<Relationship Id='" + id + "' Type='x/" + type + "' Target='" + to + "'/>";
    };
    std::map<std::string, std::string> all{
        {"_rels/.rels", "<r>" + link("a", "officeDocument", "xl/workbook.xml") + "</r>"},
        {"xl/strings.xml", "<sst>" + strings + "</sst>"},
        {"xl/styles.xml",
         "<s><numFmts><numFmt numFmtId='164' formatCode='00000'/></numFmts><cellStyleXfs><xf/>"
         "</cellStyleXfs><cellXfs><xf/><xf numFmtId='14'/><xf numFmtId='164'/></cellXfs></s>"}};
    std::string links =
        link("s", "styles", "styles.xml") + link("t", "sharedStrings", "/xl/Strings.xml");
    std::string list;
    for (const TestSheet& sheet : sheets) {
      const std::string id = std::to_string(all.size());
      links += link(id, "worksheet", "sheet" + id + ".xml");
      list += "<sheet name='" + sheet.name + "' state='" + sheet.state + "' r:id='" + id + "'/>";
      std::string& xml = all["xl/sheet" + id + ".xml"] = "<x:worksheet><x:sheetData>";
      for (const auto& row : sheet.rows) xml += row_xml(row);
      xml += "</x:sheetData>";
      for (const std::string& range : sheet.merged) xml += "<mergeCell ref='" + range + "'/>";
      xml += "</x:worksheet>";
    }
    all["xl/workbook.xml"] = "<workbook>" + properties + list + "</workbook>";
    all["xl/_rels/workbook.xml.rels"] = "<r>" + links + "</r>";
    return all;
  }
  std::string bytes() const { return zip_of(parts()); }
};

}  // namespace mainstay::workbook
