// Checks that a standard index, which is an index that Mainstay declares for one of its
// collections, can be used for a lookup. The check is needed because an operator can drop the
// index, or reuse its name for another JSON pointer.
#pragma once

#include <algorithm>
#include <string>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// Returns the index called `name` if it is ready and covers the field `pointer`. Otherwise returns
// null. `row` is the stored metadata of `collection`.
inline const record::IndexState* usable_index(const record::StateReader& view,
                                              std::string_view collection,
                                              const record::Collection& row,
                                              const std::string& name, const std::string& pointer) {
  const auto index = std::find_if(row.indexes.begin(), row.indexes.end(), [&name](const auto& one) {
    return one.name == name && one.ready;
  });
  if (index == row.indexes.end()) return nullptr;
  // Only Mainstay writes the "hub-" collections, so their pointers are not checked.
  if (collection.starts_with(record::hub_prefix)) return &*index;
  // `row` does not contain the pointers, so they are read from the collection's JSON declaration.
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
