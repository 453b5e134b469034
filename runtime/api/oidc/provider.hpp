// The interface through which the HTTP API signs users in with an OpenID Connect provider.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::oidc {

// A user's access rights. The fields have the same meaning as in a Mainstay API token.
struct Rights {
  std::string role;
  // The collections to which `role` applies, or nullopt for all collections.
  std::optional<std::vector<std::string>> collections;
  // Further collections that the user may only read.
  std::vector<std::string> read;
  // Whether the user may read the audit log.
  bool audit = false;
  // One digest for each of the provider's groups that gives these rights. A digest covers the
  // group's name and its configured rights.
  std::vector<std::string> grants = {};
  // Those of `read` for which other groups give the lower roles writer and operator.
  std::vector<std::string> write = {}, operate = {};
};

struct Person {
  // The provider's unique ID of the user, and the display name.
  std::string subject, name;
  Result<Rights> rights;  // If the user has no rights, the error gives the reason.
  // How long the user's session lasts.
  Millis session{};
};

// One sign-in in progress. The browser keeps these values, so any node can finish the sign-in. The
// OAuth parameters `state` and `nonce` and the PKCE challenge are all hashes of the secret
// `verifier`.
struct Attempt {
  std::string verifier, redirect_uri;
};

// The query parameters with which the provider redirects the browser back to the node.
struct Callback {
  std::string code, state;
  std::optional<std::string> issuer;
};

// The functions are thread-safe and never wait for the network. They call `done` once, on any
// thread. Errors: unauthorized, unavailable, busy.
class Provider {
 public:
  virtual ~Provider() = default;

  virtual bool is_configured() const = 0;
  // Returns whether the settings still contain the groups with these digests, with unchanged
  // rights.
  virtual bool still_grants(const std::vector<std::string>& /*grants*/) { return true; }
  // Starts a sign-in. `done` receives the URL that the browser must visit.
  virtual void start(const Attempt& attempt, std::function<void(Result<std::string>)> done) = 0;
  // Completes a sign-in after the provider has redirected the browser back. `done` receives the
  // user.
  virtual void finish(const Attempt& attempt, const Callback& callback,
                      std::function<void(Result<Person>)> done) = 0;
};

}  // namespace mainstay::oidc
