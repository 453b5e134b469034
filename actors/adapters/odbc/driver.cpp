#include "actors/adapters/odbc/driver.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <optional>

#include <fmt/format.h>
#include <sqlext.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/hex.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::adapters::odbc {

namespace {

// Text is passed to the driver manager as UTF-16, because narrow text would be converted according
// to the process's locale.
using Wide = std::vector<SQLWCHAR>;
static_assert(sizeof(SQLWCHAR) == 2);

constexpr std::uint32_t high_surrogate = 0xD800;
constexpr std::uint32_t low_surrogate = 0xDC00;
constexpr std::uint32_t surrogate_mask = 0xFC00;
constexpr std::uint32_t second_plane = 0x10000;
constexpr std::uint32_t replacement_character = 0xFFFD;
// A longer parameter needs a "long" SQL type, such as SQL_WLONGVARCHAR.
constexpr std::size_t short_text_max = 2000;
constexpr std::size_t chunk_bytes = 8192;
constexpr SQLSMALLINT diagnostics_max = 100;
// MySQL's own error numbers start at this value.
constexpr std::int32_t mysql_error_min = 1000;
// The codes of SQL Server's own types in its ODBC drivers.
constexpr SQLSMALLINT sql_server_time = -154;
constexpr SQLSMALLINT sql_server_datetimeoffset = -155;

// Converts UTF-8 to UTF-16 and appends a terminating zero.
Wide wide_of(std::string_view text) {
  Wide wide;
  for (std::size_t at = 0; at < text.size();) {
    CodePoint point = code_point_at(text, at);
    if (point.bytes == 0) point = {1, replacement_character};
    at += point.bytes;
    if (point.value >= second_plane) {
      wide.push_back(static_cast<SQLWCHAR>(high_surrogate + ((point.value - second_plane) >> 10U)));
      point.value = low_surrogate + (point.value & 0x3FFU);
    }
    wide.push_back(static_cast<SQLWCHAR>(point.value));
  }
  wide.push_back(0);
  return wide;
}

std::string utf8_of(const SQLWCHAR* wide, std::size_t size) {
  std::string text;
  for (std::size_t i = 0; i < size; ++i) {
    std::uint32_t value = wide[i];
    const std::uint32_t part = value & surrogate_mask;
    if (part == high_surrogate && i + 1 < size && (wide[i + 1] & surrogate_mask) == low_surrogate)
      value = second_plane + ((value - high_surrogate) << 10U) + (wide[++i] - low_surrogate);
    else if (part == high_surrogate || part == low_surrogate)
      value = replacement_character;
    append_utf8(text, value);
  }
  return text;
}

template <std::size_t size>
std::string utf8_of(const std::array<SQLWCHAR, size>& terminated) {
  const auto end = std::find(terminated.begin(), terminated.end(), 0);
  return utf8_of(terminated.data(), static_cast<std::size_t>(end - terminated.begin()));
}

bool succeeded(SQLRETURN result) {
  return result == SQL_SUCCESS || result == SQL_SUCCESS_WITH_INFO;
}

std::vector<DriverFailure> diagnostics_of(SQLSMALLINT type, SQLHANDLE handle) {
  std::vector<DriverFailure> records;
  for (SQLSMALLINT i = 1; i <= diagnostics_max; ++i) {
    std::array<SQLWCHAR, SQL_SQLSTATE_SIZE + 1> state{};
    std::array<SQLWCHAR, 1024> message{};
    SQLINTEGER native = 0;
    SQLSMALLINT length = 0;
    if (!succeeded(SQLGetDiagRecW(type, handle, i, state.data(), &native, message.data(),
                                  message.size(), &length)))
      break;
    records.push_back({utf8_of(state), native, utf8_of(message)});
  }
  return records;
}

// Returns true if a statement's result is a failure. SQL_SUCCESS_WITH_INFO can hide an error, so
// its diagnostics are examined:
//   - On MySQL, some errors have the SQLSTATE of a warning. Their error number identifies them.
//   - On SQL Server, an error within a batch has an SQLSTATE of class 07 or above. The lower
//     classes mean success, warning or no data.
//   - Elsewhere they are ignored, because PostgreSQL's harmless notices can have any SQLSTATE.
bool has_failed(SQLRETURN result, SQLHSTMT statement, const Quirks& quirks) {
  if (result != SQL_SUCCESS_WITH_INFO) return result != SQL_SUCCESS;
  return std::ranges::any_of(
      diagnostics_of(SQL_HANDLE_STMT, statement), [&quirks](const DriverFailure& record) {
        return quirks.is_mysql ? record.native >= mysql_error_min
                               : quirks.is_sql_server && record.sqlstate >= "07";
      });
}

// Returns the first error among the diagnostics. Warnings (SQLSTATE class 01), such as a
// procedure's output, may precede it.
std::unexpected<DriverFailure> failure_at(SQLSMALLINT type, SQLHANDLE handle) {
  DriverFailure failure;
  for (DriverFailure& record : diagnostics_of(type, handle))
    if (failure.sqlstate.empty() || failure.sqlstate.starts_with("01")) failure = std::move(record);
  std::replace(failure.message.begin(), failure.message.end(), '\n', ' ');
  if (failure.message.empty()) failure.message = "the ODBC driver failed without giving a reason";
  return std::unexpected(std::move(failure));
}

// ODBC passes integer attributes as pointer values.
SQLPOINTER as_attribute(std::uintptr_t value) {
  return reinterpret_cast<SQLPOINTER>(value);  // NOLINT(performance-no-int-to-ptr)
}

SQLPOINTER as_seconds(Millis time) {
  return as_attribute(
      static_cast<std::uintptr_t>(std::chrono::ceil<std::chrono::seconds>(time).count()));
}

struct FreeStatement {
  void operator()(SQLHSTMT statement) const { SQLFreeHandle(SQL_HANDLE_STMT, statement); }
};

// The buffers of a bound parameter, which must stay alive while the statement runs.
struct Bound {
  Wide text;
  std::string bytes;
  SQLLEN length = SQL_NULL_DATA;
};

bool bind_parameter(SQLHSTMT statement, std::size_t index, const Parameter& parameter,
                    const Quirks& quirks, Bound& bound) {
  const auto number = static_cast<SQLUSMALLINT>(index + 1);
  if (parameter.binding == Parameter::Binding::binary) {
    bound.bytes = parameter.value.value_or("");
    const std::size_t size = bound.bytes.size();
    if (parameter.value) bound.length = static_cast<SQLLEN>(size);
    return succeeded(SQLBindParameter(statement, number, SQL_PARAM_INPUT, SQL_C_BINARY,
                                      size > short_text_max ? SQL_LONGVARBINARY : SQL_VARBINARY,
                                      std::max(size, short_text_max), 0, bound.bytes.data(),
                                      static_cast<SQLLEN>(size), &bound.length));
  }
  bound.text = wide_of(parameter.value.value_or(""));
  const std::size_t size = bound.text.size() - 1;
  if (parameter.value) bound.length = static_cast<SQLLEN>(size * sizeof(SQLWCHAR));
  SQLSMALLINT type = parameter.binding == Parameter::Binding::narrow ? SQL_VARCHAR : SQL_WVARCHAR;
  // Microsoft's driver would send long text as ntext, which cannot be compared and does not work
  // with every collation. The size 0 selects nvarchar(max) instead.
  const bool is_unlimited = size > short_text_max && quirks.sends_ntext;
  if (size > short_text_max) type = is_unlimited ? SQL_WVARCHAR : SQL_WLONGVARCHAR;
  return succeeded(
      SQLBindParameter(statement, number, SQL_PARAM_INPUT, SQL_C_WCHAR, type,
                       is_unlimited ? 0 : std::max(size, short_text_max), 0, bound.text.data(),
                       static_cast<SQLLEN>((size + 1) * sizeof(SQLWCHAR)), &bound.length));
}

// The driver's description of a result column. `digits` is the number of decimal places.
struct Described {
  SQLSMALLINT type = 0;
  SQLULEN size = 0;
  SQLSMALLINT digits = 0;
  std::string type_name;  // The database's own name for the type, in lower case.
};

std::string time_type_of(const Described& column, bool is_sql_server) {
  const std::string& name = column.type_name;
  const bool zoned = column.type == sql_server_datetimeoffset || name == "timestamptz" ||
                     name == "datetimeoffset" || name.ends_with("with time zone") ||
                     name.ends_with("with local time zone");
  // SQL Server's datetime counts in 1/300 s. Only two decimal places are therefore always stored
  // exactly, although the driver reports three.
  const int digits = is_sql_server && name == "datetime" ? 2 : column.digits;
  return fmt::format("{}({})", zoned ? "timestamptz" : "timestamp", digits);
}

// Returns the name of the column's type in a spelling that column_of() understands. Text lengths
// are omitted, because the database itself rejects text that is too long.
std::string type_of(const Described& column, bool is_sql_server) {
  if (column.type_name == "bool") return "boolean";
  if (column.type_name.starts_with("json")) return "json";
  switch (column.type) {
    case SQL_BIT:
      return "boolean";
    case SQL_TINYINT:
    case SQL_SMALLINT:
    case SQL_INTEGER:
    case SQL_BIGINT:
      return "bigint";
    case SQL_DECIMAL:
    case SQL_NUMERIC:
      return column.digits < 0 ? "numeric"
                               : fmt::format("numeric({},{})", column.size, column.digits);
    case SQL_REAL:
      return "real";
    case SQL_FLOAT:
    case SQL_DOUBLE:
      // Oracle's NUMBER without a precision is exact, although the driver reports it as floating
      // point.
      return column.type_name == "number" ? "numeric" : "double";
    case SQL_TYPE_DATE:
      return "date";
    case SQL_TYPE_TIME:
    case sql_server_time:
      return fmt::format("time({})", column.digits);
    case SQL_TYPE_TIMESTAMP:
    case sql_server_datetimeoffset:
      return time_type_of(column, is_sql_server);
    case SQL_BINARY:
    case SQL_VARBINARY:
    case SQL_LONGVARBINARY:
      // On SQL Server, "timestamp" is another name for rowversion.
      return is_sql_server && column.type_name == "timestamp" ? "rowversion" : "bytea";
    case SQL_GUID:
      return "uuid";
    case SQL_CHAR:
      return "char";
    case SQL_VARCHAR:
      return "varchar";
    case SQL_WCHAR:
      return "nchar";
    default:
      return "text";
  }
}

std::optional<Column> describe_column(SQLHSTMT statement, SQLUSMALLINT number, bool is_sql_server) {
  std::array<SQLWCHAR, 512> name{};
  std::array<SQLWCHAR, 128> type_name{};
  SQLSMALLINT length = 0;
  SQLSMALLINT nullable = SQL_NULLABLE_UNKNOWN;
  Described described;
  if (!succeeded(SQLDescribeColW(statement, number, name.data(), name.size(), &length,
                                 &described.type, &described.size, &described.digits, &nullable)))
    return std::nullopt;
  SQLColAttributeW(statement, number, SQL_DESC_TYPE_NAME, type_name.data(), sizeof type_name,
                   &length, nullptr);
  described.type_name = lower(utf8_of(type_name));
  Column column = column_of(utf8_of(name), type_of(described, is_sql_server));
  column.nullable = nullable != SQL_NO_NULLS;
  column.length = described.size;
  if (described.type_name == "smalldatetime") column.declared = described.type_name;
  return column;
}

// Reads a value of any length in chunks. A unit is a byte or a UTF-16 code unit. `terminator` is
// the number of zero units that the driver appends to each chunk. NULL gives nullopt in `units`.
// Returns false if the driver fails.
template <class Unit>
bool read_units(SQLHSTMT statement, SQLUSMALLINT number, SQLSMALLINT type, std::size_t terminator,
                std::optional<std::vector<Unit>>& units) {
  std::array<Unit, chunk_bytes / sizeof(Unit)> chunk;  // NOLINT: the driver fills it
  const std::size_t room = chunk.size() - terminator;
  units.emplace();
  while (true) {
    SQLLEN bytes = 0;
    const SQLRETURN result = SQLGetData(statement, number, type, chunk.data(), chunk_bytes, &bytes);
    if (result == SQL_NO_DATA) return true;
    if (!succeeded(result)) return false;
    if (bytes == SQL_NULL_DATA) {
      units.reset();
      return true;
    }
    // `bytes` is the remaining length including this chunk. It is negative if the driver does not
    // know it.
    const std::size_t left = bytes < 0 ? SIZE_MAX : static_cast<std::size_t>(bytes) / sizeof(Unit);
    units->insert(units->end(), chunk.data(), chunk.data() + std::min(left, room));
    if (left <= room) return true;
  }
}

bool read_cell(SQLHSTMT statement, SQLUSMALLINT number, const Column& column, const Quirks& quirks,
               Cell& cell) {
  if (column.kind == Kind::binary || column.kind == Kind::rowversion) {
    std::optional<std::vector<unsigned char>> bytes;
    if (!read_units(statement, number, SQL_C_BINARY, 0, bytes)) return false;
    if (bytes) cell = hex(std::string{bytes->begin(), bytes->end()});
    return true;
  }
  if (quirks.cuts_at_nul && (column.type == "text" || column.type.starts_with("character"))) {
    // MariaDB's driver would cut UTF-16 text at a NUL character, so the raw bytes are read instead.
    // They are UTF-8, because Connection has verified the session's character set.
    std::optional<std::vector<char>> bytes;
    if (!read_units(statement, number, SQL_C_BINARY, 0, bytes)) return false;
    if (bytes) cell = well_formed({bytes->data(), bytes->size()});
    return true;
  }
  std::optional<Wide> text;
  if (!read_units(statement, number, SQL_C_WCHAR, 1, text)) return false;
  if (text) cell = utf8_of(text->data(), text->size());
  return true;
}

// Reads the statement's current result into `rows`. A result without columns is a count of changed
// rows. Returns false if the driver fails.
bool read_result(SQLHSTMT statement, const Quirks& quirks, Rows& rows) {
  SQLSMALLINT count = 0;
  if (!succeeded(SQLNumResultCols(statement, &count))) return false;
  if (count == 0) {
    SQLLEN affected = -1;
    SQLRowCount(statement, &affected);
    rows.affected = std::max<std::int64_t>(rows.affected, affected);
    return true;
  }
  for (SQLUSMALLINT i = 1; i <= count; ++i) {
    auto column = describe_column(statement, i, quirks.is_sql_server);
    if (!column) return false;
    rows.columns.push_back(*std::move(column));
  }
  while (true) {
    const SQLRETURN fetched = SQLFetch(statement);
    if (!succeeded(fetched)) return fetched == SQL_NO_DATA;
    Row& row = rows.rows.emplace_back(rows.columns.size());
    for (SQLUSMALLINT i = 0; i < count; ++i)
      if (!read_cell(statement, i + 1, rows.columns[i], quirks, row[i])) return false;
  }
}

}  // namespace

