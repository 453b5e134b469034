// Finds records by a field, with its index if there is one. Pure.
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

// Every live record whose member `name` is this text, by the index of that name; while the index is
// not there yet, found among all whose key begins with `prefix`. In key order, until `visit` says
// false; those behind `after`.
void scan_by(const record::StateReader& view, std::string_view collection, std::string_view name,
             const std::string& wanted, const std::string& prefix,
             const std::function<bool(std::string_view key, const json::Value& value,
                                      const record::Record& record)>& visit,
             std::string_view after = "");

}  // namespace mainstay::integration
