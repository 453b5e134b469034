// The authorization code flow (OpenID Connect Core 1.0, 3.1) with PKCE (RFC 7636). An Attempt holds
// the secret PKCE verifier and the redirect URI of one sign-in. A Callback holds the query
// parameters with which the provider sends the browser back.
//
// The functions block on network calls to the identity provider, and abort if `stop` is requested.
// Errors: unauthorized, unavailable.
#pragma once

#include <stop_token>
#include <string>

#include "runtime/api/oidc/settings.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::oidc {

// Returns the provider's URL to which the browser is sent to sign in.
Result<std::string> authorization_url(const Settings& settings, const Attempt& attempt,
                                      const std::stop_token& stop);

// Exchanges the authorization code in `callback` for the user's identity. Sets `is_redeemed` once
// the provider has accepted the code. An error after that point shows a problem of the provider or
// the settings, and not an invalid request from the user.
Result<Person> redeem_code(const Settings& settings, const Attempt& attempt,
                           const Callback& callback, const sys::Clock& clock,
                           const std::stop_token& stop, bool& is_redeemed);

}  // namespace mainstay::oidc
