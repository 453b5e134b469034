// Parses the tables [settings.login] and [settings.oauth] of the `http` adapter, and its header
// tables. login.hpp declares these functions. Both tables produce an HttpLogin, which describes the
// request that obtains a token or session cookies.
//
// The getters of Settings take a name and a default, and never fail. Settings::wrong() records an
// error for the caller. take_file() reads a file path, relative to `directory`.
#include <algorithm>

#include "actors/adapters/http/login.hpp"
#include "runtime/base/ascii.hpp"

namespace mainstay::adapters {

namespace {

using json::Value;

// Reads the URL in the setting `name`, and splits it into `login.server` and `login.path`. A
// `login.path` that is already set is appended to the URL's path. Otherwise, a trailing slash in
// the URL is kept, although parse_url() drops it.
void take_login_url(Settings& settings, std::string_view name, HttpLogin& login) {
  const std::string text = settings.required_text(name);
  auto url = parse_url(text);
  if (!url) return settings.wrong(name, url.error().message);
  const std::string below = login.path;
  login.path = url->path + (below.empty() && text.ends_with('/') ? "/" : below);
  url->path.clear();
  login.server = *std::move(url);
}

Value take_table(Settings& settings, std::string_view name) {
  const Value* table = settings.value(name);
  if (table != nullptr && table->is(json::Type::object)) return *table;
  if (table != nullptr) settings.wrong(name, "expected a table");
  return Value::object();
}

// Reads the settings for the signed JWT with which the OAuth client `client` proves its identity.
HttpAssertion take_assertion(Settings& settings, const std::string& directory,
                             const std::string& client) {
  HttpAssertion assertion;
  assertion.key_file = take_file(settings, directory, "private_key_file");
  if (assertion.key_file.empty())
    settings.wrong("private_key_file", "is required to sign the JWT assertion");
  assertion.algorithm = settings.choice(
      "algorithm", "RS256",
      {"RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"});
  assertion.key_id = settings.text("key_id", "");
  assertion.certificate_file = take_file(settings, directory, "certificate_file");
  assertion.claims = Value::object({{"iss", Value::string(client)},
                                    {"sub", Value::string(client)},
                                    {"aud", Value::string(settings.text("token_url", ""))}});
  json::merge(assertion.claims, take_table(settings, "claims"));
  return assertion;
}

}  // namespace

HttpHeaders take_headers(Settings& settings, std::string_view name) {
  HttpHeaders headers = take_texts(settings, name);
  for (const auto& [field, value] : headers) {
    const bool is_name = !field.empty() && std::all_of(field.begin(), field.end(), [](char c) {
      return is_alphanumeric(c) || c == '-' || c == '_' || c == '.';
    });
    if (!is_name) settings.wrong(name, "'" + field + "' is not a valid header name");
    if (value.find_first_of("\r\n") != std::string::npos)
      settings.wrong(name, "the value of " + field + " must not contain a line break");
    if (lower(field) == "content-length" || lower(field) == "transfer-encoding")
      settings.wrong(name, "the adapter sets " + field + " itself. Remove this header");
  }
  return headers;
}

HttpLogin take_login(Settings& settings, const std::string& directory) {
  HttpLogin login;
  login.path = settings.has("url") ? settings.text("path", "") : settings.required_text("path");
  if (!login.path.empty() && !login.path.starts_with('/'))
    settings.wrong("path",
                   "expected a path that starts with '/'. To log in at another server, set 'url'");
  if (settings.has("url")) take_login_url(settings, "url", login);
  if (!settings.has("body")) settings.wrong("body", "is required and must be a table");
  login.body = take_table(settings, "body");
  const std::string form = settings.choice("form", "json", {"json", "form", "query"});
  login.is_form = form == "form";
  login.in_query = form == "query";
  login.headers = take_headers(settings);
  login.password_file = take_file(settings, directory, "password_file");
  login.signed_text = settings.text("signed_text", "");
  login.token = settings.text("token", "");
  login.expires = settings.text("expires", login.expires);
  for (const auto& [name, pointer] : {std::pair{"token", login.token}, {"expires", login.expires}})
    if (!json::check_pointer(pointer)) settings.wrong(name, "expected a JSON pointer, such as /id");
  login.header = settings.text("header", "Authorization");
  login.prefix = settings.text("prefix", settings.has("header") ? "" : "Bearer ");
  return login;
}

// Builds the token request of OAuth 2's client credentials grant. The client authenticates with a
// secret in the body ("post"), a secret in a Basic header ("basic"), a signed JWT ("jwt") or its
// TLS certificate ("certificate").
HttpLogin take_oauth(Settings& settings, const std::string& directory) {
  HttpLogin login;
  take_login_url(settings, "token_url", login);
  login.is_form = true;
  login.token = "/access_token";
  login.header = "Authorization";
  login.prefix = "Bearer ";
  login.answers.message = {"/error_description", "/error"};
  login.headers = take_headers(settings);
  const std::string client = settings.required_text("client_id");
  const std::string method =
      settings.choice("authentication", settings.has("private_key_file") ? "jwt" : "post",
                      {"post", "basic", "jwt", "certificate"});
  Value& body = login.body = Value::object({{"grant_type", Value::string("client_credentials")}});
  if (method == "basic")
    login.basic_user = client;
  else
    body.set("client_id", Value::string(client));
  if (method == "post") body.set("client_secret", Value::string("{password}"));
  if (method == "post" || method == "basic") {
    login.password_file = take_file(settings, directory, "client_secret_file");
    if (login.password_file.empty())
      settings.wrong("client_secret_file",
                     "is required, unless you set 'private_key_file' for a JWT assertion");
  }
  if (method == "jwt") {
    login.assertion = take_assertion(settings, directory, client);
    body.set("client_assertion_type",
             Value::string("urn:ietf:params:oauth:client-assertion-type:jwt-bearer"));
  }
  if (std::string scope = settings.text("scope", ""); !scope.empty())
    body.set("scope", Value::string(std::move(scope)));
  json::merge(body, take_table(settings, "parameters"));
  // With the grant type "jwt-bearer", the JWT is the authorization grant instead of the client's
  // credential. It then goes into the parameter "assertion" (RFC 7523, section 2.1).
  if (login.assertion && text_of(body, "grant_type").ends_with(":jwt-bearer")) {
    login.assertion->parameter = "assertion";
    body.erase("client_assertion_type");
  }
  return login;
}

}  // namespace mainstay::adapters
