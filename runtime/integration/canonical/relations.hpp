// Lists the references between canonical records, which are the hub's system-independent records
// such as orders and shipments. With this list, one order can be traced through all collections.
// The files schemas/records/*.json declare the references under "relations". Nothing here does I/O.
#pragma once

#include <compare>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"

namespace mainstay::integration {

// A field that holds an identifier, such as /order in the collection `orders`.
struct NameField {
  std::string collection;
  std::string pointer;  // A JSON pointer, in which the step '*' matches every array item.
  std::string index;    // The name of the index on this field, or "" if there is none.

  auto operator<=>(const NameField&) const = default;
};

// A reference: the value at `from` equals the value at `to` in a related record. If `uses` is
// false, the first record is part of the second, as a shipment is part of its order. If it is true,
// the first record only uses a product of the second, as a shipment uses the lot of a production
// order.
struct Relation {
  NameField from, to;
  bool uses = false;
};

const std::vector<Relation>& canonical_relations();

// Returns the distinct non-empty strings at a JSON pointer whose steps may be '*'.
std::vector<std::string> texts_at(const json::Value& root, std::string_view pointer);

}  // namespace mainstay::integration
