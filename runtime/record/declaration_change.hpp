// Changes to a declaration that keep the settings which they do not mention. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/record/declaration.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

// From this version on, the state machine reads the value of a declare action as a change. Before,
// the value replaces everything, so the proposer must call changed_declaration() itself.
inline constexpr ClusterVersion declaration_change_version = 4;

// Only operators usually set these, so a declaration that omits them keeps their stored values.
inline constexpr const char* history_pointer = "/retention/history_hours";
inline constexpr const char* conflict_pointer = "/conflict";

// The change that applies a JSON merge patch. The patch's `indexes` may also be an object that maps
// index names to pointers or to null, which leaves the other indexes alone.
std::string declaration_patch(json::Value patch);
bool is_declaration_patch(std::string_view change);

// The result of a change, which is a declaration or a declaration_patch(). `stored` is the
// collection's record in system_collection::collections.
// Errors: invalid_argument, too_large, not_found (there is nothing to patch).
Result<Declaration> changed_declaration(const std::optional<Record>& stored,
                                        std::string_view change);

}  // namespace mainstay::record
