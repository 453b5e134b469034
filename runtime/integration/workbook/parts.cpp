#include "runtime/integration/workbook/parts.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <filesystem>
#include <map>

#include "runtime/integration/workbook/xml_stream.hpp"

namespace mainstay::workbook {

namespace {

// The offset and the size of one shared string.
using StringExtent = std::array<std::uint64_t, 2>;

// Limits the memory that the lists of one part can use. The limit leaves room for the 65,490 styles
// that Excel allows.
class ListBudget {
 public:
  Result<void> spend(std::size_t text_bytes) {
    constexpr std::size_t entry_bytes = 64, bytes_max = 32U << 20;
    bytes_ += entry_bytes + text_bytes;
    if (bytes_ <= bytes_max) return {};
    return fail(Errc::too_large,
                "the workbook has too many styles or sheets. Copy the table into a new workbook");
  }

 private:
  std::size_t bytes_ = 0;
};

// Parses a .rels file, which lists the parts that one part refers to.
class Relationships final : public XmlStream {
 public:
  struct Target {
    std::string type;  // The last segment of the type's URI, such as "worksheet".
    std::string part;
  };

  // Reads the relationships of the part `of`. For "xl/workbook.xml", they are in
  // "xl/_rels/workbook.xml.rels". An empty `of` selects those of the whole archive.
  Result<void> read(Package& package, const std::filesystem::path& of) {
    folder_ = of.parent_path();
    return parse_all(package, (folder_ / "_rels" / of.filename()).string() + ".rels");
  }
  const Target* with_id(std::string_view id) const {
    const auto found = targets_.find(id);
    return found == targets_.end() ? nullptr : &found->second;
  }
  // Returns the first part of this type, or "" if there is none.
  std::string part_of_type(std::string_view type) const {
    for (const auto& [id, target] : targets_)
      if (target.type == type) return target.part;
    return {};
  }

 private:
  Result<void> on_start(std::string_view name, const Attributes& attributes) override {
    if (name != "Relationship") return {};
    const std::string_view id = attributes.text("Id"), type = attributes.text("Type");
    std::string target{attributes.text("Target")};
    std::replace(target.begin(), target.end(), '\\', '/');
    std::string part = (folder_ / target).lexically_normal().relative_path().string();
    TRY(budget_.spend(id.size() + type.size() + part.size()));
    targets_.emplace(id, Target{std::string{type.substr(type.rfind('/') + 1)}, std::move(part)});
    return {};
  }

  std::filesystem::path folder_;
  std::map<std::string, Target, std::less<>> targets_;
  ListBudget budget_;
};

// Parses the workbook's main part, which lists the sheets and has the date and calculation
// settings.
class WorkbookPart final : public XmlStream {
 public:
  WorkbookPart(const Relationships& links, SharedParts& parts) : links_{links}, parts_{parts} {}

 private:
  Result<void> on_start(std::string_view name, const Attributes& attributes) override {
    if (name == "workbookPr") parts_.is_1904 |= attributes.is_true("date1904");
    if (name == "calcPr") parts_.needs_calculation = attributes.is_true("fullCalcOnLoad");
    if (name != "sheet") return {};
    const std::string sheet{attributes.text("name")};
    const Relationships::Target* target = links_.with_id(attributes.text("id"));
    const std::string_view state = attributes.text("state");
    const bool is_hidden = !state.empty() && state != "visible";
    if (target == nullptr && !is_hidden) return damaged("the sheet '" + sheet + "' is missing");
    // Skips charts and macro sheets.
    if (target == nullptr || target->type != "worksheet") return {};
    parts_.sheets.push_back({sheet, target->part, is_hidden});
    return budget_.spend(sheet.size() + target->part.size());
  }

  const Relationships& links_;
  SharedParts& parts_;
  ListBudget budget_;
};

// Parses the styles into one number format for each cell style. The list `numFmts` defines the
// custom formats. Each `xf` element in the list `cellXfs` is a cell style, and names a custom or
// built-in format by its ID.
class StylesPart final : public XmlStream {
 public:
  explicit StylesPart(std::vector<NumberFormat>& formats) : formats_{formats} {}