Driver::~Driver() {
  // Some drivers commit when they disconnect, and others refuse to disconnect.
  if (in_transaction_) SQLEndTran(SQL_HANDLE_DBC, connection_, SQL_ROLLBACK);
  if (connected_) SQLDisconnect(connection_);
  if (connection_ != nullptr) SQLFreeHandle(SQL_HANDLE_DBC, connection_);
  if (environment_ != nullptr) SQLFreeHandle(SQL_HANDLE_ENV, environment_);
}

bool Driver::make_environment() {
  return succeeded(SQLAllocHandle(SQL_HANDLE_ENV, SQL_NULL_HANDLE, &environment_)) &&
         succeeded(
             SQLSetEnvAttr(environment_, SQL_ATTR_ODBC_VERSION, as_attribute(SQL_OV_ODBC3), 0));
}

Registry Driver::registry() {
  Registry found;
  if (!make_environment()) return found;
  std::array<char, 1024> name{}, detail{};
  const auto read = [this, &name, &detail](auto list, SQLUSMALLINT direction) {
    SQLSMALLINT length = 0;
    return succeeded(list(environment_, direction, reinterpret_cast<SQLCHAR*>(name.data()),
                          name.size(), &length, reinterpret_cast<SQLCHAR*>(detail.data()),
                          detail.size(), &length));
  };
  for (bool more = read(SQLDrivers, SQL_FETCH_FIRST); more; more = read(SQLDrivers, SQL_FETCH_NEXT))
    found.drivers.insert(lower(name.data()));
  for (bool more = read(SQLDataSources, SQL_FETCH_FIRST); more;
       more = read(SQLDataSources, SQL_FETCH_NEXT))
    found.data_sources.emplace(lower(name.data()), detail.data());
  return found;
}

