// Explains why an adapter's exports do not send a record. This code does no I/O.
#pragma once

#include <string>
#include <string_view>

#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/definition.hpp"

namespace mainstay::integration {

// Returns the rule by which all of the adapter's exports of the collection leave this version out:
// "since", "filter", "status" or "mapping". Returns "" if one of them may send it.
std::string rule_leaving_out(const record::StateReader& view, const AdapterDefinition& definition,
                             const RecordVersion& version, WallTime now);
// Describes such a rule, as the end of a sentence.
std::string_view explain_leaving_out(std::string_view rule);

}  // namespace mainstay::integration
