// Token creation, which the token routes and single sign-on both use. Internal to runtime/api.
#pragma once

#include <string>
#include <string_view>

#include "runtime/api/writing.hpp"

namespace mainstay::api {

// A token that was generated but is not stored yet. `text` is the complete token with its secret,
// "mst_ID_SECRET". `record` holds only the hash of `text`.
struct NewToken {
  std::string id, text;
  TokenRecord record;
  // The write that stores the token. The caller must add the idempotency key and the request hash.
  Write write;
};
// Generates a random ID and secret for the token, and builds the write that stores it.
NewToken draw_token(TokenRecord token);

// Returns 43 random characters of the URL-safe Base64 alphabet, which amount to 258 bits.
std::string make_secret();

// Returns true if the audit log uses this name for callers that have no stored token.
bool is_reserved_name(std::string_view name);

}  // namespace mainstay::api
