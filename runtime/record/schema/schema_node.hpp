// A compiled JSON Schema: one node for each subschema, with its keywords ready to be checked.
// Private to schema.cpp and schema_check.cpp.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/record/schema/pattern.hpp"
#include "runtime/record/schema/schema.hpp"

namespace mainstay::record {

// An index into SchemaNodes, or nullopt if the keyword is absent.
using NodeRef = std::optional<std::size_t>;

struct SchemaNode {
  std::optional<bool> always;  // Set for the boolean schemas `true` and `false`.

  std::optional<std::uint8_t> types;  // The allowed types, as bits 1 << json::Type.
  bool integer = false;               // Whether the type "integer" is allowed.
  std::string types_text;             // The allowed types as text, for error messages.
  std::optional<json::Value> constant;
  std::optional<std::vector<json::Value>> enumeration;

  std::vector<std::size_t> all_of;
  std::vector<std::size_t> any_of;
  std::vector<std::size_t> one_of;
  NodeRef negated;
  NodeRef condition;
  NodeRef then;
  NodeRef otherwise;
  NodeRef ref;

  std::map<std::string, std::size_t, std::less<>> properties;
  std::vector<std::pair<Pattern, std::size_t>> pattern_properties;
  NodeRef additional_properties;
  NodeRef property_names;
  std::vector<std::string> required;
  std::vector<std::pair<std::string, std::vector<std::string>>> dependent_required;
  std::optional<std::uint64_t> min_properties;
  std::optional<std::uint64_t> max_properties;

  std::vector<std::size_t> prefix_items;
  NodeRef items;
  NodeRef contains;
  std::optional<std::uint64_t> min_contains;
  std::optional<std::uint64_t> max_contains;
  std::optional<std::uint64_t> min_items;
  std::optional<std::uint64_t> max_items;
  bool unique_items = false;

  std::optional<json::Number> minimum;
  std::optional<json::Number> maximum;
  std::optional<json::Number> exclusive_minimum;
  std::optional<json::Number> exclusive_maximum;
  std::optional<json::Number> multiple_of;

  std::optional<std::uint64_t> min_length;
  std::optional<std::uint64_t> max_length;
  std::optional<Pattern> pattern;
};

using SchemaNodes = std::vector<SchemaNode>;

// Returns the first violation of `value` against the root node, which has index 0.
std::optional<Violation> check_schema(const SchemaNodes& nodes, const json::Value& value);
// count_steps() returns the cost of checking `value`, and fails if it exceeds `most`.
// check_patterns() rejects a schema whose patterns are too expensive for long strings.
// schema_cost.hpp lists their errors.
Result<std::size_t> count_steps(const SchemaNodes& nodes, const json::Value& value,
                                std::size_t most);
Result<void> check_patterns(const SchemaNodes& nodes);

}  // namespace mainstay::record