Answer Driver::connect(const std::string& connection, Millis timeout) {
  // ODBC needs an environment handle before it can create a connection handle.
  if (!make_environment() || !succeeded(SQLAllocHandle(SQL_HANDLE_DBC, environment_, &connection_)))
    return failure_at(SQL_HANDLE_ENV, environment_);
  SQLSetConnectAttrW(connection_, SQL_ATTR_LOGIN_TIMEOUT, as_seconds(timeout), SQL_IS_UINTEGER);
  Wide text = wide_of(connection);
  connected_ = succeeded(SQLDriverConnectW(connection_, nullptr, text.data(), SQL_NTS, nullptr, 0,
                                           nullptr, SQL_DRIVER_NOPROMPT));
  std::array<SQLWCHAR, 128> product{};
  SQLSMALLINT length = 0;
  if (!connected_ ||
      !succeeded(
          SQLGetInfoW(connection_, SQL_DBMS_NAME, product.data(), sizeof product, &length)) ||
      !succeeded(SQLSetConnectAttrW(connection_, SQL_ATTR_AUTOCOMMIT,
                                    as_attribute(SQL_AUTOCOMMIT_ON), SQL_IS_UINTEGER)))
    return failure_at(SQL_HANDLE_DBC, connection_);
  Rows rows;
  rows.rows.push_back({utf8_of(product)});
  std::array<SQLWCHAR, 128> library{};
  SQLGetInfoW(connection_, SQL_DRIVER_NAME, library.data(), sizeof library, &length);
  const auto has = [](const auto& name, const char* part) {
    return lower(utf8_of(name)).find(part) != std::string::npos;
  };
  quirks_ = {.is_sql_server = has(product, "sql server"),
             .is_mysql = has(product, "mysql") || has(product, "mariadb"),
             .sends_ntext = has(library, "msodbcsql"),
             .cuts_at_nul = has(library, "maodbc")};
  return rows;
}

