// Describes what an adapter really writes for an outbound operation. The settings of a built-in
// adapter can select fields of the operation's document, such as the columns of a table. The
// receiver never sees the other fields, so an export must not treat their changes as changes.
//
// Tryton, EDI and adapter libraries get the whole document. The functions have no side effects.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::integration {

struct AdapterDefinition;

class WrittenForm {
 public:
  // What a second write of the same document does in the external system.
  enum class Repetition : std::uint8_t {
    adds,      // It adds rows or a file.
    replaces,  // It overwrites the earlier version, as an upsert does.
    unknown,   // The settings do not show it, as with a procedure or an HTTP POST.
  };

  // Reads the settings for operations of this type. `definition` must outlive this object.
  WrittenForm(const AdapterDefinition& definition, std::string_view type);

  // Returns whether the receiver gets every field of the document.
  bool is_whole() const { return table_ == nullptr; }
  // Returns the written part of the document, in a form that is meant only for comparing and
  // showing. Two documents look the same to the receiver if these values are equal.
  json::Value of(const json::Value& document) const;
  // Returns whether the document becomes a file without any row.
  bool is_blank(const json::Value& document) const;
  Repetition repetition() const;
  // Returns whether a write also deletes the lines of the earlier version.
  bool replaces_lines() const;

 private:
  std::string_view kind_;
  const json::Value* table_ = nullptr;  // The table of the settings that selects the fields.
};

using CsvCells = std::vector<std::vector<std::string>>;

// Returns the rows of a CSV file for the document. There is one row for each item of the array at
// the JSON pointer `rows`, or one for the document if `rows` is "". A column is a field name of the
// item, or a JSON pointer. A pointer that the item lacks refers to the document.
//
// A withdrawal has no items. It still gets one row if the columns include its `/action`.
// Errors: invalid_argument.
Result<CsvCells> csv_cells(const json::Value& document, const std::string& rows,
                           const std::vector<std::string>& columns);

}  // namespace mainstay::integration
