// Finds the lists inside an item of which an API has returned only the first page. It knows the
// published formats of several API styles.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"

namespace mainstay::adapters {

// A list inside an item, of which the server returned only the first page.
struct NestedList {
  std::string items;   // The field that holds the list.
  std::string marker;  // The field that indicates more pages.
  std::string link;    // The link to the next page, or "" if the server gave none.
};
// Finds the incomplete lists among an object's fields. At the top level of an item (`is_item`),
// only OData annotations count, because a field such as "next" is business data there.
std::vector<NestedList> unfinished_lists(const json::Value& object, bool is_item);

// A later page of a nested list. `items` points into the response.
struct NestedPage {
  const json::Array* items = nullptr;
  std::string link;
};
// Extracts the items and the next link from a response that continues `list`. Returns nullopt if
// the response is not such a page, or if it indicates more pages without a link.
std::optional<NestedPage> nested_page(const json::Value& response, const NestedList& list);

}  // namespace mainstay::adapters
