#include "actors/adapters/odbc/exact_cell.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "actors/adapters/sql/documents.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/time_parts.hpp"

namespace mainstay::adapters::odbc {

namespace {

// Detects a value that the database would silently change instead of rejecting. Returns a
// description of the expected value, or "" if this one is fine.
std::string_view misfit(const Column& column, const std::string& value) {
  const auto is_hex = [](unsigned char c) { return std::isxdigit(c) != 0; };
  const bool is_flag = value == "true" || value == "false";
  if (value.find('\0') != std::string::npos) return "text without a NUL character";
  if (column.kind == Kind::binary &&
      (value.size() % 2 != 0 || !std::all_of(value.begin(), value.end(), is_hex)))
    return "hexadecimal digits";
  if (column.kind == Kind::boolean && !is_flag && value != "0" && value != "1")
    return "true or false";
  if (column.kind == Kind::number && !is_flag && !json::is_number(canonical(column, value)))
    return "a number";
  const bool has_date =
      column.kind == Kind::date || column.kind == Kind::timestamp || column.kind == Kind::instant;
  if (has_date && !starts_with_iso_date(value))
    return "an ISO date, such as 2026-01-31 or 2026-01-31T08:00:00. Convert the field with $date "
           "in the mapping";
  if (column.declared.starts_with("year") && (value.size() != 4 || !all_digits(value)))
    return "a year with four digits";
  // MySQL interprets a number for an ENUM or SET as the position of a member. A number is allowed
  // only if it is itself the name of a member.
  if (has_members(column) && json::is_number(canonical(column_of("", "bigint"), value)) &&
      column.declared.find("'" + value + "'") == std::string::npos)
    return "the name of a member, not its number";
  return "";
}

// Converts a UTC time to the session's time zone for MySQL's TIMESTAMP. The query also converts the
// result back to UTC. A different result means that the local time is ambiguous, as in the hour
// that repeats when daylight saving time ends, and the function fails.
Result<Cell> in_session_zone(Connection& connection, const std::string& target,
                             const Column& column, const std::string& value) {
  const Parameter utc = parameter_of(column, value);
  TRY_ASSIGN(const Rows found,
             connection.run({"select cast(l as char), cast(convert_tz(l, @@time_zone, '+00:00') as "
                             "char) from (select convert_tz(?, '+00:00', @@time_zone) as l) t",
                             {utc}}));
  const Row& row = found.rows.at(0);
  if (const Cell& local = row.at(0); local && holds_value(column, row.at(1), utc.value))
    return Cell{canonical(column, *local)};
  return fail(Errc::invalid_argument,
              fmt::format("{} cannot store the time {}, because it is invalid, or ambiguous in the "
                          "database's time zone. If daylight saving time ends in that hour, give "
                          "the adapter's connection the time zone UTC",
                          target, value));
}

}  // namespace

// Tests for the prefix YYYY-MM-DD. Other date formats are unsafe, because a database interprets
// them by its own settings and may swap the day, month and year.
bool starts_with_iso_date(std::string_view text) {
  constexpr std::string_view shape = "0000-00-00";
  const auto fits = [](char wanted, char c) { return wanted == '0' ? is_digit(c) : c == wanted; };
  return text.size() >= shape.size() && std::equal(shape.begin(), shape.end(), text.begin(), fits);
}

Column column_for(Column column, const json::Value& value) {
  if (value.is(json::Type::number) && column.kind != Kind::boolean &&
      column.declared.starts_with("bit(")) {
    column.kind = Kind::number;
    column.type = "bigint";
  }
  return column;
}

Result<Cell> exact_cell(Connection& connection, const std::string& target, Column& column,
                        const std::string& source, const json::Value& field, const Zone* zone) {
  const Cell value = sql::value_at(field, "");
  if (!value) return Cell{};
  column = column_for(std::move(column), field);
  const std::string_view expected = column.kind == Kind::binary && field.is(json::Type::number)
                                        ? "a string of hexadecimal digits"
                                        : misfit(column, *value);
  const auto requires_other = [&](std::string_view what) {
    return fail(Errc::invalid_argument,
                fmt::format("{} cannot store the document field {}, because it requires {}", target,
                            source, what));
  };
  if (!expected.empty()) return requires_other(expected);
  // MySQL's DOUBLE(10,2) rounds like DECIMAL(10,2).
  if (const std::size_t limits = column.declared.find('(');
      column.kind == Kind::real && limits != std::string::npos)
    TRY(sql::exact_value(target, column_of("", "decimal" + column.declared.substr(limits)).type,
                         source, *value, zone, column.declared));
  // MySQL's TIMESTAMP stores an instant, so it needs no declared zone.
  static const ZonePtr utc = find_zone("Z").value();
  const bool is_instant =
      is_local_instant(column) && !time_parts_of(*value).value_or(TimeParts{}).zone.empty();
  TRY_ASSIGN(std::string exact, sql::exact_value(target, column.type, source, *value,
                                                 is_instant ? utc.get() : zone, column.declared));
  if (is_instant) return in_session_zone(connection, target, column, exact);
  if (column.declared == "smalldatetime" &&
      !parameter_of(column, exact).value.value_or("").ends_with(":00"))
    return requires_other("a time in whole minutes");
  return Cell{std::move(exact)};
}

// Returns true if the stored number is the written number, rounded or truncated to 0, 1, 2, ...
// decimals. Any other difference is assumed to be a trigger's deliberate change.
bool was_rounded(const Column& column, const Cell& stored, const Cell& written) {
  if ((column.kind != Kind::number && column.kind != Kind::real) || !stored || !written)
    return false;
  const auto there = leading_number<double>(*stored, NAN);
  const auto sent = leading_number<double>(*written, NAN);
  for (int decimals = 0; decimals < std::numeric_limits<double>::digits10; ++decimals) {
    const double scale = std::pow(10.0, decimals);
    if (there == std::round(sent * scale) / scale || there == std::trunc(sent * scale) / scale)
      return true;
  }
  return false;
}

}  // namespace mainstay::adapters::odbc
