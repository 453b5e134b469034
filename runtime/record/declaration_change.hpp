// Applies partial changes to a collection's declaration, keeping the settings that a change does
// not mention. All functions are pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/record/declaration.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

// From this cluster version on, the state machine merges the value of a declare action with the
// stored declaration, using changed_declaration(). In earlier versions, the value replaces the
// entire declaration, so the node that proposes the command must call changed_declaration() itself.
inline constexpr ClusterVersion declaration_change_version = 4;

// These two settings are usually made by operators, so a declaration that omits them keeps their
// stored values.
inline constexpr const char* history_pointer = "/retention/history_hours";
inline constexpr const char* conflict_pointer = "/conflict";

// Returns a change that applies a JSON merge patch. The patch's `indexes` may also be an object
// that maps index names to JSON pointers or to null. For example,
// {"indexes":{"by-state":"/state","old":null}} adds one index, drops another and keeps the rest.
std::string declaration_patch(json::Value patch);
bool is_declaration_patch(std::string_view change);

// Returns the declaration after `change`, which is either a declaration or the result of
// declaration_patch(). `stored` is the collection's record in system_collection::collections.
// Errors: invalid_argument, too_large, not_found (a patch of a collection that does not exist).
Result<Declaration> changed_declaration(const std::optional<Record>& stored,
                                        std::string_view change);

}  // namespace mainstay::record
