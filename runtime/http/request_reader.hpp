// Parses HTTP/1.1 requests (RFC 9112) with Boost.Beast, and enforces size limits. It does no I/O.
// This header is internal to runtime/http, but the fuzzers use it too.
#pragma once

#include <optional>

#include <boost/asio/buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "runtime/base/result.hpp"
#include "runtime/http/message.hpp"

namespace mainstay::http {

struct RequestLimits {
  std::size_t header_bytes_max;
  std::size_t body_bytes_max;
};

// The properties of a request that affect how its connection is handled.
struct RequestTraits {
  bool http_1_0 = false;
  bool keep_alive = false;
  bool head = false;              // A HEAD request, whose response has no body.
  bool expects_continue = false;  // The client sends its body only after "100 Continue".
};

struct BadRequest {
  Error error;
  int status = 0;  // 0 selects the usual status for the error code.
};

// Reads one request.
class RequestReader {
 public:
  explicit RequestReader(const RequestLimits& limits);

  // Parses more input, and returns how many of the bytes were consumed. It consumes nothing once
  // is_done() is true or bad() is set.
  std::size_t put(boost::asio::const_buffer bytes);
  const std::optional<BadRequest>& bad() const { return bad_; }
  bool is_done() const { return !bad_ && parser_.is_done(); }
  bool is_header_done() const { return parser_.is_header_done(); }
  bool expects_continue() const { return traits_.expects_continue; }
  // The next two functions require is_header_done().
  const Request& head() const { return request_; }
  std::optional<std::uint64_t> body_bytes() const;  // Returns nullopt for a chunked body.

  // Moves the request out of the reader. Call it only once.
  // REQUIRES: is_done().
  std::pair<Request, RequestTraits> take();

 private:
  // Sets `bad_` from an error of the parser.
  void reject_for_parser_error(boost::system::error_code error);
  void take_header();
  // Returns an error if the Host or Transfer-Encoding header is not acceptable.
  std::optional<BadRequest> wrong_header() const;

  const RequestLimits limits_;
  boost::beast::http::request_parser<boost::beast::http::string_body> parser_;
  bool has_header_ = false;
  // Built from the header alone. Trailer fields after a chunked body are not treated as header
  // fields (RFC 9110, section 6.5.1).
  Request request_;
  RequestTraits traits_;
  std::optional<BadRequest> bad_;
};

}  // namespace mainstay::http
