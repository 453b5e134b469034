// Checks that a column or a parameter stores a document's value without changing it.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "actors/adapters/odbc/connection.hpp"
#include "runtime/base/time_zone.hpp"

namespace mainstay::adapters::odbc {

inline bool is_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](unsigned char c) { return c < 0x80; });
}

bool starts_with_iso_date(std::string_view text);

// Adjusts the column's type for this value. MySQL's BIT(n) takes a JSON number as a number, and a
// string as hexadecimal digits.
Column column_for(Column column, const json::Value& value);

// Converts a document field into the text to bind for `column`, and fails if the database would
// alter the value. It also applies column_for() to `column`. `target` and `source` name the column
// and the field in error messages. Errors: those of sql::exact_value(), and those of Connection,
// because a time zone conversion may query the database.
Result<Cell> exact_cell(Connection& connection, const std::string& target, Column& column,
                        const std::string& source, const json::Value& field, const Zone* zone);

// Returns true if the stored number is the written number with fewer decimals. REQUIRES: the two
// values differ.
bool was_rounded(const Column& column, const Cell& stored, const Cell& written);

}  // namespace mainstay::adapters::odbc
