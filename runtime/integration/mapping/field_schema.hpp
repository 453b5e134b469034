// Tells a column table which fields exist, which are lists, and what their types are. It describes
// ledger entries, balances and instructions in the same way as records, by completing their JSON
// schema.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "runtime/integration/mapping/cell.hpp"
#include "runtime/record/declaration.hpp"

namespace mainstay::integration {

using FieldSteps = std::span<const std::string>;

class FieldSchema {
 public:
  // Describes the records of a collection, or the entries of a ledger.
  explicit FieldSchema(const record::Declaration& declaration);
  // REQUIRES: the declaration is that of a ledger.
  static FieldSchema of_balances(const record::Declaration& declaration);
  static FieldSchema of_instructions(std::string_view collection,
                                     const record::Declaration& declaration);

  // Errors: invalid_argument if the field cannot exist. The message lists those that can.
  Result<void> check(FieldSteps field) const;
  // These functions also accept a field that cannot exist, about which they know nothing.
  CellType type_of(FieldSteps field) const;
  bool is_list(FieldSteps field) const;
  bool has_member(FieldSteps field, const std::string& name) const;
  const json::Array& choices_of(FieldSteps field) const;   // The values of an `enum`.
  const json::Array& required_in(FieldSteps field) const;  // For a list, those of its items.

 private:
  // Returns null if the schema forbids the field. The result may be a "$ref".
  const json::Value* find(FieldSteps field) const;
  const json::Value& resolved(const json::Value* schema) const;
  const json::Value& item_or_self(const json::Value* schema) const;
  CellType type_in(const json::Value& schema) const;

  json::Value source_ = json::Value::object();  // The declared schema, where each "$ref" starts.
  json::Value root_;
};

}  // namespace mainstay::integration
