// Decides whether a lookup's 404 comes from the external system or from a gateway. One thread.
#pragma once

#include <optional>
#include <string>

#include "actors/adapters/http/http_calls.hpp"
#include "runtime/integration/hub/outbound/applied_operations.hpp"

namespace mainstay::adapters {

struct HttpOut;

// What a worker knows about the lookup of one type of operation.
struct LookupEvidence {
  integration::FindApplied find_applied;       // Empty without a hub.
  std::optional<integration::Effect> applied;  // The latest operation known to be applied.
  std::string list_path;                       // A list that the definition reads, or "".
  std::string absent_form;  // Of the response to a lookup that preceded its operation, or "".
};

// Call this before an operation is sent. While no operation of the type is known to be applied, it
// records how the external system responds to a lookup for something that it does not have.
void learn_absence(HttpCalls& calls, const HttpOut& out, const integration::Effect& effect,
                   LookupEvidence& evidence);

// Returns the response to a lookup, or nothing if its status proves that the object is absent.
// Errors: those of the call; unavailable if a gateway may have responded.
Result<std::optional<http::Reply>> ask_lookup(HttpCalls& calls, const HttpOut& out,
                                              const integration::Effect& effect,
                                              const LookupEvidence& evidence);

}  // namespace mainstay::adapters
