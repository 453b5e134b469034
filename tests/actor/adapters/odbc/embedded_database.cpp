#include "tests/actor/adapters/odbc/embedded_database.hpp"

#include <algorithm>
#include <cstring>
#include <string_view>
#include <vector>

#include <gtest/gtest.h>
#include <re2/re2.h>
#include <sqlext.h>
#include <sqlite3.h>

#include "runtime/base/ascii.hpp"

namespace mainstay::adapters::odbc {
namespace {

EmbeddedDatabase* current_database = nullptr;

std::string translated(std::string sql) {
  static const struct {
    RE2 pattern;
    const char* replacement;
  } rules[]{
      // Sessions and locks.
      {"^(set|alter session|begin for|do|exec|declare lock_id|select set_config)\\b.*",
       "pragma ignored"},
      {".*(get_lock|release_lock|advisory_xact_lock|sp_getapplock|Com_rollback).*", "select 1"},
      {R"( for update| with \(updlock, rowlock\)| from dual)", ""},
      // Catalogs.
      {".*pg_attribute.*", "select name, replace(type, 'text ', '') from pragma_table_info(?)"},
      {".*sys.columns.*", "select name from pragma_table_info(?)"},
      {"show columns from (.*)",
       "select name, replace(lower(type), 'text ', ''), iif(pk, 'auto_increment', '') from "
       "pragma_table_info('\\1')"},
      {R"(.*(pg_proc|\.parameters).*)", "select type from pragma_table_info(?)"},
      {".*information_schema.engines.*", "select 1 where 0"},
      {".*pg_stat_xact_user_tables", "select total_changes()"},
      // Statements.
      {R"((?s)^select top (\d+) (.*))", R"(select \2 limit \1)"},
      {"where rownum <=", "limit"},
      {R"(^update t set (.*) from (\w+) t)", R"(update \2 t set \1)"},
      {R"(^update (\w+) t )", R"(update \1 as t )"},
      {R"(^delete (?:t )?from (\w+) t )", R"(delete from \1 as t )"},
      {R"(^declare @ids.*; (.*) output inserted.(\S+) into @ids (.*);.*)", R"(\1 \3 returning \2)"},
      {R"(\{?call (\w+)(\(.*\))\}?)", R"(insert into \1 values \2)"},
      // Expressions.
      {"last_insert_id", "last_insert_rowid"},
      {R"(now\(6\)|localtimestamp|sysdatetime\(\)|cast\(systimestamp as timestamp\))",
       "'2026-01-15T12:00:00'"},
      {R"(.*(varchar\(max\)|to_nchar).*)", "select replace(?, '中', '?')"},
      {R"(cast\(\? as decimal\(65,30\)\)|to_timestamp\(\?, '.*?'\))", "?"},
      {R"(convert\(varchar\(40\), (.*?), 126\))", R"(\1)"},
      {R"(to_char\(cast\((.*?) as timestamp\(9\)\), '.*?'\))", R"(\1)"},
      {"to_char", ""}};
  for (const auto& [pattern, replacement] : current_database->rewrites)
    RE2::GlobalReplace(&sql, pattern, replacement);
  for (const auto& rule : rules) RE2::GlobalReplace(&sql, rule.pattern, rule.replacement);
  return sql;
}

sqlite3* open_sqlite(const std::string& path) {
  sqlite3* session = nullptr;
  EXPECT_EQ(sqlite3_open(path.c_str(), &session), SQLITE_OK);
  EXPECT_EQ(sqlite3_exec(session, "pragma synchronous = off; pragma journal_mode = wal", nullptr,
                         nullptr, nullptr),
            SQLITE_OK);
  return session;
}

// Narrows each character to one byte. That is enough because only parameter values may contain
// non-ASCII characters, and SQLite converts those itself.
std::string from_wide(const SQLWCHAR* wide) {
  std::string text;
  for (; *wide != 0; ++wide) text += static_cast<char>(*wide);
  return text;
}

SQLRETURN put_wide(std::string_view text, void* buffer) {
  *std::copy(text.begin(), text.end(), static_cast<SQLWCHAR*>(buffer)) = 0;
  return SQL_SUCCESS;
}

// The object that an ODBC handle points to. It represents an environment, a connection or a
// statement.
struct Handle {
  struct Argument {
    bool is_binary;
    const void* data;
    const SQLLEN* bytes;
  };

