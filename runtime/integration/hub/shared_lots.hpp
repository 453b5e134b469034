// Several items can share a lot number, such as a date. Each of them then has its own record in
// `lot_status`, and the record under the lot's number summarizes them:
//
//   Key    Content                                      Mark in `extension`
//   L7/A   The status of item A                         by_item
//   L7/B   The status of item B                         by_item
//   L7     The most severe status, without an item      summary
//
// A program that reads only L7 thus never misses a block. While a block covers all items, L7 is no
// summary. manual_status.cpp computes these records. Nothing here writes to the store.
#pragma once

#include <string>
#include <string_view>

#include "runtime/integration/canonical/order_references.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

inline constexpr const char* item_mark = "by_item";
inline constexpr const char* summary_mark = "summary";
// The record of the lot number names no item. If its writer has blocked one, this mark holds it.
inline constexpr const char* blocked_item_mark = "blocked_item";

bool has_lot_mark(const json::Value& status, const char* mark);
void set_lot_mark(json::Value& status, const char* mark,
                  json::Value value = json::Value::boolean(true));
void remove_lot_marks(json::Value& status);

std::string item_status_key(const std::string& lot, const std::string& item);
// Returns whether the record has the key of an item's own status.
bool has_item_status_key(std::string_view key, const json::Value& status);
// Returns the stored records of the lot number that have such a key.
Facts item_statuses(const record::StateReader& view, const std::string& lot);
// Returns the item that a status was set for, or "" if it applies to all items.
std::string item_of_status(const json::Value& status);

}  // namespace mainstay::integration
