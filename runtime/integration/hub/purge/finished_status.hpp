// Tells from a document's own fields whether it is finished, so that a purge may take it. All
// functions are pure.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"

namespace mainstay::integration {

bool has_status(const json::Value& value, std::initializer_list<std::string_view> statuses);

// Returns whether the order still expects deliveries. `counted` is the stored order with its
// progress filled in.
bool awaits_deliveries(const json::Value& stored, const json::Value& counted);

// Returns true also for the records of a collection that has no statuses.
bool is_finished_document(const std::string& collection, const json::Value& value);

}  // namespace mainstay::integration
