// Finds records by the value of a field, using the field's index if there is one. It only reads the
// given view.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// Returns "erp/" for the key "erp/SO-1", and "" for a key that names no system.
inline std::string system_prefix(std::string_view key) {
  return std::string{key.substr(0, key.find('/') + 1)};
}

// Calls `visit` for each live record whose field `name` equals `wanted`, using the index of the
// same name. If that index is not usable, it scans all records whose key begins with `prefix`.
// Records are visited in key order, starting after the key `after`, until `visit` returns false.
void scan_by(const record::StateReader& view, std::string_view collection, std::string_view name,
             const std::string& wanted, const std::string& prefix,
             const std::function<bool(std::string_view key, const json::Value& value,
                                      const record::Record& record)>& visit,
             std::string_view after = "");

}  // namespace mainstay::integration
