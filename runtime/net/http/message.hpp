// HTTP requests and responses as plain values that do not depend on Boost.Beast. The server
// exchanges them with its handler.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/bytes.hpp"
#include "runtime/net/http/call.hpp"

namespace mainstay::http {

struct Request {
  Method method = Method::get;
  std::string target;  // The percent-encoded path and query, as sent.
  Headers headers;
  Bytes body;
  std::string from;  // The client's address, such as "10.0.0.7:51234", or "" if unknown.

  // The router sets the next two fields, percent-decoded. `captures` holds the path segments that
  // matched the pattern's {…} parts. `query` holds the names and values of the query parameters.
  std::vector<std::string> captures;
  std::vector<std::pair<std::string, std::string>> query;

  std::string_view path() const;  // Returns the target without its query.
  // Returns the first query parameter with this name, or null.
  const std::string* parameter(std::string_view name) const;
};

struct Response {
  int status = 200;
  std::string content_type = {};  // Empty if the body is empty.
  // Additional header fields. Control characters in values are replaced on output, so that no value
  // can inject a line break.
  std::vector<std::pair<std::string, std::string>> headers = {};
  Bytes body = {};
  bool close = false;  // Close the connection after this response.
  // Allows gzip compression if the client accepts it. Do not set it for a body that holds both
  // secrets and text that a third party controls, because the compressed length would leak the
  // secrets.
  bool compressible = false;
};

std::string_view reason_of(int status);  // For example "Not Found".

Response json_response(int status, std::string body);

}  // namespace mainstay::http
