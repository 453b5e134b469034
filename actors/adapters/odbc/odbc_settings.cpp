// Reads and validates the adapter's settings. Settings::wrong() records a configuration error and
// lets parsing continue, and Settings::done() returns the result at the end. A source is the text
// that says where a column's value comes from (see Sources).
#include "actors/adapters/odbc/odbc_settings.hpp"

#include <algorithm>
#include <filesystem>

#include "actors/adapters/common/settings.hpp"
#include "actors/adapters/sql/documents.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/json_pointer.hpp"

namespace mainstay::adapters::odbc {

namespace {

constexpr std::uint64_t version_overlap_max = 1'000'000'000'000'000;
constexpr Millis time_overlap_max{366LL * 24 * 3'600'000};

// Returns true for a name as it is written in SQL, such as orders, dbo.Orders, [Order Lines] or
// "Wms"."Orders".
bool is_object_name(std::string_view name) {
  for (std::size_t at = 0; at < name.size(); ++at) {
    const char c = name[at];
    if (c == '"' || c == '`' || c == '[') {
      at = name.find(c == '[' ? ']' : c, at + 1);
      if (at == std::string_view::npos) return false;
    } else if (!is_alphanumeric(c) && (static_cast<unsigned char>(c) & 0x80U) == 0 &&
               std::string_view{"_$#@."}.find(c) == std::string_view::npos) {
      // The character is not allowed in an unquoted name. Bytes with the high bit set belong to
      // non-ASCII characters, which are allowed.
      return false;
    }
  }
  return true;
}

// Reads a setting that holds the name of a table or procedure.
std::string take_object(Settings& from, std::string_view setting, bool required) {
  std::string name = required ? from.required_text(setting) : from.text(setting, "");
  if (!is_object_name(name))
    from.wrong(setting, "'" + name +
                            "' is not a valid name. Write it as in SQL, such as orders, dbo.Orders "
                            "or [Order Lines]");
  return name;
}

std::string scalar_text(Settings& from, std::string_view setting, const json::Value& value) {
  if (value.is(json::Type::string) || value.is(json::Type::number)) return value.text();
  if (!value.is(json::Type::boolean))
    from.wrong(setting, "expected a string, a number or a boolean");
  return json::to_text(value);
}

// Reads a setting that holds one value or an array of values.
std::vector<std::string> take_list(Settings& from, std::string_view setting) {
  std::vector<std::string> list;
  const json::Value* value = from.value(setting);
  if (value == nullptr) return list;
  if (!value->is(json::Type::array)) return {scalar_text(from, setting, *value)};
  for (const json::Value& item : value->items()) list.push_back(scalar_text(from, setting, item));
  return list;
}

// Trims whitespace and semicolons, because users often copy a statement from their SQL tool
// together with its semicolon.
std::string without_semicolon(std::string_view query) {
  return std::string{trimmed(query, " \t\r\n;")};
}

void require_one(Settings& from, const std::array<const char*, 3>& names,
                 const std::array<bool, 3>& given) {
  if (std::count(given.begin(), given.end(), true) != 1)
    from.wrong(names[0], std::string{"set exactly one of '"} + names[0] + "', '" + names[1] +
                             "' and '" + names[2] + "'");
}

void read_rejection(Settings& from, Poll& poll) {
  poll.reason_column = from.text("reason_column", "");
  const json::Value* rejected = from.value("rejected");
  if (rejected == nullptr) {
    if (!poll.reason_column.empty()) from.wrong("reason_column", "requires 'rejected'");
    return;
  }
  poll.rejected = scalar_text(from, "rejected", *rejected);
  if (poll.done.empty() || poll.rejected.empty() || poll.rejected == poll.done ||
      std::ranges::contains(poll.pending, poll.rejected))
    from.wrong("rejected", "requires 'done', and must differ from it and from 'pending'");
  const auto is_reason = [&poll](const std::string& name) {
    return !name.empty() && lower(name) == lower(poll.reason_column);
  };
  if (is_reason(poll.column) || is_reason(poll.subject) ||
      std::ranges::any_of(poll.key, is_reason) || std::ranges::any_of(poll.columns, is_reason))
    from.wrong("reason_column", "must not be a column that another setting names");
}

void read_poll_mode(Settings& from, Poll& poll) {
  const std::string version = from.text("version_column", "");
  const std::string timestamp = from.text("timestamp_column", "");
  const std::string status = from.text("status_column", "");
  require_one(from, {"version_column", "timestamp_column", "status_column"},
              {!version.empty(), !timestamp.empty(), !status.empty()});
  // Only one of the three names is not empty.
  poll.column = version + timestamp + status;
  if (!version.empty()) {
    poll.overlap = static_cast<std::int64_t>(from.integer("overlap", 1000, 0, version_overlap_max));
  } else if (!timestamp.empty()) {
    poll.mode = PollMode::timestamp;
    poll.overlap =
        sql::take_duration(from, "overlap", Millis{300'000}, Millis{0}, time_overlap_max).count();
  } else {
    poll.mode = PollMode::status;
    poll.pending = take_list(from, "pending");
    if (poll.pending.empty()) from.wrong("pending", "is required together with 'status_column'");
    if (const json::Value* done = from.value("done")) {
      poll.done = scalar_text(from, "done", *done);
      if (poll.done.empty() || std::count(poll.pending.begin(), poll.pending.end(), poll.done) > 0)
        from.wrong("done", "must not be empty, and must differ from every value of 'pending'");
    }
  }
}

PollLines read_poll_lines(Settings& from, const std::vector<PollLines>& earlier_lines) {
  PollLines lines{from.text("field", "lines"), take_object(from, "table", true),
                  take_texts(from, "join"),    take_list(from, "key"),
                  take_list(from, "columns"),  without_semicolon(from.text("where", ""))};
  if (lines.join.empty())
    from.wrong("join",
               "is required. Pair the columns of the lines with those of the header, as in "
               "{order_id = \"id\"}");
  if (lines.key.empty())
    from.wrong("key", "is required. Name the columns that identify a line within its header");
  if (lines.field.empty() || std::ranges::count(earlier_lines, lines.field, &PollLines::field) > 0)
    from.wrong("field", "must not be empty, and must differ for each table of lines");
  return lines;
}

Poll read_poll(Settings& from) {
  Poll poll;
  poll.type = from.required_text("type");
  poll.table = take_object(from, "table", true);
  poll.key = take_list(from, "key");
  if (poll.key.empty()) from.wrong("key", "is required. Name the columns that identify a row");
  poll.columns = take_list(from, "columns");
  poll.where = without_semicolon(from.text("where", ""));
  poll.subject = from.text("subject", "");
  read_poll_mode(from, poll);
  read_rejection(from, poll);
  for (Settings& lines : from.tables("lines"))
    poll.lines.push_back(read_poll_lines(lines, poll.lines));
  if (std::vector<std::string> group = take_list(from, "group_by"); !group.empty()) {
    poll.line_key = std::exchange(poll.key, std::move(group));
    if (!poll.lines.empty()) from.wrong("group_by", "cannot be combined with 'lines'");
  }
  return poll;
}

// Validates a source, which is the text that says where a column's value comes from. A column of a
// table of line items (`in_line`) may also use "$id", or the name of a field of the array item.
void check_source(Settings& from, std::string_view setting, const std::string& source,
                  bool in_line) {
  if (source == "$key" || source == "$subject" || source == "$document") return;
  if (in_line && source == "$id") return;
  const bool relative = in_line && !source.starts_with('/') && !source.starts_with('$');
  if (source.empty() || !json::check_pointer(relative ? "/" + source : source))
    from.wrong(setting, "'" + source +
                            "' is not a valid source. Expected a JSON pointer such as \"/order\", "
                            "or \"$key\", \"$subject\" or \"$document\"");
}

Sources take_columns(Settings& from, bool in_line) {
  Sources columns = take_texts(from, "columns");
  if (columns.empty()) from.wrong("columns", "is required together with 'table'");
  for (const auto& [name, source] : columns) check_source(from, "columns", source, in_line);
  return columns;
}

json::Object take_constants(Settings& from) {
  json::Object constants;
  const json::Value* table = from.value("constants");
  if (table == nullptr) return constants;
  if (!table->is(json::Type::object)) {
    from.wrong("constants", "expected a table, such as {STATUS = \"N\"}");
    return constants;
  }
  for (const auto& [name, value] : table->members())
    constants.emplace_back(name, value.is(json::Type::number)
                                     ? value
                                     : json::Value::string(scalar_text(from, "constants", value)));
  return constants;
}

std::vector<std::string> take_sources(Settings& from, std::string_view setting) {
  std::vector<std::string> sources = take_list(from, setting);
  for (const std::string& source : sources) check_source(from, setting, source, false);
  return sources;
}

LineTable read_lines(Settings& from) {
  LineTable lines{take_object(from, "table", true), from.required_text("each"),
                  take_columns(from, true), take_constants(from)};
  if (!json::check_pointer(lines.each))
    from.wrong("each", "expected a JSON pointer such as \"/lines\"");
  return lines;
}

// Reads the settings that determine how the adapter proves that an operation was already applied.
void read_proof(Settings& from, Write& write) {
  write.key_column = from.text("key_column", "");
  write.lookup = without_semicolon(from.text("lookup", ""));
  write.marker_table = take_object(from, "marker_table", false);
  require_one(from, {"key_column", "lookup", "marker_table"},
              {!write.key_column.empty(), !write.lookup.empty(), !write.marker_table.empty()});
  if (!write.key_column.empty() && write.table.empty())
    from.wrong("key_column", "requires 'table'. Use 'lookup' or 'marker_table' instead");
  if (write.marker_table.empty()) write.receipt = from.text("receipt", "");
  if (write.lookup.empty()) return;
  write.lookup_parameters = take_sources(from, "lookup_parameters");
  if (write.lookup_parameters.empty()) write.lookup_parameters = {"$key"};
  if (write.lookup.find('?') == std::string::npos)
    from.wrong("lookup", "must have a ? for each value of 'lookup_parameters'");
}

// Returns the columns of a line table that are filled from the same sources as the header's columns
// `header`, and thus refer to the header. For example, the header column {NO, "/order"} selects the
// line column {ORDER_NO, "/order"}. Returns an empty list unless every source of `header` is
// covered.
Sources columns_from(Sources columns, const Sources& header) {
  std::erase_if(columns, [&header](const auto& column) {
    return std::ranges::count(header, column.second, &Sources::value_type::second) == 0;
  });
  for (const auto& [name, source] : header)
    if (std::ranges::count(columns, source, &Sources::value_type::second) == 0) return {};
  return columns;
}

// Reads the setting `replace`, which names the columns that identify a document's row, so that a
// later revision of the document updates that row.
void read_replacement(Settings& from, Write& write) {
  for (const std::string& name : take_list(from, "replace")) {
    const auto column = std::ranges::find_if(
        write.columns, [&name](const auto& one) { return lower(one.first) == lower(name); });
    if (column == write.columns.end() || column->second == "$key" || column->second == "$document")
      from.wrong("replace",
                 "'" + name +
                     "' must be one of 'columns', and must have the same value in every revision");
    else
      write.replace.push_back(*column);
  }
  if (write.replace.empty()) return;
  write.replace_where = without_semicolon(from.text("replace_where", ""));
  if (write.marker_table.empty())
    from.wrong("replace", "requires 'marker_table', because a replaced row proves nothing");
  // Replacing a document deletes its old lines. They are found by the header's generated ID if they
  // store it, and otherwise by the columns in 'replace'.
  for (LineTable& lines : write.lines) {
    lines.header = columns_from(lines.columns, {{"", "$id"}});
    if (lines.header.empty()) lines.header = columns_from(lines.columns, write.replace);
    if (lines.header.empty())
      from.wrong("replace", "table " + lines.table +
                                " needs a column with the source \"$id\", or columns with the same "
                                "sources as those in this setting");
  }
}

Write read_write(Settings& from) {
  Write write;
  write.type = from.required_text("type");
  write.table = take_object(from, "table", false);
  write.procedure = take_object(from, "procedure", false);
  write.statement = from.text("statement", "");
  if (write.procedure.empty() && from.has("allow_no_rows"))
    write.allow_no_rows = from.boolean("allow_no_rows", false);
  require_one(from, {"table", "procedure", "statement"},
              {!write.table.empty(), !write.procedure.empty(), !write.statement.empty()});
  if (write.table.empty()) {
    write.parameters = take_sources(from, "parameters");
    if (from.value("lines") != nullptr)
      from.wrong("lines",
                 "requires 'table'. To replace a header and its lines, also set 'replace'");
  } else if (!from.has("columns") && !from.has("lines")) {
    write.constants = take_constants(from);
  } else {
    write.columns = take_columns(from, false);
    write.constants = take_constants(from);
    for (Settings& lines : from.tables("lines")) write.lines.push_back(read_lines(lines));
    write.id_column = from.text("id_column", "");
    for (const LineTable& lines : write.lines)
      for (const auto& [name, source] : lines.columns)
        if (source == "$id" && write.id_column.empty())
          from.wrong("id_column",
                     "is required for the source \"$id\". Name the column of 'table' whose value "
                     "the database generates");
  }
  read_proof(from, write);
  read_replacement(from, write);
  return write;
}

ConnectionOptions read_connection(Settings& from, const integration::AdapterContext& context) {
  ConnectionOptions options;
  options.connection = from.required_text("connection");
  if (const std::string file = from.text("password_file", ""); !file.empty())
    options.password_file = (std::filesystem::path{context.directory} / file).string();
  std::vector<std::string_view> names{"auto"};
  for (const Dialect& dialect : dialects()) names.push_back(dialect.name);
  options.dialect = from.choice("dialect", "auto", names);
  if (options.dialect == "auto") options.dialect.clear();
  options.timeouts = sql::take_timeouts(from, context.call_timeout);
  return options;
}

template <class Table>
void add_once(Settings& from, std::vector<Table>& tables, Table table) {
  if (table_of(tables, table.type) != nullptr)
    from.wrong("type", "'" + table.type + "' is used twice. Give each table its own type");
  tables.push_back(std::move(table));
}

}  // namespace

// The first row takes the place of a header, and the other rows become its lines.
Result<Write> with_columns_of(Write write, const json::Value& document) {
  if (write.table.empty() || !write.columns.empty()) return write;
  const json::Array& rows = json::items_at(document, "rows");
  LineTable others{write.table, "/rows", {}, write.constants, {}, 1};
  for (const json::Value& row : rows) {
    if (!row.is(json::Type::object)) continue;
    for (const json::Member& field : row.members()) {
      if (std::ranges::contains(write.columns, field.first, &Sources::value_type::first)) continue;
      write.columns.emplace_back(field.first, "/rows/0" + json::step_to(field.first));
      others.columns.emplace_back(field.first, json::step_to(field.first).substr(1));
    }
  }
  if (write.columns.empty())
    return fail(Errc::invalid_argument,
                "the document has no rows for table " + write.table +
                    ". Give the export a column table, or add 'columns' to [[settings.write]]");
  if (!write.key_column.empty()) others.columns.emplace_back(write.key_column, "$key");
  if (rows.size() > 1) write.lines.push_back(std::move(others));
  return write;
}

Result<OdbcSettings> read_settings(const integration::AdapterContext& context) {
  Settings from{context.settings};
  OdbcSettings settings;
  settings.connection = read_connection(from, context);
  settings.tests_login = from.boolean("test_login", false);
  settings.marker_name = from.text("marker_name", context.name);
  for (Settings& table : from.tables("poll")) add_once(table, settings.polls, read_poll(table));
  for (Settings& table : from.tables("write")) add_once(table, settings.writes, read_write(table));
  const ZonePtr zone = sql::take_zone(from);
  for (Write& write : settings.writes) write.zone = zone;
  settings.observe = take_texts(from, "observe");
  for (auto& [kind, query] : settings.observe) {
    query = without_semicolon(query);
    if (table_of(settings.polls, kind) != nullptr)
      from.wrong("observe", "'" + kind +
                                "' is also the type of a [[settings.poll]] table, which can be "
                                "reconciled without a query. Remove the query or rename it");
  }
  TRY(from.done());
  return settings;
}

}  // namespace mainstay::adapters::odbc
