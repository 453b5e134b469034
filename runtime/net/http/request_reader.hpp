// Parses HTTP/1.1 requests (RFC 9112) with Boost.Beast, and enforces size limits. It does no I/O.
// This header is internal to runtime/net/http, but the fuzzers use it too.
#pragma once

#include <optional>
#include <string>

#include <boost/asio/buffer.hpp>
#include <boost/beast/http/basic_parser.hpp>

#include "runtime/base/result.hpp"
#include "runtime/net/http/message.hpp"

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

// Reads one request. Beast's parser passes each part of it to an override, which stores it directly
// in the Request.
class RequestReader final : private boost::beast::http::basic_parser<true> {
 public:
  explicit RequestReader(const RequestLimits& limits);

  // Parses more input, and returns how many of the bytes were consumed. It consumes nothing once
  // is_done() is true or bad() is set.
  std::size_t put(boost::asio::const_buffer bytes);
  const std::optional<BadRequest>& bad() const { return bad_; }
  bool is_done() const { return !bad_ && basic_parser::is_done(); }
  using basic_parser::is_header_done;
  bool expects_continue() const { return traits_.expects_continue; }
  // The next two functions require is_header_done().
  const Request& head() const { return request_; }
  std::optional<std::uint64_t> body_bytes() const;  // Returns nullopt for a chunked body.

  // Moves the request out of the reader. Call it only once.
  // REQUIRES: is_done().
  std::pair<Request, RequestTraits> take();

 private:
  using Code = boost::system::error_code;
  using Text = boost::beast::string_view;

  void on_request_impl(boost::beast::http::verb verb, Text method, Text target, int version,
                       Code& code) override;
  void on_field_impl(boost::beast::http::field field, Text name, Text value, Code& code) override;
  void on_body_init_impl(const boost::optional<std::uint64_t>& bytes, Code& code) override;
  std::size_t on_body_impl(Text piece, Code& code) override;
  std::size_t on_chunk_body_impl(std::uint64_t remaining, Text piece, Code& code) override;
  void on_response_impl(int, Text, int, Code&) override {}
  void on_header_impl(Code&) override {}
  void on_chunk_header_impl(std::uint64_t, Text, Code&) override {}
  void on_finish_impl(Code&) override {}

  // Sets `bad_` from an error of the parser.
  void reject_for_parser_error(Code error);
  void take_header();
  // Returns an error if the Host or Transfer-Encoding header is not acceptable.
  std::optional<BadRequest> wrong_header() const;

  const RequestLimits limits_;
  bool has_header_ = false;
  // Built from the header alone. Trailer fields after a chunked body are not treated as header
  // fields (RFC 9110, section 6.5.1).
  Request request_;
  std::string body_;
  RequestTraits traits_;
  std::optional<BadRequest> bad_;
};

}  // namespace mainstay::http
