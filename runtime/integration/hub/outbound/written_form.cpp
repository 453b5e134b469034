// A `table` is the part of an adapter's settings for one type of operation, such as a
// [[settings.out]] table. Each kind of adapter has a function that collects the fields that its
// table selects.
#include "runtime/integration/hub/outbound/written_form.hpp"

#include <algorithm>

#include "runtime/base/ascii.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/definition.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

const char* outbound_tables_of(std::string_view kind) {
  if (kind == "odbc") return "write";
  if (kind == "postgres") return "inbox";
  return kind == "mqtt" ? "dispatch" : "out";
}

// Calls `visit` for each string in a setting, however deeply it is nested.
template <class Visit>
void visit_strings(const Value& setting, const Visit& visit) {
  if (setting.is(Type::string)) visit(setting.text());
  if (setting.is(Type::array))
    for (const Value& item : setting.items()) visit_strings(item, visit);
  if (setting.is(Type::object))
    for (const json::Member& member : setting.members()) visit_strings(member.second, visit);
}

// Returns whether the table leaves out some of a document's fields.
bool selects_fields(std::string_view kind, const Value& table) {
  if (kind == "file") {
    const std::string format = text_of(table, "format");
    return format == "csv" || (format == "ndjson" && !text_of(table, "rows").empty());
  }
  if (kind == "odbc") {
    bool has_document = false;
    visit_strings(table, [&](const std::string& source) { has_document |= source == "$document"; });
    return !has_document;
  }
  if (kind == "postgres")
    return table.find("document") != nullptr && text_of(table, "document").empty();
  if (kind == "http") return table.find("body") != nullptr || text_of(table, "form") == "empty";
  return kind == "mqtt" && text_of(table, "form") == "command";
}

void set_written(Value& written, std::string name, const Value* field) {
  if (field != nullptr && !field->is(Type::null)) written.set(std::move(name), *field);
}

// Collects the fields that the templates in these settings insert with placeholders such as
// "{/order}".
Value placeholder_fields(const Value& table, std::initializer_list<const char*> settings,
                         const Value& document) {
  Value written = Value::object();
  const auto collect = [&](const std::string& text) {
    for (auto at = text.find("{/"); at != text.npos; at = text.find("{/", at + 1)) {
      const std::string pointer = text.substr(at + 1, text.find('}', at) - at - 1);
      set_written(written, pointer, json::find(document, pointer));
    }
  };
  for (const char* name : settings)
    if (const Value* setting = table.find(name)) visit_strings(*setting, collect);
  return written;
}

// Returns one row of a database table, or the parameters of a call. A source is a JSON pointer into
// the document, a field of `item`, or a variable such as "$key", which is not content.
Value database_row(const Value& table, const Value& document, const Value& item) {
  Value written = Value::object();
  const auto add = [&](std::string name, const Value& source) {
    if (!source.is(Type::string) || source.text().starts_with('$')) return;
    const std::string& path = source.text();
    set_written(written, std::move(name),
                path.starts_with('/') ? json::find(document, path) : json::find(item, "/" + path));
  };
  if (const Value* columns = json::find(table, "columns", Type::object))
    for (const auto& [name, source] : columns->members()) add(name, source);
  std::size_t number = 0;
  if (const Value* parameters = table.find("parameters"))
    visit_strings(*parameters, [&](const std::string& source) {
      add(std::to_string(++number), Value::string(source));
    });
  return written;
}

Value database_fields(const Value& table, const Value& document) {
  Value written = database_row(table, document, document);
  Value line_tables = Value::array();
  for (const Value& lines : items_at(table, "lines")) {
    Value& rows = line_tables.items().emplace_back(Value::array());
    const Value* items = json::find(document, text_of(lines, "each"));
    if (items == nullptr || !items->is(Type::array)) continue;
    for (const Value& item : items->items())
      rows.items().push_back(database_row(lines, document, item));
  }
  if (!line_tables.items().empty()) written.set("$lines", std::move(line_tables));
  return written;
}

// Returns the rows of a CSV or NDJSON file, or the document itself if the adapter would reject it.
Value file_rows(const Value& table, const Value& document) {
  const std::string pointer = text_of(table, "rows");
  if (text_of(table, "format") == "ndjson") {
    const Value* items = json::find(document, pointer);
    return items != nullptr ? *items : document;
  }
  std::vector<std::string> columns;
  if (const Value* listed = table.find("columns"))
    visit_strings(*listed, [&columns](const std::string& name) { columns.push_back(name); });
  const auto cells = csv_cells(document, pointer, columns);
  if (!cells) return document;
  Value rows = Value::array();
  for (const std::vector<std::string>& texts : *cells) {
    Value& row = rows.items().emplace_back(Value::object());
    for (std::size_t i = 0; i < columns.size(); ++i) row.set(columns[i], Value::string(texts[i]));
  }
  return rows;
}

bool is_nested(const Value& field) {
  return field.is(Type::object) || field.is(Type::array);
}

// A Sparkplug command has one metric for each scalar field.
Value command_fields(const Value& table, const Value& document) {
  Value written = placeholder_fields(table, {"topic"}, document);
  if (document.is(Type::object))
    for (const auto& [name, field] : document.members())
      if (!is_nested(field)) set_written(written, name, &field);
  return written;
}

