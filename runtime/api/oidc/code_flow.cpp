#include "runtime/api/oidc/code_flow.hpp"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/api/oidc/claims.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/base64.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/percent.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/net/remote/curl_handle.hpp"
#include "runtime/net/tls/digest.hpp"

namespace mainstay::oidc {

namespace {

constexpr Millis provider_request_time_max{10'000};
constexpr std::size_t provider_error_bytes_max = 300;

std::string form_of(std::initializer_list<std::pair<const char*, std::string>> fields) {
  std::string form;
  for (const auto& [name, value] : fields)
    form += fmt::format("{}{}={}", form.empty() ? "" : "&", name, percent_encode(value));
  return form;
}

// Derives the `state` or `nonce` parameter, as `purpose` selects, from the attempt's secret PKCE
// verifier. Any node can thus recompute both without storing them. The issuer is part of the input,
// so the state no longer matches if the provider is changed during a sign-in. One provider's code
// is therefore never sent to another provider.
std::string derived(const char* purpose, const Settings& settings, const Attempt& attempt) {
  return tls::hmac_sha256_hex(
      attempt.verifier, fmt::format("{} {} {}", purpose, settings.issuer, attempt.redirect_uri));
}

// Returns the PKCE challenge, which is the verifier's SHA-256 in base64url without padding.
std::string challenge_of(const Attempt& attempt) {
  return base64_url(tls::sha256(attempt.verifier));
}

struct Reply {
  long status = 0;
  json::Value body;
};

// Returns the JSON body of a successful reply. The OAuth error "invalid_grant" means that the
// provider has rejected the authorization code.
Result<json::Value> content_of(const Reply& reply, std::string_view endpoint) {
  const std::string error = text_of(reply.body, "error");
  if (reply.status == 200 && reply.body.is(json::Type::object) && error.empty()) return reply.body;
  return fail(error == "invalid_grant" ? Errc::unauthorized : Errc::unavailable,
              fmt::format("the identity provider's {} endpoint returned status {} {}", endpoint,
                          reply.status,
                          error.empty()
                              ? "without the expected JSON"
                              : beginning_of(json::to_text(reply.body), provider_error_bytes_max)));
}

// Sends the HTTP requests of one sign-in step to the identity provider. discover() must be called
// first.
class Endpoints {
 public:
  Endpoints(const Settings& settings, std::stop_token stop)
      : settings_{settings}, stop_{std::move(stop)} {}

  const json::Value& metadata() const { return metadata_; }

  // Fetches the provider's metadata (OpenID Connect Discovery 1.0, section 4).
  Result<void> discover() {
    TRY_ASSIGN(const Reply reply,
               fetch(settings_.issuer + (settings_.issuer.ends_with('/') ? "" : "/") +
                     ".well-known/openid-configuration"));
    TRY_ASSIGN(metadata_, content_of(reply, "discovery"));
    if (const std::string issuer = text_of(metadata_, "issuer"); issuer != settings_.issuer)
      return fail(Errc::unavailable,
                  fmt::format("the identity provider's issuer is '{}', but {} has '{}'",
                              beginning_of(issuer, provider_error_bytes_max), settings_file,
                              settings_.issuer));
    for (const char* name : {"authorization_endpoint", "token_endpoint"})
      if (!text_of(metadata_, name).starts_with("https://"))
        return fail(Errc::unavailable,
                    fmt::format("the identity provider's {} must start with https://", name));
    return {};
  }

  // Calls the token endpoint. The client secret can be sent as a form field or in a Basic header. A
  // provider may list both ways, but accept only the way that the client was registered with. The
  // form field is tried first, because providers decode the header inconsistently.
  Result<json::Value> tokens(const std::string& form) {
    const std::string url = text_of(metadata_, "token_endpoint");
    const std::string id = percent_encode(settings_.client_id);
    const std::string secret = percent_encode(settings_.client_secret);
    if (secret.empty() ||
        std::ranges::count(items_at(metadata_, "token_endpoint_auth_methods_supported"),
                           json::Value::string("client_secret_post")) > 0) {
      TRY_ASSIGN(const Reply reply, fetch(url, "",
                                          form + "&client_id=" + id +
                                              (secret.empty() ? "" : "&client_secret=") + secret));
      // Status 401 or an error such as "invalid_client" means that the provider has rejected the
      // client's credentials. Only then is the Basic header tried.
      if (secret.empty() ||
          (reply.status != 401 && !text_of(reply.body, "error").ends_with("_client")))
        return content_of(reply, "token");
    }
    TRY_ASSIGN(const Reply reply, fetch(url, "Basic " + base64(id + ":" + secret), form));
    return content_of(reply, "token");
  }

  // Fetches further claims from the UserInfo endpoint (OpenID Connect Core 1.0, 5.3).
  Result<json::Value> user_info(const std::string& access_token, const std::string& subject) {
    const std::string url = text_of(metadata_, "userinfo_endpoint");
    if (url.empty() || access_token.find_first_of("\r\n") != std::string::npos)
      return json::Value{};
    TRY_ASSIGN(const Reply reply, fetch(url, "Bearer " + access_token));
    // Microsoft AD FS rejects its own access tokens here, and has no further claims anyway.
    if (reply.status == 401) return json::Value{};
    TRY_ASSIGN(json::Value claims, content_of(reply, "userinfo"));
    if (text_of(claims, "sub") != subject)
      return fail(Errc::unauthorized, "the identity provider's userinfo is about another subject");
    return claims;
  }

 private:
  // Sends one HTTPS request to the identity provider: a POST if `form` is given, and a GET
  // otherwise. The TLS certificate is the only proof of the provider's identity, so there is no way
  // to skip its verification, and redirects are not followed.
  Result<Reply> fetch(const std::string& url, const std::string& authorization = "",
                      const std::string& form = "") {
    curl_.reset();
    curl_.set(CURLOPT_URL, url.c_str());
    curl_.set(CURLOPT_PROTOCOLS_STR, "https");
    curl_.set(CURLOPT_USERAGENT, "mainstay");
    curl_.limit(provider_request_time_max, stop_);
    if (!settings_.ca_file.empty()) curl_.set(CURLOPT_CAINFO, settings_.ca_file.c_str());
    if (!settings_.proxy.empty()) curl_.set(CURLOPT_PROXY, settings_.proxy.c_str());
    if (!form.empty()) curl_.set(CURLOPT_POSTFIELDS, form.c_str());
    if (!authorization.empty()) curl_.add("Authorization: " + authorization);
    curl_.add("Accept: application/json");
    curl_.set(CURLOPT_HTTPHEADER, curl_.lines());
    curl_.receive(limits::mib);
    if (const auto done = curl_.perform(); done.code != CURLE_OK)
      return fail(Errc::unavailable,
                  stop_.stop_requested()
                      ? "the node is stopping. Sign in again"
                      : "cannot reach the identity provider at " + url + ": " + done.why);
    return Reply{curl_.status(), json::parse(curl_.take_received()).value_or(json::Value{})};
  }

  const Settings& settings_;
  std::stop_token stop_;
  remote::CurlHandle curl_;
  json::Value metadata_;
};

// Builds the user's identity from the ID token's claims. If they lack the groups or the account
// name, these are fetched from the UserInfo endpoint.
Result<Person> person_of(const Settings& settings, Endpoints& endpoints, const json::Value& claims,
                         const std::string& access_token) {
  Person person{text_of(claims, "sub"), name_in(settings, claims), {}, settings.session};
  std::vector<std::string> groups = groups_in(settings, claims);
  if (groups.empty() || account_in(settings, claims).empty()) {
    TRY_ASSIGN(const json::Value more, endpoints.user_info(access_token, person.subject));
    if (groups.empty()) groups = groups_in(settings, more);
    if (person.name.empty() ||
        (account_in(settings, claims).empty() && !account_in(settings, more).empty()))
      person.name = name_in(settings, more);
  }
  person.rights = rights_of(settings, groups);
  // Entra ID replaces a long list of groups with a reference to its own API.
  if (groups.empty() && json::find(claims, "/_claim_names/groups") != nullptr)
    person.rights = fail(Errc::forbidden,
                         "the account has too many groups for an ID token. Let the identity "
                         "provider send only the groups that are assigned to this application");
  return person;
}

}  // namespace

Result<std::string> authorization_url(const Settings& settings, const Attempt& attempt,
                                      const std::stop_token& stop) {
  Endpoints endpoints{settings, stop};
  TRY(endpoints.discover());
  const std::string url = text_of(endpoints.metadata(), "authorization_endpoint");
  return url + (url.find('?') == std::string::npos ? '?' : '&') +
         form_of({{"response_type", "code"},
                  {"client_id", settings.client_id},
                  {"redirect_uri", attempt.redirect_uri},
                  {"scope", fmt::format("{}", fmt::join(settings.scopes, " "))},
                  {"state", derived("state", settings, attempt)},
                  {"nonce", derived("nonce", settings, attempt)},
                  {"code_challenge", challenge_of(attempt)},
                  {"code_challenge_method", "S256"}});
}

Result<Person> redeem_code(const Settings& settings, const Attempt& attempt,
                           const Callback& callback, const sys::Clock& clock,
                           const std::stop_token& stop, bool& is_redeemed) {
  if (!tls::same_secret(callback.state, derived("state", settings, attempt)))
    return fail(Errc::unauthorized, "the state belongs to another sign-in. Sign in again");
  Endpoints endpoints{settings, stop};
  TRY(endpoints.discover());
  // Checks the `iss` response parameter against mix-up attacks (RFC 9207, 2.4). If present, it must
  // name the configured issuer. It may be absent only if the provider does not claim to send it.
  if (callback.issuer
          ? *callback.issuer != settings.issuer
          : flag_at(endpoints.metadata(), "authorization_response_iss_parameter_supported"))
    return fail(Errc::unauthorized, "the parameter 'iss' is missing or names another issuer");
  const std::string form = form_of({{"grant_type", "authorization_code"},
                                    {"code", callback.code},
                                    {"redirect_uri", attempt.redirect_uri},
                                    {"code_verifier", attempt.verifier}});
  TRY_ASSIGN(const json::Value tokens, endpoints.tokens(form));
  is_redeemed = true;
  // Validates the token response (OpenID Connect Core 1.0, 3.1.3.3 and 3.1.3.5).
  if (lower(text_of(tokens, "token_type")) != "bearer" || text_of(tokens, "access_token").empty())
    return fail(Errc::unauthorized, "the identity provider sent no access token of type Bearer");
  TRY_ASSIGN(const json::Value claims,
             validated_claims(settings, text_of(tokens, "id_token"),
                              derived("nonce", settings, attempt), clock.wall()));
  return person_of(settings, endpoints, claims, text_of(tokens, "access_token"));
}

}  // namespace mainstay::oidc
