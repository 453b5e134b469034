// Helpers for reading the JSON responses of nodes and for building JSON output. They do no I/O.
#pragma once

#include <concepts>
#include <string>
#include <string_view>

#include "runtime/base/json_members.hpp"
#include "runtime/net/http/client.hpp"

namespace mainstay::tool {

// Parses the response body. Fails with `internal` if it is not a JSON object.
Result<json::Value> object_of(const http::Reply& reply);

// Formats a value for a table cell. A string stays unchanged, a missing or null value becomes "-",
// and any other value becomes JSON.
std::string cell_of(const json::Value* value);

// Shorthands for building JSON values.
inline json::Value number(std::integral auto value) {
  return json::Value::number(value);
}
inline json::Value text(std::string_view value) {
  return json::Value::string(std::string{value});
}

}  // namespace mainstay::tool
