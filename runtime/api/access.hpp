// Authentication and authorization for the HTTP API. One table lists each route with the role that
// it requires, and tokens grant roles. See docs/security.md for the user's view.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/api/backend.hpp"
#include "runtime/base/json.hpp"
#include "runtime/net/http/message.hpp"

namespace mainstay::oidc {
class Provider;
}  // namespace mainstay::oidc

namespace mainstay::api {

// The roles from `open` to `admin` are ordered, and each includes the permissions of the previous
// ones. The role `region` is separate. It may only read the replication routes between regions,
// which `admin` may also read.
enum class Role : std::uint8_t { open, reader, writer, operating, admin, region };
std::string_view to_string(Role role);  // Role::operating is spelled "operator".
std::optional<Role> role_of(std::string_view name);

// A route and the role that it requires.
struct Access {
  http::Method method;
  std::string_view pattern;
  Role role;
  bool collection = false;  // True if the first variable part of the path is a collection's name.
  // True if the route requires a token that is not restricted to some collections. That is implied
  // for changes to the cluster, its regions and its zones.
  bool affects_all = false;
};

// A GrantRule names the built-in collections to which a route's handler requires access. GET
// /v1/identity uses the rules to predict whether a request would be allowed. A route uses the first
// rule whose `route` is a prefix of its path pattern, with or without the method in front. A test
// compares the rules with the handlers.
struct GrantRule {
  std::string_view route;
  std::vector<const char*> collections;
};

class Application;

// Returns the routes of the runtime and of the application. A request for any other route is not
// handled.
std::vector<Access> access_table(const Application& application);
// Returns null if the route is not in the table.
const Access* find_access(const Application& application, http::Method method,
                          std::string_view pattern);

// The authenticated client of a request, with its permissions.
struct Principal {
  std::string name;  // The token's name, which appears in the audit log.
  Role role = Role::open;
  // The accessible collections, as names or patterns such as "wms-*". If unset, all collections are
  // accessible.
  std::optional<std::vector<std::string>> collections;
  std::optional<std::string> expires = {};  // The token's expiry time, if it has one.
  std::string id = {};                 // The ID of a stored token. Unlike the name, it is unique.
  std::vector<std::string> read = {};  // Additional collections with read-only access.
  bool audit = false;                  // True if the audit log is readable regardless of the role.
  bool is_changing = false;            // True if the route passed to enter() modifies data.
  bool is_person = false;              // Whether the token comes from single sign-on.
  // The actor methods that it may call, as KIND/METHOD or KIND/*.
  std::vector<std::string> calls = {};
  // The single sign-on ID (OIDC subject) of the person who signed in or created the token.
  std::string person = {};
  // The collections for which a person has only the lower roles writer and operator.
  std::vector<std::string> write = {}, operate = {};
  Role route_role = Role::admin;  // The role that the route passed to enter() requires.

  // Checks that the role is sufficient for the route, and sets `is_changing`. Errors: forbidden.
  Result<void> enter(const Access& access);
  // Returns true if the token's list of permitted actor methods (`calls`) allows a request to this
  // route for the actor kind. The role and the collections are ignored. An empty `kind` matches any
  // kind. The route's handler checks which actor method is called.
  bool enters_by_calls(const Access& access, std::string_view kind) const;
  bool has_call(const std::string& kind, const std::string& method) const;
  // Checks that the client has at least this role. Errors: forbidden, with a message that names the
  // required role.
  Result<void> need(Role needed) const;
  // Checks that the client may read the collection and, if the route modifies data, write it.
  // Mainstay's internal collections require a role instead, which is admin for _tokens and
  // _conflicts, and operator for the others. Errors: forbidden.
  Result<void> need_collection(std::string_view collection) const;
  Result<void> need_read(std::string_view collection) const;
  bool may_see(std::string_view collection) const;
  // Returns true if the client has the route's role for every collection that matches the name or
  // pattern `grant`. covers_reading() also accepts the read-only list `read`.
  bool covers(std::string_view grant) const;
  bool covers_reading(std::string_view grant) const;
  // Rejects a token that is restricted to some collections if the route changes where or for how
  // long all collections are stored. Errors: forbidden.
  Result<void> need_scope(const Access& access) const;
};

// Returns the principal that is used when authentication is disabled. It has full access.
Principal anybody();

// A token has the form "mst_<id>_<secret>". token_id_of() returns the ID, or nullopt for a text of
// any other form.
inline constexpr std::size_t token_id_size = 8;
inline constexpr std::size_t token_secret_size = 43;
std::optional<std::string_view> token_id_of(std::string_view token);

// The stored data of a token, which is the record _tokens/<id>.
struct TokenRecord {
  std::string name;
  std::string hash;  // The hash of the complete token text, as "sha256:…".
  Role role = Role::reader;
  std::optional<std::vector<std::string>> collections;
  std::string created;
  std::optional<std::string> expires;  // If it is unset, the token never expires.
  std::vector<std::string> read = {};
  bool audit = false;
  std::string subject = {};  // After single sign-on, the person's ID at the identity provider.
  std::vector<std::string> calls = {};
  std::string created_by = {};  // The creating token's name, or the creating person's `subject`.
  // The `subject` of the person who created the token, directly or through other tokens.
  std::string creator_subject = {};
  std::vector<std::string> grants = {};  // Set only for a sign-in session. See oidc::Rights.
  std::vector<std::string> write = {}, operate = {};  // Likewise.
};
Result<TokenRecord> parse_token_record(std::string_view json);
std::string to_json(const TokenRecord& token);
// Returns the token's public fields as JSON, without the enclosing braces and without the hash.
std::string token_members(const TokenRecord& token);

// Returns "sha256:" followed by the hash in hex.
std::string hash_of_token(std::string_view token);

struct AuthOptions {
  // The hash of the configured bootstrap token, which has the role admin, or "".
  std::string_view bootstrap_hash;
  std::uint64_t now_millis = 0;
  oidc::Provider* provider = nullptr;
};
// A function that reads the record _tokens/<id>.
using TokenLookup = std::function<Result<std::optional<record::Record>>(const std::string& id)>;
// Verifies the token and returns its principal. Errors:
// - unauthorized, if the secret is wrong or the token has expired.
// - not_found, if this node has no token with that ID. Another node may already have it.
// - Any error of `look_up`.
Result<Principal> authenticate(const TokenLookup& look_up, std::string_view token,
                               const AuthOptions& options);

// Returns the token from the header `Authorization: Bearer …`. Errors: unauthorized.
Result<std::string> bearer_of(const http::Request& request);

}  // namespace mainstay::api
