// Detects whether an API response indicates that more items exist than it contains. APIs use many
// different field names for this. Without the detection, the adapter could mistake the first page
// for the complete list.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/http/client.hpp"

namespace mainstay::adapters {

// States whether the response indicates more items. `nothing` means that it gives no indication.
struct Further {
  enum class HasMore : std::uint8_t { nothing, no, yes } has_more = HasMore::nothing;
  std::string where;  // For `yes`, the JSON pointer or the header that indicates more items.
};

// Searches the response's headers and body for signs of more items. `from` and `size` locate the
// array of items in the body. That array is not examined. `items` is the number of items read so
// far.
Further further_items(const http::Reply& reply, std::size_t from, std::size_t size,
                      std::size_t items);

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

// Parses a total such as "523", or takes it from a Content-Range such as "items 0-24/523".
std::optional<std::uint64_t> total_in(std::string_view text);

}  // namespace mainstay::adapters
