// Reads the types of fields from JSON schemas. A field that this file adds to a schema states its
// CellType directly, in the private keyword "cell".
#include "runtime/integration/mapping/field_schema.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/json_pointer.hpp"
#include "runtime/integration/mapping/column_table.hpp"
#include "runtime/integration/mapping/declared_collections.hpp"

namespace mainstay::integration {

namespace {

// The fields that an instruction has besides those of its record
// (docs/integration/instructions.md).
struct InstructionFields {
  std::string_view collections;  // Empty for all collections.
  std::string_view list;         // Empty for the instruction itself.
  std::string_view names;
};
constexpr InstructionFields instruction_fields[] = {
    {"", "", "action revision party"},
    {"orders purchase_orders shipments receipts order_responses", "", "own_order"},
    {"shipments receipts order_responses", "", "receiver_order customer_order"},
    {"shipments", "", "delivery"},
    {"order_responses", "", "ordered outcome"},
    {"stock_moves production_orders", "", "base_quantity base_unit"},
    {"orders purchase_orders shipments receipts", "lines", "base_quantity base_unit"},
    {"shipments receipts", "lines",
     "order quantity order_quantity order_unit warehouse receiver_order customer_order "
     "order_extension"},
    {"order_responses", "lines", "outcome order_line quantity"},
    {"shipments receipts", "order_lines", "line item quantity unit"},
    {"shipments", "delivery_lines", "line item lot quantity unit split"},
};

std::vector<std::string> separate_words(std::string_view words) {
  return std::views::split(words, ' ') | std::ranges::to<std::vector<std::string>>();
}

json::Value closed_schema() {
  return json::Value::object({{"type", json::string_value("object")},
                              {"additionalProperties", json::Value::boolean(false)},
                              {"properties", json::Value::object()}});
}

json::Value& properties_in(json::Value& schema) {
  if (schema.find("properties") == nullptr) schema.set("properties", json::Value::object());
  return *schema.find("properties");
}

void add_cell_field(json::Value& schema, const std::string& name, CellType type) {
  json::Value& properties = properties_in(schema);
  if (properties.find(name) == nullptr)
    properties.set(name, json::Value::object({{"cell", json::string_value(to_string(type))}}));
}

json::Value schema_of_dimensions(const record::LedgerDeclaration& ledger) {
  json::Value schema = closed_schema();
  for (const std::string& name : ledger.dimensions)
    add_cell_field(schema, name, name == "unit" ? CellType::unit : CellType::code);
  return schema;
}

CellType type_of_instruction_field(const std::string& name) {
  if (name.ends_with("quantity")) return CellType::decimal;
  if (name.ends_with("unit")) return CellType::unit;
  return name == "ordered" ? CellType::date : CellType::any;
}

CellType type_of_string(const json::Value& schema, const std::string& reference) {
  const std::string format = json::text_of(schema, "format");
  const std::string pattern = json::text_of(schema, "pattern");
  if (format == "date") return CellType::date;
  if (format == "date-time") return CellType::time;
  if (pattern.ends_with(R"((0|[1-9][0-9]*)(\.[0-9]+)?$)")) return CellType::decimal;
  if (reference == "#/$defs/unit") return CellType::unit;
  return reference == "#/$defs/id" || !pattern.empty() ? CellType::code : CellType::text;
}

// Returns the type of a field that may have any of `types`.
CellType common_cell_type(const std::set<CellType>& types) {
  if (types.size() == 1) return *types.begin();
  const auto is_never_text = [](CellType type) {
    return type == CellType::number || type == CellType::integer || type == CellType::boolean ||
           type == CellType::json;
  };
  return !types.empty() && std::ranges::all_of(types, is_never_text) ? CellType::json
                                                                     : CellType::any;
}

}  // namespace

const record::Declaration* canonical_declaration(std::string_view collection) {
  static const auto declarations = [] {
    std::map<std::string, record::Declaration, std::less<>> all;
    for (const DeclaredCollection& one : canonical_collections()) {
      auto declaration = record::parse_declaration(one.declaration);
      ASSERT_MSG(declaration.has_value(), "the canonical collections are checked by tests");
      all.emplace(one.name, *std::move(declaration));
    }
    return all;
  }();
  const auto at = declarations.find(collection);
  return at == declarations.end() ? nullptr : &at->second;
}

CellType cell_type_of(const record::Declaration& declaration, std::span<const std::string> field) {
  return FieldSchema{declaration}.type_of(field);
}

FieldSchema::FieldSchema(const record::Declaration& declaration) {
  if (declaration.schema && declaration.schema->source().is(json::Type::object))
    source_ = declaration.schema->source();
  root_ = resolved(&source_);
  if (!declaration.ledger) return;
  const json::Value side = schema_of_dimensions(*declaration.ledger);
  root_ = side;
  add_cell_field(root_, "quantity", CellType::decimal);
  add_cell_field(root_, "reverses", CellType::code);
  for (const char* name : {"from", "to"}) properties_in(root_).set(name, side);
  properties_in(root_).set("data", source_);
}

FieldSchema FieldSchema::of_balances(const record::Declaration& declaration) {
  FieldSchema schema{declaration};
  schema.root_ = schema_of_dimensions(*declaration.ledger);
  add_cell_field(schema.root_, "quantity", CellType::decimal);
  add_cell_field(schema.root_, "time", CellType::time);
  return schema;
}

FieldSchema FieldSchema::of_instructions(std::string_view collection,
                                         const record::Declaration& declaration) {
  FieldSchema schema{declaration};
  for (const auto& [collections, list, names] : instruction_fields) {
    if (!collections.empty() && !std::ranges::contains(separate_words(collections), collection))
      continue;
    json::Value* holder = &schema.root_;
    if (!list.empty()) {
      json::Value& properties = properties_in(schema.root_);
      if (json::find(properties, json::step_to(list) + "/items") == nullptr)
        properties.set(std::string{list}, json::Value::object({{"items", closed_schema()}}));
      holder = properties.find(list)->find("items");
    }
    for (const std::string& name : separate_words(names))
      add_cell_field(*holder, name, type_of_instruction_field(name));
  }
  if (collection == "orders" || collection == "purchase_orders")
    if (json::Value& properties = properties_in(schema.root_); properties.find("lines") != nullptr)
      properties.set("order_lines", *properties.find("lines"));
  return schema;
}

const json::Value& FieldSchema::resolved(const json::Value* schema) const {
  static const json::Value anything = json::Value::object();
  while (schema != nullptr && json::text_of(*schema, "$ref").starts_with('#'))
    schema = json::find(source_, json::text_of(*schema, "$ref").substr(1));
  return schema != nullptr && schema->is(json::Type::object) ? *schema : anything;
}

const json::Value& FieldSchema::item_or_self(const json::Value* schema) const {
  const json::Value& self = resolved(schema);
  return self.find("items") != nullptr ? resolved(self.find("items")) : self;
}

const json::Value* FieldSchema::find(FieldSteps field) const {
  const json::Value* at = &root_;
  for (const std::string& step : field) {
    const CellType type = type_in(*at);
    if (type != CellType::any && type != CellType::json) return nullptr;
    if (const json::Value* items = resolved(at).find("items"); items && is_whole_number(step)) {
      at = items;
      continue;
    }
    const json::Value& holder = item_or_self(at);
    at = json::find(holder, "/properties" + json::step_to(step));
    if (at == nullptr && holder.find("patternProperties") == nullptr)
      at = holder.find("additionalProperties");
    if (at == nullptr) at = &resolved(nullptr);
    if (*at == json::Value::boolean(false)) return nullptr;
  }
  return at;
}

CellType FieldSchema::type_in(const json::Value& given) const {
  const json::Value& schema = resolved(&given);
  if (schema.find("cell") != nullptr) return cell_type_named(json::text_of(schema, "cell")).value();
  std::set<CellType> types;
  json::Array names = json::items_at(schema, "type");
  if (const json::Value* name = json::find(schema, "type", json::Type::string)) names = {*name};
  for (const json::Value& name : names) {
    if (name.text() == "string")
      types.insert(type_of_string(schema, json::text_of(given, "$ref")));
    else if (name.text() != "null")
      types.insert(cell_type_named(name.text()).value_or(CellType::json));
  }
  if (!types.empty()) return common_cell_type(types);
  for (const json::Value& choice : json::items_at(schema, "enum"))
    if (!choice.is(json::Type::null))
      types.insert(choice.is(json::Type::string) ? CellType::code : CellType::json);
  for (const char* keyword : {"anyOf", "oneOf"})
    for (const json::Value& branch : json::items_at(schema, keyword))
      if (json::text_of(branch, "type") != "null") types.insert(type_in(branch));
  for (const json::Value& part : json::items_at(schema, "allOf"))
    if (const CellType type = type_in(part); type != CellType::any) return type;
  return common_cell_type(types);
}

Result<void> FieldSchema::check(FieldSteps field) const {
  if (find(field) != nullptr) return {};
  FieldSteps above = field.first(field.size() - 1);
  while (find(above) == nullptr) above = above.first(above.size() - 1);
  std::vector<std::string> names;
  if (const json::Value* properties = item_or_self(find(above)).find("properties"))
    for (const json::Member& one : properties->members()) names.push_back(one.first);
  std::string message = fmt::format("there is no field '{}'", fmt::join(field, "."));
  if (!names.empty())
    message += fmt::format(". In place of '{}', expected one of {}", field[above.size()],
                           fmt::join(names, ", "));
  return fail(Errc::invalid_argument, std::move(message));
}

CellType FieldSchema::type_of(FieldSteps field) const {
  const json::Value* schema = find(field);
  return schema == nullptr ? CellType::any : type_in(*schema);
}

bool FieldSchema::is_list(FieldSteps field) const {
  return resolved(find(field)).find("items") != nullptr;
}

bool FieldSchema::has_member(FieldSteps field, const std::string& name) const {
  return json::find(item_or_self(find(field)), "/properties" + json::step_to(name)) != nullptr;
}

const json::Array& FieldSchema::choices_of(FieldSteps field) const {
  return json::items_at(resolved(find(field)), "enum");
}

const json::Array& FieldSchema::required_in(FieldSteps field) const {
  return json::items_at(item_or_self(find(field)), "required");
}

}  // namespace mainstay::integration
