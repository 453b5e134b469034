// JSON Schema validation of records. It runs in the state machine's apply step, so it is
// deterministic, compares numbers as exact decimals, and takes linear time. It supports the
// following subset of draft 2020-12, with the standard meaning of each keyword. A schema with any
// other keyword is rejected when it is declared.
//
//   type enum const  allOf anyOf oneOf not if then else  $ref (within the schema: "#…") $defs
//   properties patternProperties additionalProperties required minProperties maxProperties
//   propertyNames dependentRequired  prefixItems items contains minContains maxContains minItems
//   maxItems uniqueItems  minimum maximum exclusiveMinimum exclusiveMaximum multipleOf
//   minLength maxLength pattern (RE2 syntax)
//
// These annotations are accepted and have no effect:
//
//   $schema $id $comment title description default examples format deprecated readOnly writeOnly
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::record {

struct Violation {
  std::string pointer;  // A JSON pointer into the checked value.
  std::string message;  // For example, "is less than the minimum 0".
  bool operator==(const Violation&) const = default;
};

// A compiled schema. It is immutable and thread-safe.
class Schema {
 public:
  // Errors: invalid_argument, with the location in the schema. The causes are an unknown or
  // malformed keyword, a pattern that RE2 rejects, a dangling or circular $ref, and a schema larger
  // than limits::schema_bytes_max.
  static Result<std::shared_ptr<const Schema>> compile(const json::Value& schema);
  virtual ~Schema() = default;

  // Returns the first violation in the order of the JSON text, or nullopt if the value is valid.
  virtual std::optional<Violation> check(const json::Value& value) const = 0;
  virtual const json::Value& source() const = 0;
};

}  // namespace mainstay::record
