// Builds problem documents (RFC 9457), the format of every error response. `type` is the stable
// relative reference "/errors/<name of the Errc>", for which every node serves a page. The names
// never change their meaning (docs/errors.md).
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/net/http/message.hpp"

namespace mainstay::http {

struct ProblemDetails {
  std::string instance = {};   // The path of the request.
  std::string operation = {};  // The request's idempotency key, if it has one.
  std::string pointer = {};    // A JSON pointer to the rejected part of the body.
  // Additional fields in order, each as a name and a value in JSON text.
  std::vector<std::pair<std::string, std::string>> members = {};
  int status = 0;  // 0 selects the usual status for the error code.
  // The value of the Retry-After header. -1 selects one second if retry_soon() is true for the
  // error code, and otherwise omits the header.
  int retry_after_seconds = -1;
};

// Returns an application/problem+json response with the fields type, title, status and detail, and
// those in `details`. It has a Retry-After header if a retry may help.
Response problem(const Error& error, const ProblemDetails& details = {});

// Returns true for the codes that mean "try again soon": busy, not_ready, not_leader and
// unavailable.
bool retry_soon(Errc code);

std::string problem_type(Errc code);  // For example "/errors/not_found".

}  // namespace mainstay::http
