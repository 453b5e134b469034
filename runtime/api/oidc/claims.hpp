// Validates the claims of an OpenID Connect ID token, and derives a user's name and rights from
// them. All functions are pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/api/oidc/settings.hpp"
#include "runtime/base/json.hpp"

namespace mainstay::oidc {

// Validates an ID token as in OpenID Connect Core 1.0, 3.1.3.7, and returns its claims. REQUIRES:
// this node fetched the token from the token endpoint over verified TLS, which replaces the
// signature check (step 6). Errors: unauthorized.
Result<json::Value> validated_claims(const Settings& settings, std::string_view id_token,
                                     std::string_view nonce, WallTime now);

// Return the user's groups, account name and display name. A result is empty if the claims do not
// contain it.
std::vector<std::string> groups_in(const Settings& settings, const json::Value& claims);
std::string account_in(const Settings& settings, const json::Value& claims);
std::string name_in(const Settings& settings, const json::Value& claims);

// Returns a digest of the group's name and rights, which is called a grant. It changes when the
// group's rights are edited.
std::string grant_of(const std::string& group, const Rights& rights);

// Combines the rights of the user's groups. The user gets the highest role, but only for the
// collections of the groups that have this role. The other groups keep their own roles.
// For example, a writer of "orders" who is also a reader of "stock" can write only to "orders".
// Errors: forbidden if no group has a role.
Result<Rights> rights_of(const Settings& settings, const std::vector<std::string>& groups);

}  // namespace mainstay::oidc
