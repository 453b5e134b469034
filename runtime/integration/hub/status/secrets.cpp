// Secrets are replaced with "***". Each shown_…() function returns its input with the secrets
// replaced. hide_values() hides everything in a value, hide_recognized() hides only text that looks
// like a secret, and hide_in_setting() chooses between them by the setting's name.
#include "runtime/integration/hub/status/secrets.hpp"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>

#include "runtime/base/ascii.hpp"

namespace mainstay::integration {

namespace {

using json::Type;
using json::Value;
using Words = std::initializer_list<std::string_view>;

constexpr std::string_view hidden = "***";
constexpr std::size_t nowhere = std::string_view::npos;
constexpr std::size_t random_key_bytes_min = 16;

// Returns the text in lower case, without separators and quotes, so that "API-Key", "api_key" and
// "apiKey" are equal.
std::string folded(std::string_view text) {
  std::string result = lower(text);
  std::erase_if(result, [](char c) { return std::string_view{"-_ \t\r\n\"'"}.find(c) != nowhere; });
  return result;
}

bool is_among(std::string_view word, Words words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

bool has_any(std::string_view text, Words words, std::string_view followed_by = "") {
  return std::any_of(words.begin(), words.end(), [&](std::string_view word) {
    return text.find(std::string{word}.append(followed_by)) != nowhere;
  });
}

bool has_secret_word(std::string_view text, std::string_view followed_by = "") {
  // The Chinese words mean password, secret key, passcode and token.
  return has_any(text,
                 {"password", "passwd", "passphrase", "pwd", "secret", "token", "credential",
                  "apikey", "appkey", "accesskey", "authkey", "signkey", "aeskey", "privatekey",
                  "密码", "密钥", "口令", "令牌"},
                 followed_by);
}

bool is_secret_name(std::string_view name) {
  const std::string plain = folded(name);
  return has_secret_word(plain) ||
         is_among(plain, {"auth", "authorization", "cookie", "signature"});
}

// Returns whether the word looks like a generated key. It must have no space or placeholder, and
// must contain a digit or be more than a quarter each of upper-case and lower-case letters.
bool looks_random(std::string_view word) {
  const auto has_many = [word](char first, char last) {
    return 4 * std::ranges::count_if(word, [&](char c) { return c >= first && c <= last; }) >
           std::ssize(word);
  };
  return word.find_first_of("{ ") == nowhere &&
         (std::ranges::any_of(word, is_digit) || (has_many('A', 'Z') && has_many('a', 'z')));
}

// Finds a secret inside a longer text, such as SQL or XML.
bool mentions_secret(std::string_view text) {
  const std::string plain = folded(text);
  for (const char* sign : {"=", ":", "：", ">"})
    if (has_secret_word(plain, sign)) return true;
  const bool is_basic = text.starts_with("Basic ") && looks_random(text.substr(text.find(' ') + 1));
  return is_basic || has_any(text, {"Bearer ", "PRIVATE KEY"}) ||
         has_any(lower(text), {"identified by ", "password '"});
}

bool is_key_character(char c) {
  return is_alphanumeric(c) || c == '-' || c == '_';
}

// Returns whether the whole text is a template placeholder, such as {/order} or {key}.
bool is_placeholder(std::string_view text) {
  return text.size() > 2 && text.front() == '{' && text.back() == '}' &&
         (text[1] == '/' ? text.find('}') == text.size() - 1
                         : std::all_of(text.begin() + 1, text.end() - 1,
                                       [](char c) { return is_key_character(c) && !is_digit(c); }));
}

// Removes the prefix before the first character in `ends` from `text`, and returns that prefix.
std::string_view take_until(std::string_view& text, std::string_view ends) {
  const std::string_view part = text.substr(0, text.find_first_of(ends));
  text.remove_prefix(part.size());
  return part;
}

// Hides path segments that look like keys. The URL of a webhook often has a random key in its path.
std::string shown_path(std::string_view path) {
  std::string shown;
  while (!path.empty()) {
    const std::string_view part = take_until(path, "/;(");
    const bool is_key = part.size() >= random_key_bytes_min && looks_random(part);
    shown.append(is_key || mentions_secret(part) ? hidden : part).append(path.substr(0, 1));
    path.remove_prefix(path.empty() ? 0 : 1);
  }
  return shown;
}

// Hides the credentials, the key-like path segments and the query values of a URL. For example,
// "https://u:p@host/a?k=v" becomes "https://***@host/a?k=***".
std::string shown_url(std::string_view url) {
  std::string shown;
  if (!url.starts_with('/')) {
    if (const std::size_t scheme = url.find("://"); scheme != nowhere)
      shown = url.substr(0, scheme + 3);
    url.remove_prefix(shown.size());
    if (const std::size_t at = url.rfind('@'); at != nowhere) {
      // A '?' precedes the '@'. Either the password contains the '?' or the query contains the '@',
      // so the whole rest of the URL is hidden.
      if (url.find('?') < at) return shown.append(hidden);
      shown += hidden;
      url.remove_prefix(at);
    }
    shown += take_until(url, "/?#;");
  }
  shown += shown_path(take_until(url, "?#"));
  while (!url.empty()) {
    shown += url.front();
    url.remove_prefix(1);
    const std::string_view parameter = take_until(url, "&#");
    // The offset at which the value starts. It is 0, so everything is hidden, if the parameter has
    // no '=' (npos + 1 wraps to 0) or ends in one, as Base64 does. OData options such as $filter
    // stay visible.
    const std::size_t value = parameter.ends_with('=') ? 0 : parameter.find('=') + 1;
    const bool is_odata = parameter.starts_with('$') && !mentions_secret(parameter);
    shown += parameter.substr(0, value);
    shown += is_odata || is_placeholder(parameter.substr(value)) ? parameter.substr(value) : hidden;
  }
  return shown;
}

// Hides a connection string from the first parameter that may be secret. Drivers quote
// differently, so the end of that parameter cannot be found reliably.
std::string shown_connection(std::string_view text, bool has_semicolons) {
  if (text.starts_with("postgres://") || text.starts_with("postgresql://")) return shown_url(text);
  std::string shown;
  while (!text.empty()) {
    const std::string_view parameter = take_until(text, has_semicolons ? ";" : " \t\r\n");
    const bool is_harmless =
        is_among(folded(parameter.substr(0, parameter.find('='))),
                 {"", "dsn", "driver", "server", "host", "hostaddr", "port", "database", "dbname",
                  "uid", "user", "sslmode", "charset", "service", "passfile"});
    // Oracle also accepts user/password@database instead of a name.
    const bool has_login = has_semicolons && parameter.find_first_of("/@") != nowhere &&
                           !folded(parameter).starts_with("driver");
    if (!is_harmless || has_login || mentions_secret(parameter)) return shown.append(hidden);
    shown.append(parameter).append(text.substr(0, 1));
    text.remove_prefix(text.empty() ? 0 : 1);
  }
  return shown;
}

void hide_values(Value& value) {
  if (value.is(Type::object))
    for (auto& [name, member] : value.members()) hide_values(member);
  if (value.is(Type::array))
    for (Value& item : value.items()) hide_values(item);
  if (value.is(Type::number) || (value.is(Type::string) && !is_placeholder(value.text())))
    value = Value::string(std::string{hidden});
}

std::string with_shown_urls(std::string_view text) {
  std::string shown;
  while (!text.empty()) {
    const std::string_view word = take_until(text, " \t\r\n\"<>");
    shown.append(word.find("://") == nowhere ? std::string{word} : shown_url(word))
        .append(text.substr(0, 1));
    text.remove_prefix(text.empty() ? 0 : 1);
  }
  return shown;
}

bool is_secret_field(const Value& object, const std::string& name, const Value& field) {
  // Handles pairs such as {"name": "password", "value": "…"}.
  const Value* label = object.find("name");
  if (name == "value" && label != nullptr && has_secret_word(folded(json::to_text(*label))))
    return true;
  // The field names "pass" and "sign" are also used for ordinary data, such as an inspection
  // result. Such a field is hidden only if a mapping gives it a constant value.
  return is_secret_name(name) ||
         (is_among(folded(name), {"pass", "sign"}) && field.find("$const") != nullptr);
}

void hide_recognized(Value& value) {
  if (value.is(Type::object))
    for (auto& [name, member] : value.members())
      (is_secret_field(value, name, member) ? hide_values : hide_recognized)(member);
  if (value.is(Type::array))
    for (Value& item : value.items()) hide_recognized(item);
  if (value.is(Type::string))
    value = Value::string(mentions_secret(value.text()) ? std::string{hidden}
                                                        : with_shown_urls(value.text()));
}

void hide_in_setting(const std::map<std::string, Secrecy>& stated, const std::string& name,
                     Value& value) {
  const auto entry = stated.find(name);
  const auto is_stated = [&](Secrecy secrecy) {
    return entry != stated.end() && entry->second == secrecy;
  };
  if (is_stated(Secrecy::whole)) return hide_values(value);
  // A setting that names a file only says where a secret is.
  if (is_stated(Secrecy::none) || name.ends_with("_file") || name.ends_with("_files")) return;
  const bool is_url =
      is_stated(Secrecy::url) || is_among(name, {"url", "token_url", "proxy", "host"});
  const bool is_connection = is_stated(Secrecy::connection) || name == "connection";
  if (is_url && value.is(Type::string)) {
    value = Value::string(shown_url(value.text()));
  } else if (is_connection && value.is(Type::string)) {
    value = Value::string(shown_connection(value.text(), is_stated(Secrecy::connection)));
  } else if (is_secret_name(name)) {
    hide_values(value);
  } else if (value.is(Type::object)) {
    for (auto& [inner, member] : value.members())
      if (name != "headers")
        hide_in_setting(stated, inner, member);
      else if (!is_among(lower(inner), {"accept", "accept-language", "content-type", "prefer"}))
        hide_values(member);
  } else if (value.is(Type::array)) {
    for (Value& item : value.items()) hide_in_setting(stated, name, item);
  } else {
    hide_recognized(value);
  }
}

}  // namespace

Value definition_without_secrets(Value definition, const Capabilities& capabilities) {
  Value* settings = definition.find("settings");
  if (settings == nullptr) return definition;
  // Unless the kind has stated its secrets, any setting may be one.
  if (capabilities.secrets)
    hide_in_setting(*capabilities.secrets, "settings", *settings);
  else
    hide_values(*settings);
  return definition;
}

Value without_secrets(Value value) {
  hide_recognized(value);
  return value;
}

}  // namespace mainstay::integration
