#include "runtime/api/oidc/claims.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/base64.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/net/tls/digest.hpp"

namespace mainstay::oidc {

namespace {

constexpr double clock_skew_seconds_max = 60;
constexpr std::size_t subject_bytes_max = 255;
constexpr std::size_t name_bytes_max = 64;
constexpr std::size_t shown_groups_bytes_max = 400;

Failure invalid_token(const std::string& reason) {
  return fail(Errc::unauthorized, "the identity provider's ID token " + reason);
}

// Decodes the first dot-separated part of `text`, which is base64url-encoded JSON in a JWT.
json::Value first_part(std::string_view text) {
  return json::parse(bytes_of_base64_url(text.substr(0, text.find('.')))).value_or(json::Value{});
}

// Returns a claim as a list. Providers may send a single value instead of a list with one item.
json::Array as_list(const json::Value* claim) {
  if (claim == nullptr) return {};
  return claim->is(json::Type::array) ? claim->items() : json::Array{*claim};
}

// Returns a time claim in seconds since 1970, or 0 if it is missing.
double seconds_at(const json::Value& claims, std::string_view name) {
  double seconds = 0;
  if (const json::Value* time = json::find(claims, name, json::Type::number))
    std::from_chars(time->text().data(), time->text().data() + time->text().size(), seconds);
  return seconds;
}

// Finds a claim by its path. A dot separates nested claims, but can also be part of a claim name,
// such as a URL.
const json::Value* find_claim(const json::Value& claims, std::string_view path) {
  if (const json::Value* whole = claims.find(path)) return whole;
  for (auto dot = path.find('.'); dot != path.npos; dot = path.find('.', dot + 1))
    if (const json::Value* outer = claims.find(path.substr(0, dot)))
      if (const json::Value* inner = find_claim(*outer, path.substr(dot + 1))) return inner;
  return nullptr;
}

// Returns a string claim as one short line for display, with control characters replaced by spaces.
// Returns "" if there is no such claim.
std::string line_at(const json::Value& claims, std::string_view path) {
  const json::Array values = as_list(find_claim(claims, path));
  if (values.empty() || !values.front().is(json::Type::string)) return {};
  std::string line = values.front().text();
  std::ranges::replace_if(
      line, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  return beginning_of(trimmed(line), name_bytes_max);
}

// Appends the items of `more` that are not in `grants` yet. It is used for lists of collections and
// for lists of group digests.
void add_grants(std::vector<std::string>& grants, const std::vector<std::string>& more) {
  for (const std::string& grant : more)
    if (std::ranges::count(grants, grant) == 0) grants.push_back(grant);
}

}  // namespace

Result<json::Value> validated_claims(const Settings& settings, std::string_view id_token,
                                     std::string_view nonce, WallTime now) {
  const std::string algorithm = lower(text_of(first_part(id_token), "alg"));
  if (std::ranges::count(id_token, '.') != 2 || algorithm.empty() || algorithm == "none")
    return invalid_token("is missing, unsigned or encrypted");
  json::Value claims = first_part(id_token.substr(id_token.find('.') + 1));
  if (text_of(claims, "iss") != settings.issuer) return invalid_token("has another issuer");
  const json::Value client = json::Value::string(settings.client_id);
  const json::Value* party = claims.find("azp");
  // The token's audiences ("aud") must include this client. If the token names the party to which
  // it was issued ("azp"), that must be this client too. Without "azp", no other audience is
  // allowed.
  const json::Array audiences = as_list(claims.find("aud"));
  if (std::ranges::count(audiences, client) == 0 ||
      (party != nullptr ? *party != client : audiences.size() > 1))
    return invalid_token("has an audience other than this client");
  const double seconds = std::chrono::duration<double>{now.time_since_epoch()}.count();
  if (seconds >= seconds_at(claims, "exp") + clock_skew_seconds_max)
    return invalid_token("has expired. Check the clocks of the node and the provider");
  if (seconds < seconds_at(claims, "nbf") - clock_skew_seconds_max)
    return invalid_token("is not valid yet. Check the clocks of the node and the provider");
  if (text_of(claims, "nonce") != nonce) return invalid_token("has the nonce of another sign-in");
  const std::string subject = text_of(claims, "sub");
  if (subject.empty() || subject.size() > subject_bytes_max || seconds_at(claims, "iat") <= 0)
    return invalid_token("lacks a valid subject or time of issue");
  return claims;
}

std::vector<std::string> groups_in(const Settings& settings, const json::Value& claims) {
  std::vector<std::string> groups;
  for (const json::Value& group : as_list(find_claim(claims, settings.groups_claim)))
    // A group is either a string or an object that has the group's name in the field "code".
    groups.push_back(group.is(json::Type::string) ? group.text() : text_of(group, "code"));
  std::erase(groups, "");
  return groups;
}

std::string account_in(const Settings& settings, const json::Value& claims) {
  if (!settings.name_claim.empty()) return line_at(claims, settings.name_claim);
  std::string account;
  for (const char* claim : {"preferred_username", "upn", "unique_name", "username", "email"})
    if (account.empty()) account = line_at(claims, claim);
  return account;
}

// Returns the display name, such as "Ann Lee (alee)". Several users can have the same full name, so
// the account name is appended to it.
std::string name_in(const Settings& settings, const json::Value& claims) {
  std::string account = account_in(settings, claims);
  const std::string name = settings.name_claim.empty() ? line_at(claims, "name") : "";
  if (account.empty()) account = name;
  const std::string both = name + " (" + account + ")";
  return name.empty() || name == account || both.size() > name_bytes_max ? account : both;
}

std::string grant_of(const std::string& group, const Rights& rights) {
  const auto collections = rights.collections.value_or(std::vector<std::string>{"*"});
  return tls::sha256_hex(fmt::format("{}\n{}\n{}\n{}\n{}", group, rights.role,
                                     fmt::join(collections, " "), fmt::join(rights.read, " "),
                                     rights.audit))
      .substr(0, 16);
}

Result<Rights> rights_of(const Settings& settings, const std::vector<std::string>& groups) {
  std::vector<Rights> granted;
  // Keycloak sends a group as a path that starts with a slash.
  for (const auto& [name, rights] : settings.groups)
    if (std::ranges::count(groups, name) + std::ranges::count(groups, "/" + name) > 0)
      granted.emplace_back(rights).grants = {grant_of(name, rights)};
  if (granted.empty())
    return fail(Errc::forbidden,
                fmt::format("{} gives no role to any group in the claim '{}': [{}]", settings_file,
                            settings.groups_claim,
                            beginning_of(fmt::format("{}", fmt::join(groups, ", ")),
                                         shown_groups_bytes_max)));
  // Starts with the rights of the group that has the highest role, and then adds every group. A
  // group with that same role adds its collections to `collections`. A group with a lower role adds
  // them to `all.read`, and to the list of its role. A group without a list of collections covers
  // all collections, which is written as "*".
  Rights all = *std::ranges::max_element(
      granted, {}, [](const Rights& one) { return std::ranges::find(ascending_roles, one.role); });
  std::vector<std::string> collections;
  for (const Rights& one : granted) {
    const auto own = one.collections.value_or(std::vector<std::string>{"*"});
    add_grants(one.role == all.role ? collections : all.read, own);
    if (one.role != all.role && one.role != "reader")
      add_grants(one.role == "writer" ? all.write : all.operate, own);
    add_grants(all.read, one.read);
    add_grants(all.grants, one.grants);
    all.audit = all.audit || one.audit;
  }
  // If the highest role covers all collections, the lists `collections` and `read` are not needed.
  if (std::ranges::count(collections, std::string_view{"*"}) > 0)
    return Rights{all.role, std::nullopt, {}, all.audit, all.grants};
  all.collections = collections;
  return all;
}

}  // namespace mainstay::oidc
