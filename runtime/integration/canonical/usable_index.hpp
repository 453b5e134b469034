// Checks that a standard index can be used for a lookup. The check is needed because an operator
// can drop the index, or reuse its name for another JSON pointer.
#pragma once

#include <algorithm>
#include <string>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// Returns the index of this name in `row` if it is ready and has this pointer. Otherwise returns
// null.
inline const record::IndexState* usable_index(const record::StateReader& view,
                                              std::string_view collection,
                                              const record::Collection& row,
                                              const std::string& name, const std::string& pointer) {
  const auto index = std::find_if(row.indexes.begin(), row.indexes.end(), [&name](const auto& one) {
    return one.name == name && one.ready;
  });
  if (index == row.indexes.end()) return nullptr;
  if (collection.starts_with(hub_prefix)) return &*index;
  const auto declared = view.find_record(record::system_collection::collections, collection);
  if (!declared) return nullptr;
  // Searching for the usual JSON spelling first avoids parsing the whole declaration.
  const std::string spelled = R"("name":")" + name + R"(","pointer":")" + pointer + '"';
  if (declared->value.view().find(spelled) != std::string_view::npos) return &*index;
  const json::Value declaration = json::parse(declared->value.view()).value_or(json::Value{});
  for (const json::Value& one : json::items_at(declaration, "indexes"))
    if (text_of(one, "name") == name && text_of(one, "pointer") == pointer) return &*index;
  return nullptr;
}

}  // namespace mainstay::integration
