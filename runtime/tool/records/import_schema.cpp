// A row is a JSON object with one field for each column of the file. `options.key` names the column
// that holds the record's key, and `options.json_columns` lists the columns whose cells contain
// JSON.
//
// A record's key is stored apart from its value, so content_of_row() normally removes the key
// field. With the key column "sku", the row {"sku": "A", "qty": 1} gives the value {"qty": 1}. The
// field can stay for two reasons:
//
//   1. The schema requires or describes it. fit_to_schema() decides that.
//   2. An index uses it. content_of_row() then puts the removed field back, if the schema allows.
//
// Schema::check() returns the first violation of the schema, so its result is true for an INVALID
// value. json::step_to("qty") returns the JSON pointer "/qty". An empty json::Value, written {}, is
// null.
#include "runtime/tool/records/import_schema.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"
#include "runtime/base/json_pointer.hpp"
#include "runtime/integration/canonical/violation.hpp"
#include "runtime/record/actions.hpp"
#include "runtime/record/ledger.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::tool {

namespace {

bool is_empty_cell(const json::Value& field) {
  return field.is(json::Type::string) && field.text().empty();
}

// Removes the key field unless the schema has a use for it, and removes the empty cells that the
// schema rejects. A required empty cell becomes null instead, if the schema accepts that.
void fit_to_schema(json::Value& row, const record::Schema& schema, const ImportOptions& options,
                   bool is_table) {
  const std::string& key = options.key;
  const auto is_required = [&schema](const std::string& name) {
    return std::ranges::count(json::items_at(schema.source(), "required"),
                              json::Value::string(name)) != 0;
  };
  // The key field is removed unless the schema requires or describes it. A field named "key" is
  // removed even if it is described, because an export adds that column to every record.
  if (!is_required(key) &&
      (key == "key" || json::find(schema.source(), "/properties" + json::step_to(key)) == nullptr))
    row.erase(key);
  for (const std::string& column : options.json_columns)
    if (is_table && is_required(column) && row.find(column) == nullptr) row.set(column, {});
  // may_yield() is true for the fields that may be given up (removed or set to null) to satisfy the
  // schema. These are the key field, unless it is required, and the other empty cells of a table.
  const auto may_yield = [&](const json::Member& field) {
    return field.first == key ? !is_required(key) : is_table && is_empty_cell(field.second);
  };
  // Each pass asks the schema for its first violation, and removes or nulls the field that caused
  // it. The loop stops if the row is valid, or if may_yield() does not allow a change to that
  // field.
  while (std::ranges::any_of(row.members(), may_yield)) {
    const auto violation = schema.check(row);
    const auto cause = std::ranges::find_if(row.members(), [&](const json::Member& field) {
      return violation && json::step_to(field.first) == violation->pointer && may_yield(field);
    });
    if (cause == row.members().end()) return;
    if (!is_required(cause->first)) {
      row.members().erase(cause);
      continue;
    }
    cause->second = {};
    if (const auto next = schema.check(row); next && next->pointer == violation->pointer) {
      // The schema rejects null too. The empty cell is put back, so that the error describes the
      // user's input.
      cause->second = json::Value::string("");
      return;
    }
  }
}

// Returns true if the JSON schema of a field does not allow a string.
bool forbids_text(const json::Value& field) {
  if (!field.is(json::Type::object)) return false;
  if (const json::Value* type = field.find("type"))
    return json::to_text(*type).find("string") == std::string::npos;
  if (std::ranges::any_of(json::items_at(field, "allOf"), forbids_text)) return true;
  for (const char* choice : {"anyOf", "oneOf"})
    if (field.find(choice) != nullptr)
      return std::ranges::all_of(json::items_at(field, choice), forbids_text);
  return field.find("enum") != nullptr &&
         std::ranges::none_of(json::items_at(field, "enum"),
                              [](const json::Value& one) { return one.is(json::Type::string); });
}

// Returns the JSON schema that applies to a column, or null. A local "$ref" is resolved.
const json::Value* schema_of_column(const ImportOptions& options, const std::string& column) {
  const json::Value& schema = options.declaration.schema->source();
  const json::Value* field = json::find(schema, "/properties" + json::step_to(column));
  if (field == nullptr && column != options.key && column != "value" &&
      json::find(schema, "/patternProperties") == nullptr)
    field = json::find(schema, "/additionalProperties");
  if (field != nullptr && text_of(*field, "$ref").starts_with("#/"))
    field = json::find(schema, text_of(*field, "$ref").substr(1));
  return field;
}

// Fails with `invalid_argument` if `value` violates the collection's schema. `under` is the value's
// JSON pointer for the error message, such as "/data" in a ledger entry.
Result<void> check_imported(const record::Declaration& declaration, const json::Value& value,
                            std::string_view under) {
  if (declaration.schema)
    if (const auto why = integration::explain_violation(*declaration.schema, value, under))
      return fail(Errc::invalid_argument, *why);
  return {};
}

}  // namespace

