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
  std::optional<std::vector<std::string>> collections;
  std::vector<std::string> read;
  bool audit = false;
  std::vector<std::string> grants = {};  // The digests of the groups that give these rights.
};

struct Person {
  std::string subject, name;
  Result<Rights> rights;  // If the user has no rights, the error gives the reason.
  Millis session{};
};

// The browser keeps these values during a sign-in, so any node can finish it. The state, the nonce
// and the PKCE challenge are hashes of the secret verifier.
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
  virtual void finish(const Attempt& attempt, const Callback& callback,
                      std::function<void(Result<Person>)> done) = 0;
};

}  // namespace mainstay::oidc
