// Each database and driver formats values differently. The canonical text is the one form per Kind
// that the adapter uses internally (see the examples at Kind). canonical() converts database output
// to that form, and parameter_of() converts it to database input.
#include "actors/adapters/odbc/column.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/hex.hpp"
#include "runtime/base/time_text.hpp"

namespace mainstay::adapters::odbc {

namespace {

constexpr std::size_t date_length = 10;     // The length of "2026-01-02".
constexpr std::size_t minutes_length = 16;  // The length of "2026-01-02T03:04".

struct TypeRow {
  std::string_view names;  // The databases' names for the type, each surrounded by spaces.
  // The value for Column::type. "{}" is replaced by the limits, such as "(10,2)".
  std::string_view type;
  Kind kind;
  bool narrow = false;
};

constexpr std::array type_rows{
    TypeRow{" bit bool boolean ", "boolean", Kind::boolean},
    TypeRow{" tinyint smallint mediumint int integer bigint ", "bigint", Kind::number},
    TypeRow{" decimal numeric number ", "numeric{}", Kind::number},
    TypeRow{" money ", "money", Kind::number},
    TypeRow{" real ", "real", Kind::real},
    TypeRow{" float double ", "double precision", Kind::real},
    TypeRow{" date ", "date", Kind::date},
    TypeRow{" timestamp datetime datetime2 ", "timestamp{} without time zone", Kind::timestamp},
    TypeRow{" timestamptz datetimeoffset ", "timestamp{} with time zone", Kind::instant},
    TypeRow{" time ", "time{} without time zone", Kind::text},
    TypeRow{" bytea binary varbinary blob ", "bytea", Kind::binary},
    TypeRow{" rowversion ", "rowversion", Kind::rowversion},
    TypeRow{" char ", "character{}", Kind::text, true},
    TypeRow{" varchar ", "character varying{}", Kind::text, true},
    TypeRow{" nchar character ", "character{}", Kind::text},
    TypeRow{" nvarchar ", "character varying{}", Kind::text},
};

bool is_numeric(const Column& column) {
  return column.kind == Kind::number || column.kind == Kind::real ||
         column.kind == Kind::rowversion;
}

std::string_view without_padding(std::string_view text) {
  return text.substr(0, text.find_last_not_of(' ') + 1);
}

// Normalizes numbers such as ".5", "-.5" and "007", which drivers return but JSON does not allow.
std::string canonical_number(std::string text) {
  const std::size_t start = text.starts_with('-') ? 1 : 0;
  while (text.size() > start + 1 && text[start] == '0' && is_digit(text[start + 1]))
    text.erase(start, 1);
  if (text.size() > start && text[start] == '.') text.insert(start, "0");
  if (text.ends_with('.')) text.pop_back();
  return text;
}

// Returns the shortest text for a single-precision number, which may have been read as a double.
std::string canonical_float(const std::string& text) {
  float value = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), value);
  return json::is_number(text) && parsed.ec == std::errc{} ? fmt::format("{}", value) : text;
}

// Normalizes a time so that it has a "T" and seconds, and no trailing zeros in its fraction.
std::string canonical_time(std::string text) {
  // The query appends "Z" to every time with a zone, which spoils two special values of PostgreSQL.
  // "infinityZ" must have no "Z", and in a date before Christ the "Z" belongs before " BC".
  if (text.ends_with("infinityZ")) text.pop_back();
  if (text.ends_with(" BCZ")) text = text.substr(0, text.rfind(' ')) + "Z BC";
  if (text.size() < date_length || text[4] != '-') return text;
  if (text.size() == date_length) text += "T00:00";
  text[date_length] = 'T';
  if (text.size() == minutes_length) text += ":00";
  const std::size_t point = text.find('.');
  if (point == std::string::npos) return text;
  // Removes the fraction's trailing zeros, and the point too if no digit remains.
  const std::size_t end = std::min(text.find_first_not_of("0123456789", point + 1), text.size());
  const std::size_t last = text.find_last_not_of('0', end - 1);
  const std::size_t from = last == point ? point : last + 1;
  return text.erase(from, end - from);
}

// Normalizes a time and removes a UTC suffix ("Z" or "+00:00"). Other offsets are kept.
std::string local_time(const std::string& value) {
  std::string text = canonical_time(value);
  if (text.ends_with('Z')) text.pop_back();
  if (text.ends_with("+00:00")) text.resize(text.size() - std::string_view{"+00:00"}.size());
  return text;
}

// Normalizes a time so that it has a fraction and a numeric offset. A time without an offset is
// taken as UTC.
std::string zoned_time(const std::string& value) {
  std::string text = local_time(value);
  if (text.size() <= minutes_length || text.ends_with(" BC")) return text;
  const std::size_t offset = std::min(text.find_first_of("+-", minutes_length), text.size());
  if (offset == text.size()) text += "+00:00";
  if (text.find('.') == std::string::npos) text.insert(offset, ".0");
  return text;
}

