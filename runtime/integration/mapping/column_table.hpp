// A column table pairs the columns of flat data with the fields of a collection:
//
//   columns = {"物料编码" = "item", "单位" = "unit"}
//
// It is only a short way to write a mapping, to whose JSON text it compiles. The types come from
// the collection's declaration. See docs/integration/mapping.md. All functions are pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/definition_table.hpp"
#include "runtime/integration/mapping/cell.hpp"
#include "runtime/record/declaration.hpp"

namespace mainstay::integration {

// One pair of a column and a field. A column that fills two fields has two of them.
struct TableColumn {
  std::string name;                   // Empty for a constant field.
  std::vector<std::string> field;     // The steps of "to.location". Empty for a constant column.
  std::optional<CellType> type = {};  // Replaces the type that the declaration gives.
  json::Value values = {};            // The field's value for each text of a cell, or null.
  json::Value fallback = {};          // The default or the constant, or null.
  bool is_optional = false;           // A row may lack the column altogether.
};

enum class TableDirection : std::uint8_t { reading, writing };

struct ColumnTable {
  std::vector<TableColumn> columns = {};  // In the declared order, followed by the constants.
  CellStyle style = {};
  // The other members apply only to reading.
  std::vector<std::string> key = {};  // The columns of the key, if it is not the standard one.
  std::string system = {};            // The first part of each key.
  std::string sequence = {};          // The column that orders the versions of a record.
  std::string rows = {};              // The field of a message that holds its rows.
};

// These two read settings, and record an invalid one as a problem of `in`. The table's own
// `decimal`, `date_format`, `time_zone` and `assume_old_offset` replace the inherited ones.
CellStyle read_cell_style(DefinitionTable& in, CellStyle inherited = {});
ColumnTable read_column_table(DefinitionTable& in, TableDirection direction,
                              const CellStyle& inherited = {});

// Splits a field such as "origin.system" at its points. A name in brackets may contain points.
std::vector<std::string> steps_of_field(std::string_view field);
// Returns the declaration of a canonical collection, or null for any other name.
const record::Declaration* canonical_declaration(std::string_view collection);
// Returns the type of a field of a record or ledger entry. It is `any` if the declaration is
// silent.
CellType cell_type_of(const record::Declaration& declaration, std::span<const std::string> field);

// What the rows are used for.
enum class RowUse : std::uint8_t {
  records,   // Each replaces a record, or is an entry of a ledger.
  changes,   // Each is merged into a record.
  compared,  // Each is compared with a record, so it need not have the required fields.
  balances,  // Each is compared with a balance of a ledger.
};

struct TableTarget {
  std::string name;  // The name of the mapping.
  std::string collection;
  record::Declaration declaration = {};
  bool has_units = false;  // Whether parse_mapping() will get a [units] table.
  RowUse use = RowUse::records;
  // Whether a key starts with the adapter's name if the table sets no `system`.
  bool has_adapter = true;
};

struct TableMapping {
  json::Value text;  // The input of parse_mapping() (definition_tables.hpp).
  // The required fields that neither a column nor a constant fills, and "key" if the table needs
  // that setting. Unless it is empty, the mapping must not write records.
  std::vector<std::string> missing = {};
  std::vector<std::string> key = {};  // The columns from which the key is made.
  bool has_lines = false;             // Whether the mapping reads a group of rows.
};

// Compile a table. Errors: invalid_argument, for example for a field that the collection lacks.
Result<TableMapping> reading_mapping(const ColumnTable& table, const TableTarget& target);
// The mapping turns an instruction into one operation of `type` with the document {"rows": [...]}.
// `replaces_bookings` says that the receiver takes a changed booking as a correction.
Result<TableMapping> writing_mapping(const ColumnTable& table, const TableTarget& target,
                                     const std::string& type, bool replaces_bookings);

// Returns the names in a sample's `header` that a reading table does not use.
std::vector<std::string> unused_columns(const ColumnTable& table,
                                        std::span<const std::string> header);

}  // namespace mainstay::integration
