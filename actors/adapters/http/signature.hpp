// Verifies the HMAC-SHA256 signatures of webhook requests, in the formats that common senders use.
// It also has the helpers that signing a login shares with that.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/time.hpp"
#include "runtime/net/http/message.hpp"

namespace mainstay::adapters {

struct SignatureRules {
  // A signature by any of these keys is valid. If there are none, requests are not signed.
  std::vector<std::string> keys;
  std::string header = "X-Signature";
  std::string prefix = "sha256=";
  // The header with the signed timestamp, or "" if no timestamp is signed.
  std::string timestamp_header;
  // The template of the signed text, with {body}, {timestamp} and {Name-Of-A-Header}. If it is "",
  // the text is the body, prefixed with "{timestamp}." if there is a timestamp.
  std::string text;
  Millis window{300'000};  // The most that the timestamp may differ from the current time.
};

// Returns the value of a request's header, or "" if the header is missing or `name` is empty.
std::string header_of(const http::Request& request, std::string_view name);
// Returns 32 random hexadecimal digits.
std::string random_id();

// Returns the possible keys in the content of a secret file. A secret that starts with "whsec_" is
// used literally by Stripe and base64-decoded by Standard Webhooks, so both forms are returned.
std::vector<std::string> keys_in(std::string text);

// Returns nullopt if one of the request's signatures is valid and its timestamp is within the
// window. Otherwise, it returns the error text for the sender. Signatures are compared in constant
// time.
std::optional<std::string> wrong_signature(const http::Request& request,
                                           const SignatureRules& rules, WallTime now);

}  // namespace mainstay::adapters
