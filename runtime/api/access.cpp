#include "runtime/api/access.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <mutex>

#include "runtime/api/application.hpp"
#include "runtime/api/oidc/provider.hpp"
#include "runtime/api/times.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/regions/pairing.hpp"

namespace mainstay::api {

namespace {

using http::Method;

constexpr std::array<std::string_view, 6> role_names{"open",     "reader", "writer",
                                                     "operator", "admin",  "region"};

constexpr Access table[] = {
    {Method::get, "/v1/collections", Role::reader},
    {Method::put, "/v1/collections/{collection}", Role::operating, true},
    {Method::patch, "/v1/collections/{collection}", Role::operating, true},
    {Method::get, "/v1/collections/{collection}", Role::reader, true},
    {Method::remove, "/v1/collections/{collection}", Role::operating, true},
    {Method::get, "/v1/collections/{collection}/records", Role::reader, true},
    {Method::put, "/v1/collections/{collection}/records/{key}", Role::writer, true},
    {Method::get, "/v1/collections/{collection}/records/{key}", Role::reader, true},
    {Method::patch, "/v1/collections/{collection}/records/{key}", Role::writer, true},
    {Method::remove, "/v1/collections/{collection}/records/{key}", Role::writer, true},
    {Method::get, "/v1/collections/{collection}/records/{key}/history", Role::reader, true},
    {Method::post, "/v1/collections/{collection}/records/{key}/restore", Role::writer, true},
    {Method::post, "/v1/collections/{collection}/entries", Role::writer, true},
    {Method::get, "/v1/collections/{collection}/entries", Role::reader, true},
    {Method::get, "/v1/collections/{collection}/balances", Role::reader, true},
    {Method::post, "/v1/actors/{kind}/{key}/{method}", Role::writer, true},
    {Method::get, "/v1/actors/{kind}/{key}", Role::reader, true},
    {Method::get, "/v1/actors/{kind}/{key}/calls/{id}", Role::reader, true},
    // Routes that name collections in their body or query check the access to these collections in
    // their handlers.
    {Method::post, "/v1/transactions", Role::writer},
    {Method::post, "/v1/batch", Role::writer},
    {Method::get, "/v1/changes", Role::reader},
    {Method::get, "/v1/operations/{operation}", Role::reader},
    {Method::post, "/v1/operations/{operation}/fence", Role::writer},
    {Method::get, "/v1/cluster", Role::reader},
    {Method::post, "/v1/cluster/members", Role::operating},
    {Method::remove, "/v1/cluster/members/{node}", Role::operating},
    {Method::post, "/v1/cluster/members/{node}/promote", Role::operating},
    {Method::post, "/v1/cluster/transfer", Role::operating},
    {Method::get, "/v1/cluster/version", Role::operating},
    {Method::post, "/v1/cluster/version", Role::admin},
    {Method::get, "/v1/cluster/time", Role::reader},
    {Method::post, "/v1/cluster/time/reset", Role::admin},
    {Method::get, "/v1/cluster/retention", Role::reader},
    {Method::put, "/v1/cluster/retention", Role::admin},
    {Method::get, "/v1/region", Role::reader},
    {Method::get, "/v1/region/changes", Role::region},
    {Method::get, "/v1/region/duties", Role::region},
    {Method::get, "/v1/region/unsent", Role::reader},
    {Method::post, "/v1/region/peer", Role::admin},
    {Method::remove, "/v1/region/peer", Role::admin},
    {Method::post, "/v1/region/times", Role::admin},
    {Method::put, "/v1/region/homes/{collection}", Role::operating, true},
    {Method::post, "/v1/region/hand-over", Role::operating},
    {Method::post, "/v1/region/take-over", Role::operating},
    {Method::post, "/v1/region/resume", Role::operating},
    {Method::post, "/v1/region/link/pause", Role::operating},
    {Method::post, "/v1/region/link/resume", Role::operating},
    // The handlers of these routes check the access to each conflict's collection.
    {Method::get, "/v1/conflicts", Role::reader},
    {Method::get, "/v1/conflicts/{conflict}", Role::reader},
    {Method::post, "/v1/conflicts/{conflict}/take", Role::writer},
    {Method::post, "/v1/conflicts/{conflict}/drop", Role::writer},
    {Method::get, "/v1/doctor", Role::reader},
    {Method::get, "/v1/nodes", Role::reader},
    {Method::get, "/v1/zones", Role::reader},
    {Method::post, "/v1/zones/{zone}/isolation", Role::admin},
    {Method::remove, "/v1/zones/{zone}/isolation", Role::admin},
    {Method::post, "/v1/nodes/{node}/drain", Role::operating},
    {Method::remove, "/v1/nodes/{node}/drain", Role::operating},
    {Method::get, "/v1/services", Role::reader},
    {Method::post, "/v1/services/{service}/pause", Role::operating},
    {Method::post, "/v1/services/{service}/resume", Role::operating},
    {Method::post, "/v1/services/{service}/forget", Role::operating},
    {Method::post, "/v1/services/{service}/move", Role::operating},
    {Method::get, "/v1/services/{service}/letters", Role::reader},
    {Method::post, "/v1/services/{service}/letters/{id}/retry", Role::operating},
    {Method::post, "/v1/services/{service}/letters/{id}/discard", Role::operating},
    {Method::get, "/v1/backups", Role::reader},
    {Method::post, "/v1/backups/{service}/run", Role::operating},
    {Method::post, "/v1/backups/{service}/verify", Role::operating},
    {Method::post, "/v1/backups/{service}/acknowledge", Role::operating},
    {Method::post, "/v1/backups/{service}/forget", Role::operating},
    {Method::get, "/v1/drills", Role::reader},
    {Method::get, "/v1/recovery", Role::reader},
    {Method::get, "/v1/upgrade", Role::reader},
    {Method::get, "/v1/upgrade/progress", Role::reader},
    {Method::post, "/v1/upgrade", Role::operating},
    {Method::post, "/v1/upgrade/pause", Role::operating},
    {Method::post, "/v1/upgrade/resume", Role::operating},
    {Method::post, "/v1/upgrade/back", Role::operating},
    {Method::post, "/v1/upgrade/finalize", Role::admin},
    {Method::remove, "/v1/actors/{kind}", Role::operating, true},
    {Method::remove, "/v1/actors/{kind}/{key}", Role::operating, true},
    {Method::get, "/v1/sla", Role::reader},
    {Method::get, "/v1/metrics/history", Role::reader},
    {Method::get, "/v1/events", Role::reader},
    {Method::post, "/v1/alerts/test", Role::operating},
    {Method::get, "/v1/identity", Role::reader},
    {Method::get, "/v1/audit", Role::operating},
    {Method::get, "/v1/sign-in", Role::open},
    {Method::post, "/v1/sign-in", Role::open},
    {Method::post, "/v1/sign-in/start", Role::open},
    {Method::post, "/v1/sign-out", Role::reader},
    {Method::get, "/v1/tokens", Role::admin},
    {Method::post, "/v1/tokens", Role::admin},
    {Method::remove, "/v1/tokens/{token}", Role::admin},
    {Method::get, "/livez", Role::open},
    {Method::get, "/readyz", Role::open},
    {Method::get, "/primaryz", Role::open},
    {Method::get, "/sparez", Role::open},
    {Method::get, "/startupz", Role::open},
    {Method::get, "/metrics", Role::reader},
    {Method::get, "/v1/openapi.json", Role::open},
    {Method::get, "/errors/{name}", Role::open},
};

// Returns true if the route requires a token that is not restricted to some collections. A
// leadership transfer is exempt, like draining a node, because it puts no data at risk.
bool affects_all_collections(const Access& access) {
  const std::string_view path = access.pattern;
  if (access.method == Method::get || access.collection || path == "/v1/cluster/transfer")
    return false;
  return path.starts_with("/v1/cluster/") || path.starts_with("/v1/region/") ||
         path.starts_with("/v1/zones/") || access.affects_all;
}

void public_token_fields(json::Fields& f, TokenRecord& token) {
  f("name", token.name);
  f("role", token.role, json::Named{role_names});
  f.optional("collections", token.collections);
  f.optional("read", token.read);
  f.optional("audit", token.audit);
  f.optional("calls", token.calls);
  f.optional("subject", token.subject);
  f.optional("created_by", token.created_by);
  f.optional("creator_subject", token.creator_subject);
  f("created", token.created);
  f("expires", token.expires);
}

void stored_token_fields(json::Fields& f, TokenRecord& token) {
  f("hash", token.hash);
  f.optional("grants", token.grants);
  f.optional("write", token.write);
  f.optional("operate", token.operate);
  public_token_fields(f, token);
}

Failure unknown_token() {
  return fail(Errc::unauthorized, "the token is unknown or has been revoked");
}

}  // namespace

std::string_view to_string(Role role) {
  return role_names.at(static_cast<std::size_t>(role));
}

std::optional<Role> role_of(std::string_view name) {
  // The loop skips "open", which is not a role that a token can have.
  for (std::size_t i = 1; i < role_names.size(); ++i)
    if (role_names[i] == name) return static_cast<Role>(i);
  return std::nullopt;
}

std::vector<Access> access_table(const Application& application) {
  std::vector<Access> all(std::begin(table), std::end(table));
  all.append_range(application.access_table());
  return all;
}

const Access* find_access(const Application& application, Method method, std::string_view pattern) {
  for (const auto rows : {std::span<const Access>{table}, application.access_table()})
    for (const Access& row : rows)
      if (row.method == method && row.pattern == pattern) return &row;
  return nullptr;
}

Result<void> Principal::enter(const Access& access) {
  route_role = access.role;
  is_changing = access.method != Method::get && access.role >= Role::writer &&
                !access.pattern.ends_with("/preview");
  return need(audit && access.pattern == "/v1/audit" ? Role::reader : access.role);
}

bool Principal::enters_by_calls(const Access& access, std::string_view kind) const {
  if (calls.empty()) return false;
  if (access.pattern == "/v1/operations/{operation}/fence") return true;
  if (access.pattern != "/v1/actors/{kind}/{key}/{method}" &&
      access.pattern != "/v1/actors/{kind}/{key}/calls/{id}")
    return false;
  return std::ranges::any_of(calls, [kind](std::string_view grant) {
    return kind.empty() || grant.substr(0, grant.find('/')) == kind;
  });
}

bool Principal::has_call(const std::string& kind, const std::string& method) const {
  return record::fits_any(calls, kind + "/" + method);
}

Result<void> Principal::need(Role needed) const {
  // A token with the role `region` fits only its own routes and open routes. For any other token,
  // std::min() turns a required role `region` into `admin`.
  const bool is_region_token = role == Role::region;
  if (is_region_token ? needed == Role::region || needed == Role::open
                      : role >= std::min(needed, Role::admin))
    return {};
  return fail(Errc::forbidden, "this request requires the role " + std::string{to_string(needed)} +
                                   ", but token '" + name + "' has the role " +
                                   std::string{to_string(role)});
}

bool Principal::may_see(std::string_view collection) const {
  return need_read(collection).has_value();
}

Result<void> Principal::need_collection(std::string_view collection) const {
  TRY(need_read(collection));
  if (!is_changing || covers(collection) || collection.starts_with('_')) return {};
  return fail(Errc::forbidden,
              "token '" + name + "' may only read collection '" + std::string{collection} + "'");
}

Result<void> Principal::need_read(std::string_view collection) const {
  if (audit && collection == record::system_collection::audit) return need(Role::reader);
  if (collection == record::system_collection::tokens) return need(Role::admin);
  // This collection holds the versions that lost a conflict between regions. They come from all
  // collections, including the tokens.
  if (collection == record::system_collection::conflicts)
    return collections
               ? fail(Errc::forbidden,
                      "token '" + name + "' is limited to some collections. Use /v1/conflicts")
               : need(Role::admin);
  // This branch covers the internal collections, whose names begin with '_'. It also covers a token
  // with the role `region`, which never has the role operator and so can read no collection.
  if (collection.starts_with('_') || role == Role::region) return need(Role::operating);
  if (covers_reading(collection)) return {};
  return fail(Errc::forbidden,
              "token '" + name + "' has no access to collection '" + std::string{collection} + "'");
}

bool Principal::covers(std::string_view grant) const {
  return !collections || record::fits_any(*collections, grant) ||
         (route_role <= Role::operating && record::fits_any(operate, grant)) ||
         (route_role <= Role::writer && record::fits_any(write, grant));
}

bool Principal::covers_reading(std::string_view grant) const {
  return covers(grant) || record::fits_any(read, grant);
}

Result<void> Principal::need_scope(const Access& access) const {
  if (!affects_all_collections(access) || covers("*")) return {};
  return fail(Errc::forbidden, "this request affects all collections, but token '" + name +
                                   "' is restricted to some. Use a token without a restriction");
}

Principal anybody() {
  return {"anybody", Role::admin, std::nullopt};
}

std::optional<std::string_view> token_id_of(std::string_view token) {
  constexpr std::string_view start = "mst_";
  if (token.size() != start.size() + token_id_size + 1 + token_secret_size) return std::nullopt;
  const std::string_view id = token.substr(start.size(), token_id_size);
  const bool formed = token.starts_with(start) && token[start.size() + token_id_size] == '_' &&
                      std::all_of(id.begin(), id.end(), is_small_alphanumeric);
  return formed ? std::optional{id} : std::nullopt;
}

std::string hash_of_token(std::string_view token) {
  return "sha256:" + tls::sha256_hex(token);
}

Result<TokenRecord> parse_token_record(std::string_view json) {
  TRY_ASSIGN(const json::Value value, json::parse(json));
  auto token = json::read<TokenRecord>(value, stored_token_fields);
  if (!role_of(text_of(value, "role")) || token.hash.empty())
    return fail(Errc::corrupt,
                "the stored token record is corrupted: its role or hash is missing or invalid");
  if (token.expires == "") token.expires.reset();
  if (value.find("region") != nullptr) token.role = Role::region;
  // A token without this list may access everything, so an invalid list must not count as missing.
  if (token.role == Role::region)
    token.collections.reset();
  else if (!token.collections && value.find("collections") != nullptr)
    return fail(Errc::corrupt,
                "the stored token record is corrupted: its list of allowed collections is not a "
                "JSON array");
  return token;
}

std::string token_members(const TokenRecord& token) {
  const std::string object = json::to_text(json::write(token, public_token_fields));
  return object.substr(1, object.size() - 2);
}

std::string to_json(const TokenRecord& token) {
  if (token.role != Role::region) return json::to_text(json::write(token, stored_token_fields));
  // A `region` token is stored as a reader without access to any collection, plus a flag.
  TokenRecord reader = token;
  reader.role = Role::reader;
  reader.collections.emplace();
  json::Value row = json::write(reader, stored_token_fields);
  row.set("region", json::Value::boolean(true));
  return json::to_text(row);
}

namespace {

// Parses a token's row, unless the same bytes have been parsed before. The caller reads the row for
// every request, so a change or a revocation takes effect at once.
//
// All threads share the cache. The first use of a thread-local one would wait for any running
// dlopen(), so a service library that loads slowly would hold up the network thread.
Result<std::shared_ptr<const TokenRecord>> parsed_token(std::string_view row) {
  constexpr std::size_t rows_max = 1024;
  static std::mutex mutex;
  static std::map<std::string, std::shared_ptr<const TokenRecord>, std::less<>> parsed;
  std::unique_lock guard{mutex};
  if (const auto known = parsed.find(row); known != parsed.end()) return known->second;
  guard.unlock();
  TRY_ASSIGN(TokenRecord token, parse_token_record(row));
  auto shared = std::make_shared<const TokenRecord>(std::move(token));
  guard.lock();
  if (parsed.size() == rows_max) parsed.clear();
  parsed.emplace(row, shared);
  return shared;
}

}  // namespace

Result<Principal> authenticate(const TokenLookup& look_up, std::string_view token,
                               const AuthOptions& options) {
  const std::string hash = hash_of_token(token);
  if (!options.bootstrap_hash.empty() && tls::same_secret(hash, options.bootstrap_hash))
    return Principal{"bootstrap", Role::admin, std::nullopt};
  const auto id = token_id_of(token);
  if (!id) return unknown_token();
  TRY_ASSIGN(const auto record, look_up(std::string{*id}));
  if (!record || record->tombstone)
    return fail(Errc::not_found, "the token is unknown or has been revoked");
  TRY_ASSIGN(const auto parsed, parsed_token(record->value.view()));
  const TokenRecord& kept = *parsed;
  if (!tls::same_secret(hash, kept.hash)) return unknown_token();
  if (kept.expires) {
    TRY_ASSIGN(const std::uint64_t expires, millis_of_time(*kept.expires));
    if (expires <= options.now_millis)
      return fail(Errc::unauthorized, "token '" + kept.name + "' (" + std::string{*id} +
                                          ") expired at " + *kept.expires);
  }
  if (!kept.grants.empty() && options.provider != nullptr &&
      !options.provider->still_grants(kept.grants))
    return fail(Errc::unauthorized,
                "a group of this session was changed or removed in sign-in.conf. Sign in again");
  return Principal{.name = kept.name,
                   .role = kept.role,
                   .collections = kept.collections,
                   .expires = kept.expires,
                   .id = std::string{*id},
                   .read = kept.read,
                   .audit = kept.audit,
                   .is_person = !kept.subject.empty(),
                   .calls = kept.calls,
                   .person = kept.subject.empty() ? kept.creator_subject : kept.subject,
                   .write = kept.write,
                   .operate = kept.operate};
}

Result<std::string> bearer_of(const http::Request& request) {
  constexpr std::string_view scheme = "bearer ";
  const auto field = request.headers.find("Authorization");
  if (!field || field->size() <= scheme.size() || request.headers.count("Authorization") != 1 ||
      lower(field->substr(0, scheme.size())) != scheme)
    return fail(
        Errc::unauthorized,
        "this request requires a token. Send the header Authorization: Bearer mst_<id>_<secret>");
  return std::string{trimmed(field->substr(scheme.size()))};
}

}  // namespace mainstay::api
