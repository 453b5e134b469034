// Applies partial changes to a collection's declaration, keeping the settings that a change does
// not mention. All functions are pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/record/declaration.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

// From this cluster version on, the value of a declare action may be a patch, and a declaration
// keeps the stored history period and conflict rule if it omits them.
inline constexpr ClusterVersion declaration_change_version = 4;
// From this cluster version on, the state machine applies changed_declaration() to the collections
// of users. In earlier versions, the node that proposes the command must call that function itself.
inline constexpr ClusterVersion kept_settings_version = 6;

// Returns a change that applies a JSON merge patch. The patch's `indexes` may also be an object
// that maps index names to JSON pointers or to null. For example,
// {"indexes":{"by-state":"/state","old":null}} adds one index, drops another and keeps the rest.
std::string declaration_patch(json::Value patch);
bool is_declaration_patch(std::string_view change);

// Returns the declaration after `change`, which is either a declaration or the result of
// declaration_patch(). `stored` is the collection's record in system_collection::collections.
//
// A declaration must be valid by itself. It keeps every stored setting and index that it omits, and
// null restores a default. An index whose pointer is null is removed. A schema is replaced as a
// whole. The default conflict rule is keep_both.
//
// Errors: invalid_argument, too_large, not_found (a patch of a collection that does not exist).
Result<Declaration> changed_declaration(const std::optional<Record>& stored,
                                        std::string_view change);

// The rule of the cluster versions from `declaration_change_version` until `kept_settings_version`,
// which must never change. A declaration replaces all settings but the history period and the
// conflict rule, whose default is last_writer_wins. The rule also holds for the internal
// collections in all later versions, because only Mainstay declares them.
Result<Declaration> replaced_declaration(const std::optional<Record>& stored,
                                         std::string_view change);

}  // namespace mainstay::record
