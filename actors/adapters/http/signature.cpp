#include "actors/adapters/http/signature.hpp"

#include <algorithm>
#include <cstdlib>

#include "actors/adapters/http/since.hpp"
#include "actors/adapters/http/templates.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/base64.hpp"
#include "runtime/base/hex.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/random.hpp"

namespace mainstay::adapters {

namespace {

constexpr std::string_view separators = ",; ";  // These separate several values in one header.

// Returns all values with this prefix. For example, "t=1764320400,v1=5257…,v1=9f2a…" has two with
// "v1=", because a sender signs with both keys while it rotates them.
std::vector<std::string> signatures_in(std::string_view field, std::string_view prefix) {
  std::vector<std::string> found;
  for (std::size_t at = 0; at < field.size(); ++at) {
    const bool begins = at == 0 || separators.find(field[at - 1]) != std::string_view::npos;
    if (!begins || !field.substr(at).starts_with(prefix)) continue;
    at += prefix.size();
    const std::size_t end = std::min(field.find_first_of(separators, at), field.size());
    if (end > at) found.emplace_back(field.substr(at, end - at));
    at = end;
  }
  return found;
}

// Returns the header's "t=" or "ts=" value if it has one, and otherwise the entire header.
std::string timestamp_in(const std::string& field) {
  for (const std::string_view name : {"t=", "ts="})
    if (const auto parts = signatures_in(field, name); !parts.empty()) return parts[0];
  return field;
}

std::string signed_text(const http::Request& request, const SignatureRules& rules,
                        const std::string& timestamp) {
  const std::string_view body = request.body.view();
  if (rules.text.empty())
    return (rules.timestamp_header.empty() ? "" : timestamp + ".") + std::string{body};
  const auto filling = [&](std::string_view name) -> Result<std::optional<Substitution>> {
    if (name == "body") return Substitution{std::string{body}};
    return Substitution{name == "timestamp" ? timestamp : header_of(request, name)};
  };
  return fill_text(rules.text, filling).value();
}

bool is_signed(const std::vector<std::string>& signatures, const std::vector<std::string>& keys,
               std::string_view text) {
  bool good = false;
  for (const std::string& key : keys) {
    const std::string digest = tls::hmac_sha256(key, text);
    for (const std::string& signature : signatures) {
      const bool is_hex = tls::same_secret(lower(signature), hex(digest));
      const bool is_base64 = tls::same_secret(signature, base64(digest));
      good = good || is_hex || is_base64;
    }
  }
  return good;
}

}  // namespace

std::string header_of(const http::Request& request, std::string_view name) {
  return name.empty() ? "" : std::string{request.headers.find(name).value_or("")};
}

std::string random_id() {
  auto& random = sys::system_random();
  return hex_of({random.next(), random.next()});
}

std::vector<std::string> keys_in(std::string text) {
  constexpr std::string_view standard = "whsec_";
  constexpr std::size_t bytes_min = 16;  // A shorter decoded key would be too easy to guess.
  const auto line = [](const std::string& all) {
    return all.substr(0, all.find_last_not_of("\r\n") + 1);
  };
  std::vector<std::string> keys;
  // A binary key may happen to start with a UTF-16 byte-order mark, so the unconverted bytes are a
  // possible key too.
  if (has_utf16_mark(text)) keys.push_back(line(text));
  text = line(editor_text(std::move(text)));
  if (text.empty()) return {};
  std::string decoded = text.starts_with(standard)
                            ? bytes_of_base64(std::string_view{text}.substr(standard.size()))
                            : "";
  keys.push_back(std::move(text));
  if (decoded.size() >= bytes_min) keys.push_back(std::move(decoded));
  return keys;
}

std::optional<std::string> wrong_signature(const http::Request& request,
                                           const SignatureRules& rules, WallTime now) {
  const std::string timestamp = timestamp_in(header_of(request, rules.timestamp_header));
  const auto signatures = signatures_in(header_of(request, rules.header), rules.prefix);
  if (!is_signed(signatures, rules.keys, signed_text(request, rules, timestamp)))
    return rules.header + " does not contain a valid signature for this request";
  if (rules.timestamp_header.empty()) return std::nullopt;
  const auto time = millis_since_1970(timestamp);
  if (!time ||
      std::abs(static_cast<std::int64_t>(sys::millis_of(now)) - *time) > rules.window.count())
    return rules.timestamp_header +
           " is outside the allowed time window (the setting 'window'). The sender's clock may be "
           "wrong, or the request "
           "may be a replay";
  return std::nullopt;
}

}  // namespace mainstay::adapters
