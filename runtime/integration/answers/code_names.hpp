// Looks up the display names of the items, parties and locations whose codes appear in a query
// result. The class starts no threads.
#pragma once

#include <array>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::answers {

class CodeNames {
 public:
  // `may_see` returns whether the caller may read the collection with the given name.
  explicit CodeNames(std::function<bool(std::string_view)> may_see)
      : may_see_{std::move(may_see)} {}

  // Looks up and remembers the names for the codes in `row`, including those nested in its fields
  // `lines` and `value`.
  void note(const record::StateReader& view, const json::Value& row);
  // Returns a copy of `row` with a field such as `item_name` added for each code.
  json::Value beside_codes(const record::StateReader& view, const json::Value& row);
  // Returns the names that were found, by collection and code, or null if there are none.
  json::Value found() const;

 private:
  struct Collection {
    const char* name;
    // The field of a record that holds the display name.
    const char* field;
    // The key prefixes in use, such as "erp/" and "". They are found on first use.
    std::optional<std::vector<std::string>> key_prefixes = {};
    // The names that were looked up, by code. An unknown name is "".
    std::unordered_map<std::string, std::string> names = {};
  };
  Collection* collection_of(std::string_view field);
  const std::string& name_of(const record::StateReader& view, Collection& collection,
                             const std::string& code);

  std::function<bool(std::string_view)> may_see_;
  std::array<Collection, 3> collections_{
      {{"items", "description"}, {"parties", "name"}, {"locations", "name"}}};
};

}  // namespace mainstay::answers
