// A row is a JSON object with one field for each column of the file. `options.key` names the column
// that holds the record's key, and `options.json_columns` lists the columns whose cells contain
// JSON.
//
// A record's key is stored apart from its value, so record_of_row() normally removes the key
// field. With the key column "sku", the row {"sku": "A", "qty": 1} gives the value {"qty": 1}. The
// field can stay for two reasons:
//
//   1. The schema requires or describes it. fit_to_schema() decides that.
//   2. An index uses it. record_of_row() then puts the removed field back, if the schema allows.
//
// Schema::check() returns the first violation of the schema, so its result is true for an INVALID
// value. json::step_to("qty") returns the JSON pointer "/qty". An empty json::Value, written {}, is
// null.
#include "runtime/tool/records/import_schema.hpp"

#include <algorithm>

#include "runtime/base/json_items.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/json_pointer.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/integration/canonical/violation.hpp"
#include "runtime/integration/mapping/field_schema.hpp"
#include "runtime/integration/text/shape.hpp"
#include "runtime/record/actions.hpp"
#include "runtime/record/entry_wording.hpp"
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

// A header is the name of a record's field, but the path of an entry's field.
std::vector<std::string> steps_of_column(const ImportOptions& options, const std::string& column) {
  return options.ledger ? integration::steps_of_field(column) : std::vector{column};
}

// Returns true if a ledger entry can have this field, or a field with this path.
bool is_entry_column(const ImportOptions& options, const std::string& column) {
  const std::string field = column.substr(0, column.find('.'));
  return is_dimension_column(options, column) || column == "quantity" || column == "reverses" ||
         field == "from" || field == "to" || field == "data";
}

// Returns the names of the fields that the declaration accepts only in its own spelling.
std::vector<std::string> exact_field_names(const ImportOptions& options) {
  std::vector<std::string> names;
  if (options.declaration.ledger) {
    names = {"quantity", "from", "to", "reverses", "data"};
    for (const std::string& dimension : options.declaration.ledger->dimensions)
      names.insert(names.end(), {dimension, "from." + dimension, "to." + dimension});
  }
  if (!options.declaration.schema) return names;
  const json::Value& schema = options.declaration.schema->source();
  const std::string prefix = options.ledger ? "data." : "";
  for (const json::Value& name : json::items_at(schema, "required"))
    names.push_back(prefix + name.text());
  const json::Value* properties = json::find(schema, "properties", json::Type::object);
  const bool is_closed = !json::flag_at(schema, "additionalProperties", true) &&
                         schema.find("patternProperties") == nullptr;
  if (properties != nullptr && is_closed)
    for (const auto& [name, field] : properties->members()) names.push_back(prefix + name);
  return names;
}

// Puts `value` at the path `steps` inside `entry`. Returns false if another value is in the way.
bool put_at_path(json::Value& entry, const std::vector<std::string>& steps,
                 const json::Value& value) {
  json::Value* holder = &entry;
  for (const std::string& step : steps) {
    if (is_empty_cell(*holder) || holder->is(json::Type::null)) *holder = json::Value::object();
    if (!holder->is(json::Type::object)) return false;
    if (holder->find(step) == nullptr) holder->set(step, {});
    holder = holder->find(step);
  }
  if (!holder->is(json::Type::null)) return false;
  *holder = value;
  return true;
}

}  // namespace

integration::CellType type_of_column(const ImportOptions& options, const std::string& column) {
  if (options.ledger && column == "quantity") return integration::CellType::decimal;
  if (options.ledger && (column == "from" || column == "to")) return integration::CellType::json;
  return integration::cell_type_of(options.declaration, steps_of_column(options, column));
}

json::Array choices_of_column(const ImportOptions& options, const std::string& column) {
  const integration::FieldSchema schema{options.declaration};
  const std::vector<std::string> steps = steps_of_column(options, column);
  const json::Array& choices = schema.choices_of(steps);
  const auto texts = std::ranges::count(choices, json::Type::string, &json::Value::type);
  return texts == 0 || texts == std::ssize(choices) ? json::Array{} : choices;
}

bool is_dimension_column(const ImportOptions& options, std::string_view column) {
  if (!options.declaration.ledger) return false;
  if (column.starts_with("from.") || column.starts_with("to."))
    column.remove_prefix(column.find('.') + 1);
  return std::ranges::count(options.declaration.ledger->dimensions, column) != 0;
}

std::vector<std::string> field_names_of(std::vector<std::string> titles,
                                        const ImportOptions& options) {
  const std::vector<std::string> names = exact_field_names(options);
  for (const std::string& name : names) {
    const auto at = text::column_of(titles, name);
    if (at && std::ranges::count(names, titles[*at]) == 0) titles[*at] = name;
  }
  return titles;
}