 private:
  Result<void> on_start(std::string_view name, const Attributes& attributes) override {
    if (name == "numFmts" || name == "cellXfs") list_ = name;
    const std::uint64_t id = attributes.number("numFmtId").value_or(0);
    if (name == "numFmt" && list_ == "numFmts") {
      const std::string_view code = attributes.text("formatCode");
      custom_[id] = NumberFormat::of_code(code);
      return budget_.spend(code.size());
    }
    if (name != "xf" || list_ != "cellXfs") return {};
    const auto custom = custom_.find(id);
    formats_.push_back(custom == custom_.end() ? NumberFormat::built_in(id) : custom->second);
    return budget_.spend(formats_.back().mask.size());
  }
  Result<void> on_end(std::string_view name) override {
    if (name == list_) list_.clear();
    return {};
  }

  std::vector<NumberFormat>& formats_;
  std::map<std::uint64_t, NumberFormat> custom_;
  std::string list_;  // The list that is being parsed. Other lists use the same element names.
  ListBudget budget_;
};

// Parses the table of shared strings. Each `si` element is one string.
class StringsPart final : public XmlStream {
 public:
  explicit StringsPart(SharedStrings& strings) : strings_{strings} {}

 private:
  Result<void> on_start(std::string_view name, const Attributes&) override {
    rich_.start(name);
    return {};
  }
  Result<void> on_end(std::string_view name) override {
    rich_.end(name);
    return name == "si" ? strings_.add(std::exchange(text_, {})) : Result<void>{};
  }
  // An overlong string stops growing once it exceeds `row_text_bytes_max`. A row that uses it is
  // rejected when its sheet is read.
  Result<void> on_text(std::string_view text) override {
    if (rich_.is_in_text() && text_.size() <= row_text_bytes_max) text_ += text;
    return {};
  }

  SharedStrings& strings_;
  RichText rich_;
  std::string text_;
};

// Returns the name of the workbook's main part. Word and PowerPoint files have the same archive
// format, and are rejected.
Result<std::string> workbook_part_of(Package& package) {
  std::string part;
  if (package.has("_rels/.rels")) {
    Relationships links;
    TRY(links.read(package, ""));
    part = links.part_of_type("officeDocument");
  }
  if (part.ends_with(".xml") && !part.starts_with("word/") && !part.starts_with("ppt/"))
    return part;
  return fail(Errc::invalid_argument,
              "the file is a ZIP archive, but not an .xlsx workbook. If it is an .ods or .xlsb "
              "workbook, save it as .xlsx");
}

}  // namespace

void RichText::start(std::string_view element) {
  // A `t` element holds text, and an `rPh` element holds a phonetic hint.
  if (element == "t") is_in_text_ = true;
  if (element == "rPh") is_phonetic_ = true;
}

void RichText::end(std::string_view element) {
  if (element == "t") is_in_text_ = false;
  if (element == "rPh") is_phonetic_ = false;
}

Result<void> SharedStrings::add(std::string_view text) {
  const StringExtent extent{texts_.size(), text.size()};
  TRY(texts_.append(text));
  return extents_.append({reinterpret_cast<const char*>(extent.data()), sizeof extent});
}

Result<std::string> SharedStrings::at(std::uint64_t index) {
  StringExtent extent{};
  if (index >= extents_.size() / sizeof extent)
    return damaged("a cell refers to a text that is missing");
  TRY_ASSIGN(const std::string bytes, extents_.read(index * sizeof extent, sizeof extent));
  std::memcpy(extent.data(), bytes.data(), sizeof extent);
  return texts_.read(extent[0], extent[1]);
}

Result<std::shared_ptr<SharedParts>> SharedParts::read(Bytes bytes,
                                                       std::uint64_t unpacked_bytes_max) {
  auto parts = std::make_shared<SharedParts>();
  parts->unpacked_bytes_max = unpacked_bytes_max;
  TRY_ASSIGN(parts->package, Package::open(std::move(bytes), unpacked_bytes_max));
  Package& package = *parts->package;
  TRY_ASSIGN(const std::string workbook, workbook_part_of(package));
  Relationships links;
  TRY(links.read(package, workbook));
  TRY(WorkbookPart(links, *parts).parse_all(package, workbook));
  if (const std::string styles = links.part_of_type("styles"); !styles.empty())
    TRY(StylesPart(parts->formats).parse_all(package, styles));
  // Some programs refer to a file of shared strings although it is missing from the archive,
  // because they store all texts in the cells.
  if (const std::string strings = links.part_of_type("sharedStrings"); package.has(strings))
    TRY(StringsPart(parts->strings).parse_all(package, strings));
  return parts;
}

}  // namespace mainstay::workbook
