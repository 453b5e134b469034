// Applies a mapping to one document and describes the result, for `map test` and the console. The
// functions do no I/O.
#pragma once

#include "runtime/base/json.hpp"
#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::daemon {

// Returns an object with the records, the outbound operations ("effects") and the unmapped fields.
// If the mapping rejects the document, the object has the field "refused" instead.
json::Value try_mapping(const integration::Mapping& mapping, const json::Value& document,
                        integration::MapContext context);

// Returns true if a rule or a canonical schema rejected the document. `outcome` is a result of
// try_mapping().
bool is_rejected(const json::Value& outcome);

}  // namespace mainstay::daemon
