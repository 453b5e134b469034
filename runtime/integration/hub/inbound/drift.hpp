// Decides whether a change in the structure of messages (drift) affects their mapping, which
// converts them to records. The function is pure.
#pragma once

#include <string>
#include <vector>

#include "runtime/integration/hub/inbound/fingerprint.hpp"
#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration {

struct DriftEffect {
  // Whether the message becomes a dead letter, because a field has changed its type or may have
  // been renamed.
  bool parks = false;
  std::vector<std::string> missing;  // The relevant fields that are missing from the message.
};
// Returns how a change in the structure of `document` affects its mapping. `known` is the structure
// of the earlier messages, and `compared` is the result of comparing `document` with it. A field is
// relevant unless the mapping explicitly drops it and never reads it.
DriftEffect effect_of_drift(const Mapping& mapping, const Fingerprint& known,
                            const json::Value& document, const Compared& compared);

}  // namespace mainstay::integration