Answer Driver::execute(const Statement& statement, Millis timeout) {
  std::vector<Bound> bound(statement.parameters.size());
  SQLHSTMT handle = nullptr;
  if (!succeeded(SQLAllocHandle(SQL_HANDLE_STMT, connection_, &handle)))
    return failure_at(SQL_HANDLE_DBC, connection_);
  const std::unique_ptr<void, FreeStatement> owner{handle};
  if (timeout > Millis{0})
    SQLSetStmtAttrW(handle, SQL_ATTR_QUERY_TIMEOUT, as_seconds(timeout), SQL_IS_UINTEGER);
  for (std::size_t i = 0; i < bound.size(); ++i)
    if (!bind_parameter(handle, i, statement.parameters[i], quirks_, bound[i]))
      return failure_at(SQL_HANDLE_STMT, handle);
  Wide text = wide_of(statement.sql);
  Rows rows;
  SQLRETURN result = SQLExecDirectW(handle, text.data(), SQL_NTS);
  // ODBC returns SQL_NO_DATA for an UPDATE or DELETE that matches no row.
  if (result == SQL_NO_DATA) {
    rows.affected = 0;
    result = SQLMoreResults(handle);
  }
  // Only the first result set is kept, but all results are checked. A procedure reports its error
  // only after the results of its earlier statements.
  for (; result != SQL_NO_DATA; result = SQLMoreResults(handle))
    if (has_failed(result, handle, quirks_) ||
        (rows.columns.empty() && !read_result(handle, quirks_, rows)))
      return failure_at(SQL_HANDLE_STMT, handle);
  return rows;
}

Answer Driver::begin() {
  if (!succeeded(SQLSetConnectAttrW(connection_, SQL_ATTR_AUTOCOMMIT,
                                    as_attribute(SQL_AUTOCOMMIT_OFF), SQL_IS_UINTEGER)))
    return failure_at(SQL_HANDLE_DBC, connection_);
  in_transaction_ = true;
  return Rows{};
}

Answer Driver::end(bool commits) {
  if (!in_transaction_) return Rows{};
  if (!succeeded(SQLEndTran(SQL_HANDLE_DBC, connection_, commits ? SQL_COMMIT : SQL_ROLLBACK)) ||
      !succeeded(SQLSetConnectAttrW(connection_, SQL_ATTR_AUTOCOMMIT,
                                    as_attribute(SQL_AUTOCOMMIT_ON), SQL_IS_UINTEGER)))
    return failure_at(SQL_HANDLE_DBC, connection_);
  in_transaction_ = false;
  return Rows{};
}

}  // namespace mainstay::adapters::odbc
