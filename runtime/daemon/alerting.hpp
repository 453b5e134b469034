// Connects the alert notifier (runtime/operations/alerts) to a running node.
#pragma once

#include "runtime/api/api.hpp"
#include "runtime/api/oidc/client.hpp"
#include "runtime/base/config/config.hpp"
#include "runtime/operations/alerts/notifier.hpp"

namespace mainstay::daemon {

inline constexpr Millis alert_tick{500};

// Returns the settings and callbacks through which the notifier reads the node's state and sends
// alerts. All arguments except `options` must outlive the notifier.
alerts::NotifierParts notifier_parts(const config::Config& config, api::Backend& backend,
                                     const sys::Clock& clock, const api::ApiOptions& options,
                                     metrics::Registry& registry, oidc::Client& sign_in);

}  // namespace mainstay::daemon
