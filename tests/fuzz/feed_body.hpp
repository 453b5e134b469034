// Feeds fuzzed request bodies and request heads to the API's handlers, which run on the real state
// machine. If one of the invariants below is violated, the process aborts.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace mainstay::fuzz {

// Sends one request and returns the response's status. The first byte of `text` selects the
// endpoint (transaction, batch, ledger entries, declaration, patch, token or cluster member). The
// rest is the body. The function checks these invariants:
//
// - There is exactly one response. It is JSON, and never an internal error.
// - A rejected transaction or ledger posting changes nothing.
// - An accepted declaration or ledger entry is unchanged after it is written and read again.
int feed_body(std::string_view text);

// Sends a request without a body, and returns the response's status. `text` has a line such as "GET
// /v1/…?…", followed by one header field per line. Authentication is enabled if a field contains a
// token. There must be exactly one response by the deadline, and it must not be an internal error.
int feed_head(std::string_view text);

// Valid requests that serve as seeds for mutation.
std::vector<std::string> body_samples();
std::vector<std::string> head_samples();

}  // namespace mainstay::fuzz
