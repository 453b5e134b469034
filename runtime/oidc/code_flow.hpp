// The authorization code flow (OpenID Connect Core 1.0, 3.1) with PKCE (RFC 7636). The functions
// wait for the provider until `stop` is requested. Errors: unauthorized, unavailable.
#pragma once

#include <stop_token>
#include <string>

#include "runtime/oidc/settings.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::oidc {

Result<std::string> authorization_url(const Settings& settings, const Attempt& attempt,
                                      const std::stop_token& stop);

// Sets `is_redeemed` once the provider has accepted the code. Later errors are not the caller's.
Result<Person> redeem_code(const Settings& settings, const Attempt& attempt,
                           const Callback& callback, const sys::Clock& clock,
                           const std::stop_token& stop, bool& is_redeemed);

}  // namespace mainstay::oidc