// Compares two numbers with a relative tolerance, because a database may print fewer digits of a
// floating-point number than it stores.
bool is_close(const std::string& a, const std::string& b) {
  constexpr double tolerance = 1e-5;
  const auto x = leading_number<double>(a), y = leading_number<double>(b);
  return std::abs(x - y) <= tolerance * std::abs(x);
}

}  // namespace

Column column_of(std::string name, std::string_view type) {
  const std::string spelled = lower(type);
  // `word` is the name that is looked up in `type_rows`. PostgreSQL's names of several words are
  // first mapped to one word. A bit string longer than one bit is not a boolean.
  std::string word = spelled.substr(0, spelled.find_first_of(" ("));
  if (spelled.starts_with("character varying")) word = "nvarchar";
  if (word == "timestamp" && spelled.ends_with("with time zone")) word = "timestamptz";
  if (word == "bit" && spelled != "bit" && spelled != "bit(1)") word = "text";
  const std::size_t open = spelled.find('(');
  const std::string limits =
      open == std::string::npos ? "" : spelled.substr(open, spelled.find(')') + 1 - open);
  for (const TypeRow& row : type_rows) {
    // An array type, such as "integer[]", matches no row and is treated as text.
    if (spelled.ends_with("[]") || row.names.find(" " + word + " ") == std::string_view::npos)
      continue;
    std::string exact{row.type};
    if (const std::size_t at = exact.find("{}"); at != std::string::npos)
      exact.replace(at, 2, limits);
    if (word == "time" && spelled.ends_with("with time zone")) exact = spelled;
    return {std::move(name), std::move(exact), row.kind, row.narrow};
  }
  return {std::move(name), spelled};
}

bool has_members(const Column& column) {
  return column.declared.starts_with("enum(") || column.declared.starts_with("set(");
}

bool is_padded(const Column& column) {
  return column.type == "character" || column.type.starts_with("character(");
}

bool is_local_instant(const Column& column) {
  return column.declared.starts_with("timestamp");
}

std::string canonical(const Column& column, std::string text) {
  if (column.type == "uuid") return lower(text);
  if (column.type == "real") return canonical_float(canonical_number(std::move(text)));
  if (column.kind == Kind::boolean)
    return text == "1" || text == "t" || text == "true" || text == "\x01" ? "1" : "0";
  if (is_numeric(column)) return canonical_number(std::move(text));
  const bool is_time = column.kind == Kind::timestamp || column.kind == Kind::instant;
  return is_time ? canonical_time(std::move(text)) : text;
}

json::Value to_json(const Column& column, const Cell& cell) {
  if (!cell) return {};
  if (column.kind == Kind::boolean) return json::Value::boolean(*cell == "1");
  if (is_numeric(column) && json::is_number(*cell)) return json::Value::number(*cell);
  return json::Value::string(is_padded(column) ? std::string{without_padding(*cell)} : *cell);
}

Parameter parameter_of(const Column& column, const Cell& value) {
  using Binding = Parameter::Binding;
  if (column.kind == Kind::binary)
    return {value ? Cell{bytes_of_hex(*value).value_or("")} : std::nullopt, Binding::binary};
  // Only Unicode text columns get a wide parameter. SQL Server compares a narrow column with wide
  // text by other rules than it sorts that column, so a comparison would disagree with ORDER BY.
  Parameter parameter{value,
                      column.kind != Kind::text || column.narrow ? Binding::narrow : Binding::wide};
  if (!value || column.kind == Kind::text) return parameter;
  if (*value == "true" || *value == "false") parameter.value = *value == "true" ? "1" : "0";
  if (column.kind == Kind::timestamp) parameter.value = local_time(*value);
  if (column.kind == Kind::instant) parameter.value = zoned_time(*value);
  if (column.kind == Kind::date && value->find('T') == date_length)
    parameter.value = value->substr(0, date_length);
  return parameter;
}

bool holds_value(const Column& column, const Cell& stored, const Cell& written) {
  if (column.kind == Kind::binary) return lower(stored.value_or("")) == lower(written.value_or(""));
  // NULL and "" count as equal, because Oracle stores an empty string as NULL.
  const std::string there = parameter_of(column, stored).value.value_or("");
  const std::string sent = parameter_of(column, written).value.value_or("");
  if (is_padded(column) ? without_padding(there) == without_padding(sent) : there == sent)
    return true;
  if (column.kind == Kind::instant) return time_of(there) && time_of(there) == time_of(sent);
  if (column.kind == Kind::real) return !there.empty() && !sent.empty() && is_close(there, sent);
  if (column.type == "uuid") return lower(there) == lower(sent);
  // Numbers and JSON are compared by value, so that "1.50" equals "1.5".
  if (column.kind != Kind::number && !column.type.starts_with("json")) return false;
  const auto a = json::parse(column.kind == Kind::number ? canonical_number(there) : there);
  const auto b = json::parse(column.kind == Kind::number ? canonical_number(sent) : sent);
  return a && b && *a == *b;
}

}  // namespace mainstay::adapters::odbc
