// Describes database columns and converts their values. All values are handled as text, so numbers
// never pass through floating point and characters never depend on a locale.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/common/conversions.hpp"
#include "runtime/base/json.hpp"

namespace mainstay::adapters::odbc {

// The category of a column's type. It determines the canonical text of its values.
enum class Kind : std::uint8_t {
  text,
  boolean,    // The text is "1" or "0".
  number,     // An exact number.
  real,       // A floating-point number.
  date,       // For example, "2026-01-02".
  timestamp,  // A time in the database's local zone, such as "2026-01-02T03:04:05.6".
  instant,    // A time with a zone, which is read in UTC, such as "2026-01-02T03:04:05.6Z".
  binary,     // The text is hexadecimal.
  rowversion  // SQL Server's binary counter, which is read as a number.
};

struct Column {
  std::string name;
  // The type in PostgreSQL's spelling, such as "numeric(10,2)", regardless of the database. The
  // checks against rounding (sql::exact_text()) expect this spelling.
  std::string type;
  Kind kind = Kind::text;
  bool narrow = false;  // The column's character set may lack some Unicode characters.
  bool nullable = true;
  // MySQL's declared type, such as "enum('a','b')", or SQL Server's "smalldatetime".
  std::string declared = {};
  bool auto_increments = false;  // This is set only for MySQL.
  std::size_t length = 0;        // The size that the driver reports, or 0 if it is unknown.
};

// Returns true for MySQL's ENUM and SET, which sort by member number but compare as text.
bool has_members(const Column& column);
// Returns true for CHAR(n), which the database pads with spaces.
bool is_padded(const Column& column);
// Returns true for MySQL's TIMESTAMP. It stores an instant, but the server reads and writes it in
// the session's time zone.
bool is_local_instant(const Column& column);

// `type` may use the spelling of any supported database, such as "decimal(10,2)" or "datetime2(3)".
Column column_of(std::string name, std::string_view type);

using Cell = std::optional<std::string>;  // A value as text, or nullopt for NULL.
using Row = std::vector<Cell>;

struct Parameter {
  // The parameter is passed as Unicode text (`wide`), as text in the database's own character set
  // (`narrow`), or as bytes.
  enum class Binding : std::uint8_t { wide, narrow, binary };
  Cell value;  // For Binding::binary, this holds the raw bytes.
  Binding binding = Binding::wide;
};

// Converts a value from a driver to the canonical text for its Kind.
std::string canonical(const Column& column, std::string text);
// REQUIRES: the cell is canonical.
json::Value to_json(const Column& column, const Cell& cell);

// Converts a canonical value or a document field's text into a form that every supported database
// accepts.
Parameter parameter_of(const Column& column, const Cell& value);

// Returns true if the stored value is equivalent to the one that was written. `stored` is
// canonical.
bool holds_value(const Column& column, const Cell& stored, const Cell& written);

}  // namespace mainstay::adapters::odbc
