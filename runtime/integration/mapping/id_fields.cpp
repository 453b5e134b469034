#include "runtime/integration/mapping/id_fields.hpp"

#include <map>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/mapping/declared_collections.hpp"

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
void convert_entry(const Value& ledger, const Value& schema, Value& entry) {
  for (Value* part : {&entry, entry.find("from"), entry.find("to")})
    for (const Value& dimension : items_at(ledger, "dimensions"))
      if (part != nullptr) integer_to_text(part->find(dimension.text()));
  if (Value* data = entry.find("data")) convert_by_schema(schema, *data);
}

}  // namespace

void write_ids_as_text(MappedRecord& record) {
  static const auto declarations = [] {
    std::map<std::string, Value> all;
    for (const DeclaredCollection& one : canonical_collections())
      all.emplace(one.name, json::parse(one.declaration).value());
    return all;
  }();
  const auto found = declarations.find(record.collection);
  if (found == declarations.end()) return;
  const Value& schema = *found->second.find("schema");
  if (const Value* ledger = found->second.find("ledger"))
    return convert_entry(*ledger, schema, record.value);
  convert_by_schema(schema, record.value);
  convert_by_schema(schema, record.initial);
}

}  // namespace mainstay::integration
