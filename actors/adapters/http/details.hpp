// Completes an item of a polled list, such as an order without its lines. A detail request is a
// configured extra request per item, and its response is added to the item. Lists nested in the
// item are also read to their last page. Use the functions from one thread.
#pragma once

#include <string>
#include <string_view>

#include "actors/adapters/http/pages.hpp"

namespace mainstay::adapters {

// The name of the field that marks an item as incomplete and holds the reason. Such an item becomes
// a dead letter, and the items after it are still read.
inline constexpr std::string_view incomplete_field = "@mainstay.incomplete";

// Adds the results of the poll's detail requests and the remaining pages of nested lists to `item`.
// `target` is the path of the request that returned the item. Only temporary failures are returned
// as errors. A permanent failure sets `incomplete_field` in the item instead.
Result<void> complete_item(HttpCalls& calls, const HttpPoll& poll, const std::string& target,
                           json::Value& item);

// Parses an item into the form that its mapping receives. Errors: invalid_argument if the item is
// incomplete or is not valid JSON, and too_large.
Result<json::Value> item_for_mapping(const HttpPoll* poll, std::string_view text);

}  // namespace mainstay::adapters
