// Sends the `http` adapter's outbound operations, and makes the lookup requests that check whether
// an operation was applied. An Effect is one outbound operation. Use the functions from one thread.
#pragma once

#include <optional>

#include "actors/adapters/http/http_adapter.hpp"

namespace mainstay::adapters {

// Sends an operation, and returns its outcome. Without a lookup, all requests together take at most
// one call timeout. A lookup may be called before the operation, to learn the normal "not found"
// response, and after it, to confirm a success. `evidence` keeps the results for later operations.
integration::EffectResult send_operation(HttpCalls& calls, const HttpOut& out,
                                         const integration::Effect& effect,
                                         LookupEvidence& evidence);

// Builds the lookup request. Errors: unsupported if the type has no lookup, and invalid_argument.
Result<http::Call> lookup_call(const HttpOut& out, const integration::Effect& effect);

// Asks the external system whether the operation was applied. Returns its receipt (a summary of the
// response) if so, and nullopt if it certainly was not. An error means that the outcome is still
// unknown.
Result<std::optional<json::Value>> look_up_operation(HttpCalls& calls, const HttpOut& out,
                                                     const integration::Effect& effect,
                                                     const LookupEvidence& evidence);

}  // namespace mainstay::adapters