ColumnKind kind_of_column(const ImportOptions& options, const std::string& column) {
  if (options.ledger && column == "quantity") return ColumnKind::quantity;
  if (options.ledger)
    return column == "from" || column == "to" ? ColumnKind::typed : ColumnKind::text;
  if (!options.declaration.schema) return ColumnKind::text;
  const json::Value* field = schema_of_column(options, column);
  if (field == nullptr) return ColumnKind::text;
  // These are the patterns that the standard collections use for decimal numbers and timestamps.
  if (text_of(*field, "pattern").ends_with(R"((0|[1-9][0-9]*)(\.[0-9]+)?$)"))
    return ColumnKind::quantity;
  if (text_of(*field, "pattern").ends_with(R"(:[0-9]{2}(\.[0-9]{1,9})?Z$)"))
    return ColumnKind::moment;
  if (forbids_text(*field)) return ColumnKind::typed;
  const auto is_text = [](const json::Value& one) { return one.is(json::Type::string); };
  return !field->is(json::Type::object) ||
                 std::ranges::all_of(json::items_at(*field, "enum"), is_text)
             ? ColumnKind::text
             : ColumnKind::choice;
}

json::Value choice_of_cell(const ImportOptions& options, const std::string& column,
                           const std::string& cell) {
  const json::Array& choices = json::items_at(*schema_of_column(options, column), "enum");
  json::Value written = json::Value::string(cell);
  if (std::ranges::count(choices, written) == 0)
    for (const json::Value& one : choices)
      if (json::to_text(one) == cell) return one;
  return written;
}

bool is_indexed_column(const ImportOptions& options, const std::string& column) {
  return std::ranges::count(options.declaration.indexes, json::step_to(column),
                            &record::IndexDeclaration::pointer) != 0;
}

json::Value content_of_row(json::Value row, const ImportOptions& options, bool is_table) {
  const record::Schema* schema = options.declaration.schema.get();
  std::optional<json::Value> indexed_key;
  if (const json::Value* key = row.find(options.key);
      key != nullptr && !options.ledger && is_indexed_column(options, options.key))
    indexed_key = *key;
  if (!options.ledger && schema != nullptr)
    fit_to_schema(row, *schema, options, is_table);
  else
    row.erase(options.key);
  // `indexed_key` is the key field's value, saved above because an index needs it in the record. If
  // the field was removed, it is put back. If check() then finds a violation, it is removed for
  // good.
  if (indexed_key && row.find(options.key) == nullptr) {
    row.set(options.key, *indexed_key);
    if (schema != nullptr && schema->check(row)) row.erase(options.key);
  }
  // Removes the posting time and the empty cells from a ledger entry. An empty `data` cell is
  // removed only if the schema rejects it.
  if (options.ledger && is_table)
    std::erase_if(row.members(), [&](const auto& field) {
      const auto& [name, cell] = field;
      return name == options.time_column ||
             (is_empty_cell(cell) &&
              (name != "data" || (schema != nullptr && schema->check(cell))));
    });
  return row;
}

void add_missing_data(json::Value& entry, const record::Declaration& declaration) {
  if (declaration.ledger && declaration.schema && entry.is(json::Type::object) &&
      // check({}) returns a violation if the schema rejects null.
      entry.find("data") == nullptr && declaration.schema->check({}))
    entry.set("data", json::Value::object());
}

Result<void> check_import_item(const ImportItem& item, const record::Declaration& declaration) {
  TRY(record::check_record_key(item.key));
  const json::Value* posted = json::find(item.write, "/post/entry");
  if (posted == nullptr) {
    TRY(record::check_size(declaration, json::to_text(item.value()).size()));
    return check_imported(declaration, item.value(), "");
  }
  if (!declaration.ledger) return {};
  TRY_ASSIGN(const auto entry,
             record::parse_entry(*declaration.ledger, item.key, json::to_text(*posted)));
  TRY(record::check_size(declaration, record::to_json(entry).size()));
  return check_imported(declaration, entry.data, "/data");
}

}  // namespace mainstay::tool
