// The requests of an outbound operation: the operation itself, and its lookup. One thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/adapters/http/http_adapter.hpp"

namespace mainstay::adapters {

// As Adapter::apply. All requests together take at most one call timeout.
integration::EffectResult send_operation(HttpCalls& calls, const HttpOut& out,
                                         const integration::Effect& effect);
// The same for a type with a lookup, which may be called before and after the operation.
integration::EffectResult send_operation(HttpCalls& calls, const HttpOut& out,
                                         const integration::Effect& effect,
                                         LookupEvidence& evidence);

// Looks some unconfirmed operations up again, and returns the keys of those that it finds.
std::vector<std::string> confirm_late(HttpCalls& calls, const HttpOut& out,
                                      LookupEvidence& evidence);

// Errors: unsupported if the type has no lookup; invalid_argument.
Result<http::Call> lookup_call(const HttpOut& out, const integration::Effect& effect);

// As Adapter::lookup.
Result<std::optional<json::Value>> look_up_operation(HttpCalls& calls, const HttpOut& out,
                                                     const integration::Effect& effect,
                                                     const LookupEvidence& evidence);

}  // namespace mainstay::adapters
