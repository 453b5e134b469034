// Decides whether a lookup's 404 proves that an operation was not applied. One thread.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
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
  bool has_asked = false;   // For that form, although an applied operation was known.

  struct FailedCall {
    std::optional<integration::Effect> earlier;  // The latest applied operation at that time.
    bool was_declined = false;                   // The external system itself turned the call down.
  };
  std::map<std::string, FailedCall> failed = {};  // The last call of each operation, by its key.
  mutable bool removes = false;  // An applied operation has vanished from the external system.

  // An operation that got a 2xx status, and that the lookup has not found yet.
  struct Unconfirmed {
    integration::Effect effect;
    std::string wording;  // Of its response.
    MonotonicTime sent, due;
  };
  std::deque<Unconfirmed> unconfirmed = {};  // The oldest is first.
  std::set<std::string> successes = {};  // The wordings of responses that a lookup has confirmed.
};

// Call this before an operation is sent. The first call records
// how the external system responds to a lookup for something that it does not have.
void learn_absence(HttpCalls& calls, const HttpOut& out, const integration::Effect& effect,
                   LookupEvidence& evidence);

// Call this with the result of sending an operation. `reply` is null if there was no response.
void learn_outcome(HttpCalls& calls, const HttpOut& out, const integration::Effect& effect,
                   const integration::EffectResult& result, const http::Reply* reply,
                   LookupEvidence& evidence);

// Returns the response to a lookup, or nothing if its status proves that the object is absent.
// Errors: those of the call; unavailable if a gateway may have responded; outcome_unknown if the
// operation may have been applied and removed.
Result<std::optional<http::Reply>> ask_lookup(HttpCalls& calls, const HttpOut& out,
                                              const integration::Effect& effect,
                                              const LookupEvidence& evidence);

}  // namespace mainstay::adapters
