// The `mqtt` adapter exchanges data with machines and an MES through an MQTT broker. It reads
// Sparkplug B counters and JSON production reports, and dispatches jobs. See
// docs/integration/adapters/mqtt.md.
#pragma once

#include <memory>

#include "runtime/integration/adapter.hpp"
#include "runtime/integration/capabilities.hpp"

namespace mainstay::adapters {

// Creates the adapter without connecting to the broker. Errors: invalid_argument, and not_found if
// a file named in the settings is missing.
Result<std::unique_ptr<integration::Adapter>> make_mqtt_adapter(
    const integration::AdapterContext& context);
integration::Capabilities describe_mqtt_adapter(const json::Value& settings);

}  // namespace mainstay::adapters
