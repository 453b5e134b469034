#include "runtime/integration/mapping/id_fields.hpp"

#include "runtime/integration/mapping/column_table.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

void integer_to_text(Value* value) {
  if (value != nullptr && value->is(Type::number) &&
      value->text().find_first_not_of("0123456789") == std::string::npos)
    *value = Value::string(value->text());
}

void convert_by_schema(const Value& schema, Value& value) {
  const std::string type = text_of(schema, "$ref");
  if (type == "#/$defs/id" || type == "#/$defs/text") integer_to_text(&value);
  if (const Value* items = schema.find("items"); items != nullptr && value.is(Type::array))
    for (Value& item : value.items()) convert_by_schema(*items, item);
  if (const Value* fields = schema.find("properties"); fields != nullptr && value.is(Type::object))
    for (auto& [name, field] : value.members())
      if (const Value* rule = fields->find(name)) convert_by_schema(*rule, field);
}

// A ledger's entry states each dimension once, or for each of its two sides. The schema applies to
// its field `data`.
void convert_entry(const record::LedgerDeclaration& ledger, const Value& schema, Value& entry) {
  for (Value* part : {&entry, entry.find("from"), entry.find("to")})
    for (const std::string& dimension : ledger.dimensions)
      if (part != nullptr) integer_to_text(part->find(dimension));
  if (Value* data = entry.find("data")) convert_by_schema(schema, *data);
}

}  // namespace

void write_ids_as_text(MappedRecord& record) {
  const record::Declaration* declaration = canonical_declaration(record.collection);
  if (declaration == nullptr) return;
  const Value& schema = declaration->schema->source();
  if (declaration->ledger) return convert_entry(*declaration->ledger, schema, record.value);
  convert_by_schema(schema, record.value);
  convert_by_schema(schema, record.initial);
}

}  // namespace mainstay::integration
