// Fills the placeholders in templates such as "/orders/{key}" or "FModifyDate >= '{since}'".
//
// Within single quotes, a value's own quotes are doubled, as OData and SQL require. A value can
// therefore not end the string literal that contains it. Within double quotes, a value is escaped
// as in JSON.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::adapters {

// The value that replaces one placeholder.
struct Substitution {
  std::string text;
  // `is_number` and `value` apply only if a string in a JSON body consists of this placeholder
  // alone. With `is_number`, the string becomes a number, or null if `text` is empty.
  bool is_number = false;
  // If this is set, the string is replaced by this JSON value.
  std::optional<json::Value> value = std::nullopt;
};
// Returns the value for a placeholder's name, or nullopt to leave the placeholder unchanged. Its
// errors are passed on to the caller that fills the template.
using Substitutions = std::function<Result<std::optional<Substitution>>(std::string_view name)>;

// Returns the field of `document` at the JSON pointer `name`, or nullopt if `name` is not a
// pointer. Errors: invalid_argument if the document has no such field.
Result<std::optional<Substitution>> field_filling(const json::Value& document,
                                                  std::string_view name);
// Wraps `fillings` so that a document's numbers are inserted into a body as strings.
Substitutions as_text(Substitutions fillings);

// Returns the name of the placeholder that starts at `at`. Returns "" if none does, for example at
// the brace of a JSON object.
std::string_view placeholder_at(std::string_view text, std::size_t at);

// Inserts the values without escaping them.
Result<std::string> fill_text(std::string_view text, const Substitutions& fillings);
// Inserts the values percent-encoded, for a path or query. Errors: invalid_argument if a segment of
// the path becomes "." or "..".
Result<std::string> fill_path(std::string_view text, const Substitutions& fillings);
// Fills all strings in a JSON value.
Result<json::Value> fill_body(const json::Value& value, const Substitutions& fillings);

}  // namespace mainstay::adapters
