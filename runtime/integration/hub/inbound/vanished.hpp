// Handles open records whose items a polled source does not list any more. Only the user knows
// whether such an item was cancelled or has finished, and declares that with the setting
// `vanished`.
//
// The look-back reports each such record in a message of its own making. The hub applies that
// message, or holds it as a dead letter until the type has the setting. Its body is not JSON, so
// release 0.9 cannot mistake it for a document of the source.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/hub/definition.hpp"

namespace mainstay::integration {

inline constexpr std::string_view vanished_content = "application/x-vanished";
// The `origin.version` of a record that was ended because its item had vanished.
inline constexpr std::string_view vanished_version = "vanished";

// Returns the statuses in which the lines of a standard document can still change.
std::vector<std::string> open_statuses_of(const std::string& collection);

// Returns whether the record would change, or might change under a declaration that is still
// missing, if its item of this type had vanished.
bool minds_vanishing(const SourceDefinition& source, const std::string& type,
                     const std::string& collection, const json::Value& record);

// Returns the message that reports the record, without a version. It has no effect once another
// message has written the record.
RawMessage vanished_message(const std::string& type, const std::string& collection,
                            const std::string& key, const json::Value& record);

}  // namespace mainstay::integration
