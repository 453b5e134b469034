// Decides whether the response to a lookup request proves that an outbound operation (an Effect)
// was applied. A lookup asks the external system for the object that the operation should have
// created or changed.
//
// A server may ignore an unknown filter and return other objects. A response therefore counts as
// proof only if it identifies the operation, or if the request addressed a single object by its
// path.
#pragma once

#include <string_view>

#include "actors/adapters/http/http_adapter.hpp"

namespace mainstay::adapters {

// Returns true if the operation was applied, and false if it was not and may be sent. Errors:
// unavailable if the response proves neither, and invalid_argument if the operation lacks a field
// that the lookup needs.
Result<bool> was_applied(const HttpOut& out, const integration::Effect& effect,
                         std::string_view response);

}  // namespace mainstay::adapters
