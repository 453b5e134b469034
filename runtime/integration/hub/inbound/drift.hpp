// Decides whether a change in the structure of messages matters to their mapping. Pure.
#pragma once

#include <string>
#include <vector>

#include "runtime/integration/hub/inbound/fingerprint.hpp"
#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration {

struct DriftEffect {
  bool parks = false;                // A field has another type, or may have been renamed.
  std::vector<std::string> missing;  // Fields that have only been left out.
};
DriftEffect effect_of_drift(const Mapping& mapping, const Fingerprint& known,
                            const json::Value& document, const Compared& compared);

}  // namespace mainstay::integration
