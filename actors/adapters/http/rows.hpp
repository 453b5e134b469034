// Converts the items on a page of an HTTP list into messages. An item is a JSON object, an array of
// column values, or a group of adjacent rows (`group_by`).
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "actors/adapters/http/pages.hpp"
#include "runtime/base/json_items.hpp"

namespace mainstay::adapters {

// Parses an item, and turns an array of column values into an object. Errors: invalid_argument if
// the number of columns differs from the settings, and too_large if the item has too many values.
Result<json::Value> document_of(const HttpPoll& poll, std::string_view item);

// A message that was read from a page.
struct Read {
  integration::RawMessage message;
  std::string since;  // The item's value of `since_field`.
};
// Adds data to an item that the list itself omits, such as the results of detail requests.
using CompleteItem = std::function<Result<void>(json::Value& item)>;
// Reads the next message from the array, ignoring items from the offset `end` on. REQUIRES: at
// least one item remains.
Result<Read> next_message(const HttpPoll& poll, json::Items& items, std::string_view array,
                          std::size_t end, const CompleteItem& complete);

// Returns the IDs that occur in the array with different contents and without a version. Such items
// would overwrite each other in every poll.
std::set<std::string> ambiguous_ids(const HttpPoll& poll, std::string_view array);

// Returns the ID of the array's last item, or "" if there is none.
std::string last_id_in(const HttpPoll& poll, std::string_view array);
// Returns the end offset of the last item in the array that has this ID.
std::optional<std::size_t> end_of_item(const HttpPoll& poll, std::string_view array,
                                       const std::string& id);

// Returns an identifier of the row's group. It is a hash of the `group_by` fields. Without
// `group_by`, it is the row's ID, or a hash of the row if it has no ID.
std::string group_of(const HttpPoll& poll, const json::Value& row);

// The rows of a page that can be read when paging by offset. Each page starts with the last row
// that was read from the previous page. That row is the anchor, and it reveals whether rows have
// moved. For example, if a page has the groups A A B B C, then C may be incomplete. A and B are
// read, and the next page starts at the second B.
struct Cut {
  std::size_t rows = 0;
  std::size_t begin = 0;    // The offset in the array of the first row after the anchor.
  std::size_t end = 0;      // The end offset of the last complete group, in case more pages follow.
  std::size_t overlap = 0;  // The index of the row at which the next page must start.
  std::string anchor;       // The result of group_of() for that row.
};
// Determines which rows of a page to read, and where the next page must start. `anchor` is
// Cut::anchor from the previous page, or "" for the first page. Errors: invalid_argument if rows
// have moved, or if the rows of a group are not adjacent.
Result<Cut> cut_of(const HttpPoll& poll, std::string_view array, const std::string& anchor);

}  // namespace mainstay::adapters