  bool passes(const std::string& step) {
    failure = current_database->on_step ? current_database->on_step(step) : DriverFailure{};
    return failure.sqlstate.empty();
  }
  SQLRETURN outcome(int code) {
    if (code == SQLITE_OK || code == SQLITE_ROW || code == SQLITE_DONE) return SQL_SUCCESS;
    failure = {code == SQLITE_CONSTRAINT ? "23000" : "42000", 0, sqlite3_errmsg(session)};
    return SQL_ERROR;
  }
  SQLRETURN control(const char* sql) {
    if (!passes(sql)) return SQL_ERROR;
    return outcome(sqlite3_exec(session, sql, nullptr, nullptr, nullptr));
  }
  std::string declared_type(int number) const {
    const char* declared = sqlite3_column_decltype(statement, number - 1);
    const std::string type = lower(declared == nullptr ? "" : declared);
    return type.starts_with("text ") ? type.substr(5) : type;
  }

  sqlite3* session = nullptr;
  sqlite3_stmt* statement = nullptr;
  DriverFailure failure;
  std::vector<Argument> arguments;
  std::string batch;  // The statements that have not run yet.
  int state = SQLITE_DONE;
  bool has_fetched = false;
  // The number of bytes already read from each cell of the current row.
  std::map<int, SQLLEN> bytes_read;
};

Handle& handle_of(SQLHANDLE handle) {
  return *static_cast<Handle*>(handle);
}

}  // namespace

EmbeddedDatabase::EmbeddedDatabase(const std::string& file) : path{file}, own_{open_sqlite(file)} {
  current_database = this;
}

EmbeddedDatabase::~EmbeddedDatabase() {
  sqlite3_close(own_);
  current_database = nullptr;
}

std::string EmbeddedDatabase::run(const std::string& sql) {
  const auto add_row = [](void* text, int count, char** cells, char**) {
    for (int i = 0; i < count; ++i)
      static_cast<std::string*>(text)->append(cells[i] == nullptr ? "NULL" : cells[i]) +=
          i + 1 < count ? '|' : ';';
    return 0;
  };
  std::string rows;
  EXPECT_EQ(sqlite3_exec(own_, sql.c_str(), add_row, &rows, nullptr), SQLITE_OK)
      << sqlite3_errmsg(own_) << " in " << sql;
  return rows;
}

extern "C" {

SQLRETURN SQLAllocHandle(SQLSMALLINT type, SQLHANDLE parent, SQLHANDLE* handle) {
  *handle = new Handle;
  if (type == SQL_HANDLE_STMT) handle_of(*handle).session = handle_of(parent).session;
  return SQL_SUCCESS;
}

SQLRETURN SQLFreeHandle(SQLSMALLINT, SQLHANDLE handle) {
  sqlite3_finalize(handle_of(handle).statement);
  delete &handle_of(handle);
  return SQL_SUCCESS;
}

SQLRETURN SQLSetEnvAttr(SQLHENV, SQLINTEGER, SQLPOINTER, SQLINTEGER) {
  return SQL_SUCCESS;
}

SQLRETURN SQLSetStmtAttrW(SQLHSTMT, SQLINTEGER, SQLPOINTER, SQLINTEGER) {
  return SQL_SUCCESS;
}

SQLRETURN SQLSetConnectAttrW(SQLHDBC handle, SQLINTEGER attribute, SQLPOINTER value, SQLINTEGER) {
  if (attribute != SQL_ATTR_AUTOCOMMIT || value != nullptr) return SQL_SUCCESS;
  return handle_of(handle).control("begin");
}

SQLRETURN SQLEndTran(SQLSMALLINT, SQLHANDLE handle, SQLSMALLINT how) {
  Handle& self = handle_of(handle);
  if (how == SQL_ROLLBACK) return self.control("rollback");
  return self.control("commit") == SQL_SUCCESS && self.passes("committed") ? SQL_SUCCESS
                                                                           : SQL_ERROR;
}

SQLRETURN SQLDriverConnectW(SQLHDBC handle, SQLHWND, SQLWCHAR* text, SQLSMALLINT, SQLWCHAR*,
                            SQLSMALLINT, SQLSMALLINT*, SQLUSMALLINT) {
  current_database->last_login = from_wide(text);
  if (!handle_of(handle).passes("connect")) return SQL_ERROR;
  handle_of(handle).session = open_sqlite(current_database->path);
  return SQL_SUCCESS;
}

SQLRETURN SQLDisconnect(SQLHDBC handle) {
  EXPECT_EQ(sqlite3_close(handle_of(handle).session), SQLITE_OK);
  return SQL_SUCCESS;
}

SQLRETURN SQLGetInfoW(SQLHDBC, SQLUSMALLINT what, SQLPOINTER text, SQLSMALLINT, SQLSMALLINT*) {
  if (what == SQL_DBMS_NAME) return put_wide(current_database->product, text);
  return put_wide(current_database->product == "MariaDB" ? "libmaodbc.so" : "embedded", text);
}

SQLRETURN SQLGetDiagRecW(SQLSMALLINT, SQLHANDLE handle, SQLSMALLINT number, SQLWCHAR* state,
                         SQLINTEGER* native, SQLWCHAR* message, SQLSMALLINT, SQLSMALLINT*) {
  if (number > 1) return SQL_NO_DATA;
  const DriverFailure& failure = handle_of(handle).failure;
  *native = failure.native;
  put_wide(failure.sqlstate, state);
  return put_wide(failure.message, message);
}

SQLRETURN SQLBindParameter(SQLHSTMT handle, SQLUSMALLINT, SQLSMALLINT, SQLSMALLINT type,
                           SQLSMALLINT, SQLULEN, SQLSMALLINT, SQLPOINTER data, SQLLEN,
                           SQLLEN* bytes) {
  handle_of(handle).arguments.push_back({type == SQL_C_BINARY, data, bytes});
  return SQL_SUCCESS;
}

SQLRETURN SQLMoreResults(SQLHSTMT handle) {
  Handle& self = handle_of(handle);
  if (self.batch.empty()) return SQL_NO_DATA;
  sqlite3_finalize(self.statement);
  const char* rest = nullptr;
  const int code = sqlite3_prepare_v2(self.session, self.batch.c_str(), -1, &self.statement, &rest);
  if (code != SQLITE_OK) return self.outcome(code);
  self.batch = std::string{rest};
  int number = 0;
  for (const auto& [is_binary, data, bytes] : self.arguments) {
    const auto bind = is_binary ? sqlite3_bind_blob : sqlite3_bind_text16;
    ++number;
    if (*bytes != SQL_NULL_DATA)
      bind(self.statement, number, data, static_cast<int>(*bytes), nullptr);
  }
  self.has_fetched = false;
  self.state = sqlite3_step(self.statement);
  return self.outcome(self.state);
}

SQLRETURN SQLExecDirectW(SQLHSTMT handle, SQLWCHAR* text, SQLINTEGER) {
  Handle& self = handle_of(handle);
  const std::string sql = from_wide(text);
  if (!self.passes(sql))
    return self.failure.sqlstate.starts_with("01") ? SQL_SUCCESS_WITH_INFO : SQL_ERROR;
  self.batch = translated(sql);
  const SQLRETURN result = SQLMoreResults(handle);
  if (result == SQL_SUCCESS && sql.starts_with("update") && sqlite3_changes(self.session) == 0)
    return SQL_NO_DATA;
  return result;
}

SQLRETURN SQLNumResultCols(SQLHSTMT handle, SQLSMALLINT* count) {
  *count = static_cast<SQLSMALLINT>(sqlite3_column_count(handle_of(handle).statement));
  return SQL_SUCCESS;
}

SQLRETURN SQLRowCount(SQLHSTMT handle, SQLLEN* count) {
  *count = sqlite3_changes(handle_of(handle).session);
  return SQL_SUCCESS;
}

SQLRETURN SQLDescribeColW(SQLHSTMT handle, SQLUSMALLINT number, SQLWCHAR* name, SQLSMALLINT,
                          SQLSMALLINT*, SQLSMALLINT* type, SQLULEN* size, SQLSMALLINT* digits,
                          SQLSMALLINT*) {
  static const std::map<std::string, int> types{{"", SQL_WVARCHAR},
                                                {"text", SQL_WLONGVARCHAR},
                                                {"varchar", SQL_VARCHAR},
                                                {"char", SQL_CHAR},
                                                {"int", SQL_INTEGER},
                                                {"integer", SQL_BIGINT},
                                                {"decimal", SQL_DECIMAL},
                                                {"real", SQL_REAL},
                                                {"double", SQL_DOUBLE},
                                                {"bit", SQL_BIT},
                                                {"date", SQL_TYPE_DATE},
                                                {"time", SQL_TYPE_TIME},
                                                {"datetime", SQL_TYPE_TIMESTAMP},
                                                {"blob", SQL_VARBINARY},
                                                {"rowversion", SQL_BINARY},
                                                {"uuid", SQL_GUID}};
  const std::string declared = handle_of(handle).declared_type(number);
  const std::size_t limits = declared.find('(');
  *type = static_cast<SQLSMALLINT>(types.at(declared.substr(0, limits)));
  if (limits != std::string::npos) {
    *size = std::stoul(declared.substr(limits + 1));
    *digits = static_cast<SQLSMALLINT>(std::stoi(declared.substr(declared.find_last_of("(,") + 1)));
  }
  return put_wide(sqlite3_column_name(handle_of(handle).statement, number - 1), name);
}

SQLRETURN SQLColAttributeW(SQLHSTMT handle, SQLUSMALLINT number, SQLUSMALLINT, SQLPOINTER text,
                           SQLSMALLINT, SQLSMALLINT*, SQLLEN*) {
  const std::string declared = handle_of(handle).declared_type(number);
  return put_wide(declared.substr(0, declared.find('(')), text);
}

SQLRETURN SQLFetch(SQLHSTMT handle) {
  Handle& self = handle_of(handle);
  if (self.has_fetched) self.state = sqlite3_step(self.statement);
  self.has_fetched = true;
  self.bytes_read.clear();
  if (self.state == SQLITE_DONE) return SQL_NO_DATA;
  return self.outcome(self.state);
}

SQLRETURN SQLGetData(SQLHSTMT handle, SQLUSMALLINT number, SQLSMALLINT type, SQLPOINTER buffer,
                     SQLLEN room, SQLLEN* left) {
  Handle& self = handle_of(handle);
  const int cell = number - 1;
  *left = SQL_NULL_DATA;
  if (sqlite3_column_type(self.statement, cell) == SQLITE_NULL) return SQL_SUCCESS;
  const bool is_text = type == SQL_C_WCHAR;
  const void* data = (is_text ? sqlite3_column_text16 : sqlite3_column_blob)(self.statement, cell);
  SQLLEN& offset = self.bytes_read[cell];
  *left = (is_text ? sqlite3_column_bytes16 : sqlite3_column_bytes)(self.statement, cell) - offset;
  const SQLLEN bytes = std::min(*left, is_text ? room - 2 : room);
  std::memset(buffer, 0, static_cast<std::size_t>(room));
  if (bytes > 0)
    std::memcpy(buffer, static_cast<const char*>(data) + offset, static_cast<std::size_t>(bytes));
  offset += bytes;
  return bytes < *left ? SQL_SUCCESS_WITH_INFO : SQL_SUCCESS;
}

}  // extern "C"

}  // namespace mainstay::adapters::odbc
