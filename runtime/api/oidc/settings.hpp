// Loads the sign-in settings file, which names the identity provider and assigns rights to its
// groups.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/api/oidc/provider.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::oidc {

// The file is in services.directory and contains TOML. Releases without sign-in ignore a file with
// this name, so it does not block a rollback.
inline constexpr const char* settings_file = "sign-in.conf";

inline constexpr std::array<std::string_view, 4> ascending_roles{"reader", "writer", "operator",
                                                                 "admin"};

struct Settings {
  std::string issuer, client_id;
  std::string client_secret;  // Empty for a public OAuth client.
  std::string ca_file, proxy;
  std::vector<std::string> scopes;
  std::string groups_claim, name_claim;
  Millis session{};
  std::map<std::string, Rights> groups;
};

// Returns nullopt if the file does not exist. Errors: invalid_argument, io_error, too_large.
Result<std::optional<Settings>> load_settings(const std::string& services_directory);

}  // namespace mainstay::oidc
