#include "actors/adapters/odbc/dialect.hpp"

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"

namespace mainstay::adapters::odbc {

namespace {

Dialect mysql_dialect() {
  Dialect dialect;
  dialect.name = "mysql";
  dialect.products = {"mysql", "mariadb"};
  dialect.quotes = "``";
  // Without strict mode, the server truncates text and replaces characters with only a warning. The
  // text in /*M!100300 ... */ runs only on MariaDB 10.3 or later, and the text in /*!50708 ... */
  // only on MySQL 5.7.8 or later.
  dialect.session = {
      "set session sql_mode = concat_ws(',', nullif(@@sql_mode, ''), 'STRICT_ALL_TABLES'), "
      "innodb_lock_wait_timeout = {seconds}, lock_wait_timeout = {seconds} /*M!100300 , "
      "max_statement_time = {seconds}, idle_transaction_timeout = 10 + 2 * {seconds} */ /*!50708 , "
      "max_execution_time = {ms} */"};
  dialect.remove = "delete t from {source} t{rest}";
  dialect.snapshot = "set transaction isolation level repeatable read";
  dialect.insert_returning = "insert into {into} values ({values}) returning {id}";
  dialect.rollback_count = "show session status like 'Com_rollback'";
  dialect.limits_statements = true;
  dialect.local_clock = dialect.zoned_clock = "now(6)";
  dialect.boolean_text = "cast({0} + 0 as char)";
  dialect.number_text = dialect.timestamp_text = "cast({0} as char)";
  dialect.float_as_double = "({0} + 0e0)";
  dialect.declared_types = "show columns from ";
  // Without the cast, the server would compare a number with a text parameter as floating point,
  // and lose digits.
  dialect.exact_parameter = "cast(? as decimal(65,30))";
  dialect.lock = "select get_lock(?, @@lock_wait_timeout)";
  dialect.unlock = "select release_lock(?)";
  // This query returns the type of each parameter of a procedure. It reports FLOAT as "real", and
  // includes the precision of time types. `wanted` is the procedure's name without quotes,
  // optionally with its schema.
  dialect.parameter_types =
      "select case when data_type in ('datetime', 'timestamp', 'time') then concat(data_type, '(', "
      "datetime_precision, ')') when data_type = 'float' then replace(dtd_identifier, 'float', "
      "'real') else dtd_identifier end from "
      "information_schema.parameters, (select replace(?, '`', '') as wanted) w where "
      "specific_name = substring_index(wanted, '.', -1) and specific_schema = if(instr(wanted, "
      "'.'), substring_index(wanted, '.', 1), database()) and routine_type = 'PROCEDURE' order by "
      "ordinal_position";
  dialect.lacks_rollback =
      "select t.engine from information_schema.tables t join information_schema.engines e on "
      "e.engine = t.engine, (select replace(?, '`', '') as wanted) w where e.transactions = 'NO' "
      "and t.table_name = substring_index(wanted, '.', -1) and t.table_schema = if(instr(wanted, "
      "'.'), substring_index(wanted, '.', 1), database())";
  // These MySQL error numbers mark temporary failures:
  //   1021, 1114        The disk or table is full.
  //   1040, 1047, 1053  The server has too many connections, is not ready or is shutting down.
  //   1205, 1213        A lock wait timed out, or a deadlock occurred.
  //   1290, 1792, 1836  The server or transaction is read-only.
  //   1317, 1969, 3024  The statement was interrupted or timed out.
  //   1927, 2006, 2013  The connection was killed or lost.
  dialect.transient_errors = {1021, 1040, 1047, 1053, 1114, 1205, 1213, 1290,
                              1317, 1792, 1836, 1927, 1969, 2006, 2013, 3024};
  return dialect;
}

Dialect postgresql_dialect() {
  Dialect dialect;
  dialect.name = "postgresql";
  dialect.products = {"postgresql"};
  dialect.session = {"set statement_timeout = {ms}",
                     "select set_config('idle_in_transaction_session_timeout', (10000 + 2 * "
                     "{ms})::text, false)",
                     "set default_transaction_isolation = 'read committed'"};
  dialect.procedures_may_commit = false;
  dialect.snapshot = "set transaction isolation level repeatable read";
  dialect.insert_returning = "insert into {into} values ({values}) returning {id}";
  dialect.write_count =
      "select sum(n_tup_ins + n_tup_upd + n_tup_del)::text from pg_stat_xact_user_tables";
  dialect.limits_statements = dialect.compares_rows = true;
  dialect.local_clock = "localtimestamp";
  dialect.zoned_clock = "current_timestamp";
  dialect.number_text = dialect.timestamp_text = "cast({0} as text)";
  dialect.instant_text = "cast({0} at time zone 'UTC' as text) || 'Z'";
  dialect.lock = "select 1 from pg_advisory_xact_lock(hashtextextended(?, 0))";
  // The types come from the catalog, because the driver reports a length or precision even for
  // columns that are declared without one. The checks against rounding would then use wrong limits.
  // The recursion here and in the next query resolves a domain (typtype 'd') to its base type.
  dialect.column_types =
      "with recursive held as (select attnum, attname, atttypid as type, atttypmod as modifier "
      "from pg_attribute where attrelid = to_regclass(?) and attnum > 0 and not attisdropped union "
      "all select attnum, attname, typbasetype, typtypmod from held join pg_type t on t.oid = type "
      "and typtype = 'd') select attname::text, format_type(type, modifier) from held join pg_type "
      "t on t.oid = type and typtype <> 'd' order by attnum";
  dialect.parameter_types =
      "with recursive held as (select place, type, -1 as modifier from pg_proc, "
      "unnest(proargtypes) with ordinality a(type, place) where oid = to_regproc(?) union all "
      "select place, typbasetype, typtypmod from held join pg_type t on t.oid = type and typtype = "
      "'d') select format_type(type, nullif(modifier, -1)) from held join pg_type t on t.oid = "
      "type and typtype <> 'd' order by place";
  return dialect;
}

Dialect sqlserver_dialect() {
  Dialect dialect;
  dialect.name = "sqlserver";
  dialect.products = {"sql server"};
  dialect.quotes = "[]";
  dialect.session = {
      "set xact_abort on; set ansi_warnings on; set nocount off; set lock_timeout {ms}"};
  dialect.iso_dates = "set dateformat ymd";
  // The concatenation with the column gives the parameter the column's collation. The cast to
  // varchar then replaces the characters that this collation's code page lacks.
  dialect.stored_characters =
      "cast(cast(isnull(max({0}), '') + ? as varchar(max)) as nvarchar(max))";
  // OUTPUT without INTO is not allowed on a table with triggers.
  dialect.insert_returning =
      "declare @ids table (id nvarchar(400)); insert into {into} output inserted.{id} into @ids "
      "values ({values}); select id from @ids";
  dialect.column_types =
      "select name from sys.columns where object_id = object_id(?) order by column_id";
  dialect.limited = "select top {rows} {columns} from {source} t{rest}";
  dialect.locking = "select {columns} from {source} t with (updlock, rowlock){rest}";
  dialect.update = "update t set {change} from {source} t{rest}";
  dialect.remove = "delete t from {source} t{rest}";
  dialect.local_clock = "sysdatetime()";
  dialect.zoned_clock = "sysdatetimeoffset()";
  // Style 126 is ISO 8601.
  dialect.timestamp_text = "convert(varchar(40), {0}, 126)";
  dialect.instant_text =
      "convert(varchar(40), cast(switchoffset({0}, '+00:00') as datetime2), 126) + 'Z'";
  dialect.call = "{{call {name}({parameters})}}";
  dialect.lock =
      "declare @result int; exec @result = sp_getapplock ?, 'Exclusive', 'Session'; select case "
      "when @result >= 0 then 1 else 0 end";
  dialect.unlock = "exec sp_releaseapplock ?, 'Session'";
  // The query includes the declared lengths, so that the adapter can check them. The server
  // silently truncates text that is too long for a parameter.
  dialect.parameter_types =
      "select case when name in ('decimal', 'numeric', 'money', 'smallmoney') then "
      "concat('numeric(', digits, ',', scale, ')') when name = 'datetime' then 'datetime(2)' when "
      "name in ('datetime2', 'datetimeoffset', 'time') then concat(name, '(', scale, ')') when "
      "name in ('char', 'varchar') and bytes > 0 then concat(name, '(', bytes, ')') when name in "
      "('nchar', 'nvarchar') and bytes > 0 then concat(name, '(', bytes / 2, ')') else name end "
      "from (select type_name(system_type_id) as name, [precision] as digits, scale, max_length as "
      "bytes, parameter_id from sys.parameters where object_id = object_id(?)) p order by "
      "parameter_id";
  // The numbers mean:
  //   701, 8645, 1105, 9002    The server is out of memory, data space or log space.
  //   921, 922, 6005           The database is recovering or shutting down.
  //   976, 978, 983, 3906      The replica is inaccessible or read-only.
  //   1204, 1205, 1222         No locks are left, a deadlock occurred or a lock wait timed out.
  //   10928 and above          Azure SQL is busy, over a limit or unavailable.
  dialect.transient_errors = {701,  921,  922,  976,  978,   983,   1105,  1204,  1205, 1222,
                              3906, 6005, 8645, 9002, 10928, 10929, 40197, 40501, 40613};
  return dialect;
}

Dialect oracle_dialect() {
  Dialect dialect;
  dialect.name = "oracle";
  dialect.products = {"oracle"};
  // Paging needs ORDER BY to agree with comparisons such as ">". If Oracle compares in binary order
  // (NLS_COMP), the session is therefore made to sort in binary order too (NLS_SORT). With a
  // linguistic NLS_COMP, the two already agree.
  dialect.session = {"alter session set nls_numeric_characters = '.,'",
                     "begin for p in (select value from nls_session_parameters where parameter = "
                     "'NLS_COMP' and value = 'BINARY') loop execute immediate 'alter session set "
                     "nls_sort = binary'; end loop; end;"};
  dialect.pads_parameters = false;
  dialect.iso_dates = R"(alter session set nls_date_format = 'YYYY-MM-DD"{0}"HH24:MI:SS' )"
                      R"(nls_timestamp_format = 'YYYY-MM-DD"{0}"HH24:MI:SS.FF' )"
                      R"(nls_timestamp_tz_format = 'YYYY-MM-DD"{0}"HH24:MI:SS.FFTZH:TZM')";
  dialect.stored_characters = "to_nchar(max({0}) || to_char(?))";
  dialect.snapshot = "set transaction read only";
  // The lock's number is taken from the first seven hexadecimal digits of its name. The arguments
  // request exclusive mode (6), a wait of one second, and release on commit. The outcomes 1 and 2
  // are timeout and deadlock.
  //
  // The call is dynamic SQL, so that a missing privilege on DBMS_LOCK raises an error that can be
  // caught (-6550). Such a user continues without the lock.
  dialect.lock =
      "declare lock_id integer := to_number(substr(to_char(?), 1, 7), 'xxxxxxx'); outcome integer; "
      "is_busy exception; not_granted exception; pragma exception_init(is_busy, -54); pragma "
      "exception_init(not_granted, -6550); begin execute immediate 'begin :1 := "
      "sys.dbms_lock.request(' || lock_id || ', 6, 1, true); end;' using out outcome; if outcome "
      "in (1, 2) then raise is_busy; end if; exception when not_granted then null; end;";
  dialect.probe = "select 1 from dual";
  dialect.limited = "select * from (select {columns} from {source} t{rest}) where rownum <= {rows}";
  dialect.local_clock = "cast(systimestamp as timestamp)";
  dialect.zoned_clock = "systimestamp";
  dialect.number_text = "to_char({0})";
  dialect.timestamp_text = R"(to_char(cast({0} as timestamp(9)), 'YYYY-MM-DD"T"HH24:MI:SS.FF9'))";
  dialect.instant_text = R"(to_char(sys_extract_utc({0}), 'YYYY-MM-DD"T"HH24:MI:SS.FF9"Z"'))";
  dialect.seconds_parameter = R"(to_date(?, 'YYYY-MM-DD"T"HH24:MI:SS'))";
  dialect.timestamp_parameter = R"(to_timestamp(?, 'YYYY-MM-DD"T"HH24:MI:SS.FF'))";
  dialect.instant_parameter = R"(to_timestamp_tz(?, 'YYYY-MM-DD"T"HH24:MI:SS.FFTZH:TZM'))";
  dialect.call = "{{call {name}({parameters})}}";
  // The ORA numbers mean:
  //   18, 20, 4031           The server is out of sessions, processes or memory.
  //   51, 54, 60, 4021       A resource is locked, or a deadlock occurred.
  //   257, 1653, 1654        The archive or a tablespace is full.
  //   1013, 1555, 4068       The call was cancelled, or its snapshot or package state is gone.
  //   1033, 1034, 1089       The database is starting, down or shutting down.
  //   3113, 3114, 3135       The connection was lost.
  //   16000                  The database is read-only.
  dialect.transient_errors = {18,   20,   51,   54,   60,   257,  1013, 1033, 1034, 1089,
                              1555, 1653, 1654, 3113, 3114, 3135, 4021, 4031, 4068, 16000};
  return dialect;
}

// Inserts the expression into the pattern. An empty pattern leaves it unchanged.
std::string around(std::string_view pattern, const std::string& expression) {
  return pattern.empty() ? expression : fmt::format(fmt::runtime(pattern), expression);
}

}  // namespace

const std::vector<Dialect>& dialects() {
  static const std::vector<Dialect> all{mysql_dialect(), oracle_dialect(), postgresql_dialect(),
                                        sqlserver_dialect()};
  return all;
}

const Dialect* find_dialect(std::string_view name) {
  const std::string wanted = lower(name);
  for (const Dialect& dialect : dialects()) {
    if (dialect.name == wanted) return &dialect;
    for (const std::string_view product : dialect.products)
      if (wanted.find(product) != std::string::npos) return &dialect;
  }
  return nullptr;
}

std::string quoted_name(const Dialect& dialect, std::string_view name) {
  std::string text{dialect.quotes.front()};
  for (const char c : name) text.append(c == dialect.quotes.back() ? 2 : 1, c);
  return text + dialect.quotes.back();
}

std::string as_text(const Dialect& dialect, const Column& column, const std::string& expression) {
  switch (column.kind) {
    case Kind::boolean:
      return around(dialect.boolean_text, expression);
    case Kind::number:  // PostgreSQL prints money with a currency sign and separators.
      if (column.declared.starts_with("bit(")) return around(dialect.boolean_text, expression);
      return around(dialect.number_text,
                    around(column.type == "money" ? "cast({0} as numeric)" : "", expression));
    case Kind::real:
      return around(dialect.number_text,
                    around(column.type == "real" ? dialect.float_as_double : "", expression));
    case Kind::date:
    case Kind::timestamp:
      return around(dialect.timestamp_text, expression);
    case Kind::instant:
      return around(dialect.instant_text, expression);
    case Kind::rowversion:
      return around("cast({0} as bigint)", expression);
    case Kind::text:
    case Kind::binary:
      break;
  }
  return expression;
}

std::string placeholder(const Dialect& dialect, const Column& column) {
  std::string_view pattern;
  if (column.kind == Kind::number || column.kind == Kind::boolean)
    pattern = dialect.exact_parameter;
  if (column.kind == Kind::timestamp)
    pattern = column.type.starts_with("timestamp(0)") ? dialect.seconds_parameter
                                                      : dialect.timestamp_parameter;
  if (column.kind == Kind::instant) pattern = dialect.instant_parameter;
  if (column.kind == Kind::rowversion) pattern = "cast(cast(? as bigint) as binary(8))";
  return pattern.empty() ? "?" : std::string{pattern};
}

}  // namespace mainstay::adapters::odbc
