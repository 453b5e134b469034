// Builds the request that obtains a session or an access token, and parses the settings that
// describe it.
#pragma once

#include <string>

#include "actors/adapters/common/settings.hpp"
#include "actors/adapters/http/http_calls.hpp"

namespace mainstay::adapters {

// Returns the content of the login's password file or private key. Errors: those of reading a file.
Result<std::string> secret_of(const HttpLogin& login);

// Builds the login request, whose target is relative to the login's server. It fails if the JWT
// assertion cannot be signed.
Result<http::Call> login_call(const HttpLogin& login, const std::string& secret, WallTime now);

// These parse [settings.login] (except its response rules) and [settings.oauth]. Relative file
// paths are resolved against `directory`.
HttpLogin take_login(Settings& settings, const std::string& directory);
HttpLogin take_oauth(Settings& settings, const std::string& directory);

// Parses a table of header names and values.
HttpHeaders take_headers(Settings& settings, std::string_view name = "headers");

}  // namespace mainstay::adapters