json::Value record_of_row(json::Value row, const ImportOptions& options, bool is_table) {
  const record::Schema* schema = options.declaration.schema.get();
  const bool is_indexed = std::ranges::contains(
      options.declaration.indexes, json::step_to(options.key), &record::IndexDeclaration::pointer);
  const json::Value* key = is_indexed ? row.find(options.key) : nullptr;
  const auto indexed_key = key == nullptr ? std::nullopt : std::optional{*key};
  if (schema != nullptr)
    fit_to_schema(row, *schema, options, is_table);
  else
    row.erase(options.key);
  // An index needs the key field in the record, so it is put back unless the schema rejects it.
  if (indexed_key && row.find(options.key) == nullptr) {
    row.set(options.key, *indexed_key);
    if (schema != nullptr && schema->check(row)) row.erase(options.key);
  }
  return row;
}

json::Value entry_of_row(json::Value row, const ImportOptions& options,
                         const std::vector<std::string>& key_fields, bool is_table) {
  const record::Schema* schema = options.declaration.schema.get();
  std::erase_if(row.members(), [&](const json::Member& field) {
    const auto& [name, cell] = field;
    const bool is_key = name == options.key || std::ranges::count(key_fields, name) != 0;
    if (is_key && !is_entry_column(options, name)) return true;
    // An empty `data` cell is removed only if the schema rejects it.
    return is_table && is_empty_cell(cell) &&
           (name != "data" || (schema != nullptr && schema->check(cell)));
  });
  return row;
}

void complete_entry(json::Value& entry, const record::Declaration& declaration) {
  json::Object paths;
  for (json::Member& field : std::exchange(entry.members(), {})) {
    const bool is_path = field.first.starts_with("from.") || field.first.starts_with("to.") ||
                         field.first.starts_with("data.");
    (is_path ? paths : entry.members()).push_back(std::move(field));
  }
  // A field that contradicts another keeps its name, so that the ledger rejects it.
  for (const auto& [path, value] : paths)
    if (!put_at_path(entry, integration::steps_of_field(path), value)) entry.set(path, value);
  // check({}) returns a violation if the schema rejects null.
  if (declaration.schema && entry.find("data") == nullptr && declaration.schema->check({}))
    entry.set("data", json::Value::object());
}

bool counts_from_posting(const json::Value& entry) {
  if (!entry.is(json::Type::object) || !text_of(entry, "reverses").empty()) return false;
  const json::Value* data = entry.find("data");
  if (data == nullptr) return true;
  return data->is(json::Type::object) && data->find("time") == nullptr &&
         text_of(*data, "reason") != "opening";
}

void date_copied_entry(ImportItem& item) {
  if (item.stored && counts_from_posting(*item.stored)) return;
  put_at_path(item.value, {"data", "time"}, json::Value::string(item.posted));
}

void merge_into_stored(ImportItem& item, bool is_table) {
  if (!item.stored || !item.value.is(json::Type::object)) return;
  json::Value patch = std::exchange(item.value, *item.stored);
  if (is_table)
    std::erase_if(patch.members(), [](const json::Member& field) {
      return is_empty_cell(field.second) || field.second.is(json::Type::null);
    });
  json::merge(item.value, patch);
  item.patch = json::to_text(patch);
}

Result<void> check_import_item(ImportItem& item, const record::Declaration& declaration) {
  TRY(record::check_record_key(item.key));
  item.text = json::to_text(item.value);
  if (item.text.size() > limits::record_value_bytes_max)
    return fail(Errc::invalid_argument, "the record's value exceeds the size limit of 1 MiB");
  // Equality ignores the order of the fields, but also treats 2.4 and 2.40 as equal. The lengths of
  // the texts tell those apart. An unchanged record is not written, so no rule applies to it.
  item.is_unchanged = !declaration.ledger && item.stored == item.value &&
                      json::to_text(*item.stored).size() == item.text.size();
  if (item.is_unchanged) return {};
  // A ledger's schema applies to the `data` of an entry.
  json::Value data;
  if (declaration.ledger) {
    auto entry = record::parse_entry(*declaration.ledger, item.key, item.text);
    if (!entry) return fail(entry.error().code, record::worded_as_rule(entry.error().message));
    item.text = record::to_json(*entry);
    if (item.stored && json::canonical_text(*item.stored) == item.text) return {};
    data = std::move(entry->data);
  }
  TRY(json::check(item.text));
  TRY(record::check_size(declaration, item.text.size()));
  if (!declaration.schema) return {};
  const auto why = declaration.ledger
                       ? integration::explain_violation(*declaration.schema, data, "/data")
                       : integration::explain_violation(*declaration.schema, item.value);
  return why ? fail(Errc::invalid_argument, *why) : Result<void>{};
}

}  // namespace mainstay::tool
