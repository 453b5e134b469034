#include "actors/adapters/http/login.hpp"

#include "actors/adapters/http/signature.hpp"
#include "actors/adapters/http/templates.hpp"
#include "runtime/base/base64.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/net/tls/jws.hpp"

namespace mainstay::adapters {

namespace {

using json::Value;

constexpr std::uint64_t assertion_seconds = 300;

// Form-encodes an object, so that {"a": "b c"} becomes a=b%20c.
std::string form_of(const Value& body) {
  std::string form;
  for (const auto& [name, value] : body.members())
    form +=
        (form.empty() ? "" : "&") + http::percent_encode(name) + "=" +
        http::percent_encode(value.is(json::Type::string) ? value.text() : json::to_text(value));
  return form;
}

// Creates a signed JWT as specified in RFC 7523, section 3.
Result<std::string> signed_assertion(const HttpAssertion& assertion, WallTime now) {
  Value header =
      Value::object({{"alg", Value::string(assertion.algorithm)}, {"typ", Value::string("JWT")}});
  if (!assertion.key_id.empty()) header.set("kid", Value::string(assertion.key_id));
  if (!assertion.certificate_file.empty()) {
    TRY_ASSIGN(const tls::Thumbprints prints, tls::thumbprints_of(assertion.certificate_file));
    header.set("x5t", Value::string(base64_url(prints.sha1)));
    header.set("x5t#S256", Value::string(base64_url(prints.sha256)));
  }
  const std::uint64_t seconds = sys::millis_of(now) / 1'000;
  Value claims = assertion.claims;
  claims.set("jti", Value::string(random_id()));
  claims.set("iat", Value::number(seconds));
  claims.set("nbf", Value::number(seconds));
  claims.set("exp", Value::number(seconds + assertion_seconds));
  const std::string text =
      base64_url(json::to_text(header)) + "." + base64_url(json::to_text(claims));
  TRY_ASSIGN(const std::string signature,
             tls::sign_jws(assertion.key_file, assertion.algorithm, text));
  return text + "." + base64_url(signature);
}

// Fills the placeholders {password}, {timestamp} and {signature} in the login's body, and adds the
// JWT if there is one. The signature is the HMAC of `signed_text` with the secret.
Result<Value> login_body(const HttpLogin& login, const std::string& secret, WallTime now) {
  std::string signature;
  const Substitutions fillings = [&](std::string_view name) -> Result<std::optional<Substitution>> {
    if (name == "password") return Substitution{secret};
    if (name == "timestamp") return Substitution{std::to_string(sys::millis_of(now)), true};
    if (name == "signature") return Substitution{signature};
    return std::nullopt;
  };
  TRY_ASSIGN(const std::string signed_text, fill_text(login.signed_text, fillings));
  if (!signed_text.empty()) signature = base64(tls::hmac_sha256(secret, signed_text));
  TRY_ASSIGN(Value body, fill_body(login.body, fillings));
  if (login.assertion) {
    TRY_ASSIGN(std::string assertion, signed_assertion(*login.assertion, now));
    body.set(login.assertion->parameter, Value::string(std::move(assertion)));
  }
  return body;
}

}  // namespace

Result<std::string> secret_of(const HttpLogin& login) {
  const std::string& file = login.assertion ? login.assertion->key_file : login.password_file;
  return file.empty() ? std::string{} : read_secret(file);
}

Result<http::Call> login_call(const HttpLogin& login, const std::string& secret, WallTime now) {
  TRY_ASSIGN(const Value body, login_body(login, secret, now));
  http::Call call{.target = login.path, .headers = login.headers};
  add_header(call, "Accept", "application/json");
  // RFC 6749, section 2.3.1, requires both parts to be form-encoded first.
  if (!login.basic_user.empty())
    add_header(call, "Authorization",
               "Basic " + base64(http::percent_encode(login.basic_user) + ":" +
                                 http::percent_encode(secret)));
  if (login.in_query) {
    call.target += (call.target.find('?') == std::string::npos ? "?" : "&") + form_of(body);
    return call;
  }
  call.method = http::Method::post;
  add_header(call, "Content-Type",
             login.is_form ? "application/x-www-form-urlencoded" : "application/json");
  call.body = Bytes{login.is_form ? form_of(body) : json::to_text(body)};
  return call;
}

}  // namespace mainstay::adapters
