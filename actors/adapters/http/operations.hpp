// Sends the `http` adapter's outbound operations, and makes the lookup requests that check whether
// an operation was applied. An Effect is one outbound operation. Use the functions from one thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/adapters/http/http_adapter.hpp"

namespace mainstay::adapters {

// Implements Adapter::apply. All requests together take at most one call timeout.
integration::EffectResult send_operation(HttpCalls& calls, const HttpOut& out,
                                         const integration::Effect& effect);
// Implements Adapter::apply for a type that has a lookup. The lookup may be called before and after
// the operation.
integration::EffectResult send_operation(HttpCalls& calls, const HttpOut& out,
                                         const integration::Effect& effect,
                                         LookupEvidence& evidence);

// Repeats the lookup for some unconfirmed operations, and returns the keys of the operations that
// it finds.
std::vector<std::string> confirm_late(HttpCalls& calls, const HttpOut& out,
                                      LookupEvidence& evidence);

// Builds the lookup request. Errors: unsupported if the type has no lookup, and invalid_argument.
Result<http::Call> lookup_call(const HttpOut& out, const integration::Effect& effect);

// Implements Adapter::lookup.
Result<std::optional<json::Value>> look_up_operation(HttpCalls& calls, const HttpOut& out,
                                                     const integration::Effect& effect,
                                                     const LookupEvidence& evidence);

}  // namespace mainstay::adapters
