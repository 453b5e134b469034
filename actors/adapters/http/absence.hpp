// Decides whether a lookup's "not found" response proves that an outbound operation (an Effect) was
// not applied. A lookup is the HTTP request that checks for an operation's result. A wrong "not
// found" would make the hub send the operation twice. It can come from a gateway in front of the
// external system, or from a system that removes finished objects. Use the functions from one
// thread.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "actors/adapters/http/http_calls.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters {

struct HttpOut;

// The evidence that one worker has collected about lookups for one type of operation. It is kept
// only in memory. learn_absence() updates it before an operation is sent, and learn_outcome()
// afterwards. ask_lookup() uses it to judge a "not found" response.
struct LookupEvidence {
  // Finds an applied operation in the hub's records. It is empty if there is no hub.
  integration::FindApplied find_applied;
  std::optional<integration::Effect> applied;  // The latest operation known to be applied.
  // The path of a list that the adapter polls, or "". It is used to test that the API is reachable.
  std::string list_path;
  // The external system's normal "not found" response, or "" if it is not known yet. It is recorded
  // by a lookup before an operation is sent, and is stored without IDs and times.
  std::string absent_form;
  // True once learn_absence() has tried to record `absent_form` while an applied operation was
  // known. It does not try again, because a lookup of the applied operation can serve as evidence
  // instead.
  bool has_asked = false;

  struct FailedCall {
    // The latest operation that was known to be applied at the time this call failed.
    std::optional<integration::Effect> earlier;
    bool was_declined = false;  // The external system itself rejected the call.
  };
  std::map<std::string, FailedCall> failed = {};  // The last failed call of each operation, by key.
  // True if the external system removes finished objects. It is set when a lookup no longer finds
  // an operation that was applied.
  mutable bool removes = false;
};

// Call this before sending an operation. The first call records how the external system responds to
// a lookup for a missing object.
void learn_absence(HttpCalls& calls, const HttpOut& out, const integration::Effect& effect,
                   LookupEvidence& evidence);

// Call this with the result of sending an operation. `reply` is null if there was no response.
void learn_outcome(HttpCalls& calls, const HttpOut& out, const integration::Effect& effect,
                   const integration::EffectResult& result, const http::Reply* reply,
                   LookupEvidence& evidence);

// Performs the lookup. Returns its response, or nullopt if the status proves that the object is
// absent. Errors: those of the HTTP call, unavailable if a gateway may have sent the response, and
// outcome_unknown if the operation may have been applied and later removed.
Result<std::optional<http::Reply>> ask_lookup(HttpCalls& calls, const HttpOut& out,
                                              const integration::Effect& effect,
                                              const LookupEvidence& evidence);

}  // namespace mainstay::adapters