// Returns whether the SQL statement has one of these keywords. Comments and quoted texts have none,
// and neither does a call of the function replace().
bool has_sql_keyword(std::string_view sql, std::initializer_list<std::string_view> keywords) {
  const auto skip_past = [&sql](std::string_view end, std::size_t from) {
    const std::size_t at = sql.find(end, from);
    sql.remove_prefix(at == sql.npos ? sql.size() : at + end.size());
  };
  while (!sql.empty()) {
    std::size_t length = 0;
    while (length < sql.size() && (is_alphanumeric(sql[length]) || sql[length] == '_')) ++length;
    const std::string word = lower(sql.substr(0, length));
    const bool is_function = word == "replace" && sql.substr(length).starts_with('(');
    if (!is_function && std::ranges::count(keywords, word) != 0) return true;
    if (sql.starts_with("--"))
      skip_past("\n", 2);
    else if (sql.starts_with("/*"))
      skip_past("*/", 2);
    else if (sql.starts_with('\'') || sql.starts_with('"'))
      skip_past(sql.substr(0, 1), 1);
    else
      sql.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return false;
}

WrittenForm::Repetition odbc_repetition(const Value& table) {
  using Repetition = WrittenForm::Repetition;
  const std::string sql = text_of(table, "statement");
  if (table.find("replace") != nullptr ||
      has_sql_keyword(sql, {"update", "merge", "delete", "replace"}))
    return Repetition::replaces;
  const bool calls_procedure =
      table.find("procedure") != nullptr || (!sql.empty() && !has_sql_keyword(sql, {"insert"}));
  return calls_procedure ? Repetition::unknown : Repetition::adds;
}

WrittenForm::Repetition http_repetition(const Value& table) {
  using Repetition = WrittenForm::Repetition;
  // Each revision has its own key, so a path with the key names another object each time.
  if (text_of(table, "path").find("{key}") != std::string::npos) return Repetition::adds;
  const std::string method = text_of(table, "method");
  return method == "PUT" || method == "PATCH" ? Repetition::replaces : Repetition::unknown;
}

Result<std::string> csv_cell(const Value& document, const Value& item, const std::string& column) {
  const bool is_pointer = column.starts_with('/');
  const Value* found = is_pointer ? json::find(item, column) : item.find(column);
  if (found == nullptr && is_pointer)
    if (const Value* outer = json::find(document, column); outer != nullptr && !is_nested(*outer))
      found = outer;
  if (found == nullptr || found->is(Type::null)) return std::string{};
  if (found->is(Type::string) || found->is(Type::number)) return found->text();
  if (found->is(Type::boolean)) return json::to_text(*found);
  return fail(Errc::invalid_argument, "column " + column + " must be a string or a number");
}

}  // namespace

WrittenForm::WrittenForm(const AdapterDefinition& definition, std::string_view type)
    : kind_{definition.kind} {
  if (!definition.library.empty()) return;
  for (const Value& table : items_at(definition.settings, outbound_tables_of(kind_)))
    if (text_of(table, "type") == type && selects_fields(kind_, table)) table_ = &table;
}

Value WrittenForm::of(const Value& document) const {
  if (is_whole()) return document;
  if (kind_ == "mqtt") return command_fields(*table_, document);
  if (kind_ == "http") {
    if (text_of(*table_, "form") == "empty")
      return placeholder_fields(*table_, {"path", "headers", "read"}, document);
    return placeholder_fields(*table_, {"path", "headers", "read", "body"}, document);
  }
  if (kind_ != "file") return database_fields(*table_, document);
  Value written = placeholder_fields(*table_, {"name"}, document);
  written.set("rows", file_rows(*table_, document));
  return written;
}

bool WrittenForm::is_blank(const Value& document) const {
  return !is_whole() && kind_ == "file" && file_rows(*table_, document) == Value::array();
}

WrittenForm::Repetition WrittenForm::repetition() const {
  if (is_whole()) return Repetition::unknown;
  if (kind_ == "odbc") return odbc_repetition(*table_);
  return kind_ == "http" ? http_repetition(*table_) : Repetition::adds;
}

bool WrittenForm::replaces_lines() const {
  return !is_whole() && kind_ == "odbc" && table_->find("replace") != nullptr &&
         table_->find("lines") != nullptr;
}

Result<CsvCells> csv_cells(const Value& document, const std::string& rows,
                           const std::vector<std::string>& columns) {
  std::vector<const Value*> items{&document};
  const Value no_item = Value::object();
  if (!rows.empty()) {
    const Value* found = json::find(document, rows);
    if (found == nullptr || !found->is(Type::array))
      return fail(Errc::invalid_argument,
                  "the document must contain an array of rows at the JSON pointer " + rows);
    items.clear();
    for (const Value& item : found->items()) items.push_back(&item);
    const bool shows_action =
        std::ranges::count(columns, "/action") != 0 && document.find("action") != nullptr;
    if (items.empty() && shows_action) items.push_back(&no_item);
  }
  CsvCells cells;
  for (const Value* item : items) {
    std::vector<std::string>& row = cells.emplace_back();
    for (const std::string& column : columns) {
      TRY_ASSIGN(row.emplace_back(), csv_cell(document, *item, column));
    }
  }
  return cells;
}

}  // namespace mainstay::integration
