#include "runtime/net/http/request_reader.hpp"

#include <algorithm>
#include <string_view>

#include <boost/beast/core/string.hpp>
#include <boost/beast/http/rfc7230.hpp>

#include "runtime/net/http/chunk_guard.hpp"

namespace mainstay::http {

namespace beast_http = boost::beast::http;
using boost::system::error_code;

namespace {

// The header of a usual request fits into this much memory, which is reserved at once.
constexpr std::size_t usual_fields = 8, usual_field_bytes = 384;

Method method_of(beast_http::verb verb) {
  switch (verb) {
    case beast_http::verb::get:
      return Method::get;
    case beast_http::verb::head:
      return Method::head;
    case beast_http::verb::put:
      return Method::put;
    case beast_http::verb::post:
      return Method::post;
    case beast_http::verb::delete_:
      return Method::remove;
    case beast_http::verb::options:
      return Method::options;
    case beast_http::verb::patch:
      return Method::patch;
    default:
      return Method::other;
  }
}

// Returns the path and query of a request target. Proxies send the target with a scheme and a host
// in front (RFC 9112, section 3.2.2).
std::string path_of(std::string_view target) {
  for (const std::string_view scheme : {"http://", "https://"}) {
    if (!boost::beast::iequals(target.substr(0, scheme.size()), scheme)) continue;
    target.remove_prefix(scheme.size());
    target.remove_prefix(std::min(target.find_first_of("/?"), target.size()));
    return (target.starts_with('/') ? "" : "/") + std::string{target};
  }
  return std::string{target};
}

// Returns true if the first field of this name lists `token`.
bool lists_token(const Headers& headers, std::string_view name, std::string_view token) {
  const auto value = headers.find(name);
  return value && beast_http::token_list{*value}.exists(token);
}

}  // namespace

RequestReader::RequestReader(const RequestLimits& limits) : limits_{limits} {
  header_limit(static_cast<std::uint32_t>(limits.header_bytes_max));
  body_limit(limits.body_bytes_max);
  eager(false);  // Stop after the header, so that it is checked before the body is parsed.
}

std::size_t RequestReader::put(boost::asio::const_buffer bytes) {
  std::size_t taken = 0;
  while (bytes.size() > 0 && !basic_parser::is_done() && !bad_ &&
         !must_wait_for_more<basic_parser>(*this, bytes.size())) {
    error_code error;
    const std::size_t used = basic_parser::put(bytes, error);
    bytes += used;
    taken += used;
    if (error && error != beast_http::error::need_more)
      reject_for_parser_error(error);
    else if (error || used == 0)
      break;
    if (!bad_ && !has_header_ && is_header_done()) take_header();
  }
  return taken;
}

void RequestReader::reject_for_parser_error(error_code error) {
  if (error == beast_http::error::header_limit)
    bad_ =
        BadRequest{Error{Errc::too_large, "the request's header is larger than " +
                                              std::to_string(limits_.header_bytes_max) + " bytes"},
                   431};
  else if (error == beast_http::error::body_limit)
    bad_ =
        BadRequest{Error{Errc::too_large, "the request's body is larger than " +
                                              std::to_string(limits_.body_bytes_max) + " bytes"}};
  else
    bad_ = BadRequest{
        Error{Errc::invalid_argument, "the request is not valid HTTP/1.1: " + error.message()}};
}

void RequestReader::on_request_impl(beast_http::verb verb, Text, Text target, int version, Code&) {
  request_.method = method_of(verb);
  request_.target = path_of(target);
  request_.headers.reserve(usual_fields, usual_field_bytes);
  traits_.http_1_0 = version < 11;
  traits_.head = verb == beast_http::verb::head;
}

void RequestReader::on_field_impl(beast_http::field, Text name, Text value, Code&) {
  if (!has_header_) request_.headers.add(name, value);
}

// The parser has already checked the announced size against the limit.
void RequestReader::on_body_init_impl(const boost::optional<std::uint64_t>& bytes, Code&) {
  body_.reserve(bytes.value_or(0));
}

std::size_t RequestReader::on_body_impl(Text piece, Code&) {
  body_.append(piece.data(), piece.size());
  return piece.size();
}

std::size_t RequestReader::on_chunk_body_impl(std::uint64_t, Text piece, Code& code) {
  return on_body_impl(piece, code);
}

void RequestReader::take_header() {
  const Headers& headers = request_.headers;
  has_header_ = true;
  bad_ = wrong_header();
  traits_.keep_alive = traits_.http_1_0 ? lists_token(headers, "Connection", "keep-alive")
                                        : !lists_token(headers, "Connection", "close");
  traits_.expects_continue = !traits_.http_1_0 && lists_token(headers, "Expect", "100-continue");
}

std::optional<BadRequest> RequestReader::wrong_header() const {
  const Headers& headers = request_.headers;
  const auto wrong = [](std::string why) {
    return BadRequest{Error{Errc::invalid_argument, std::move(why)}};
  };
  // Several Host headers would be ambiguous (RFC 9112, section 3.2).
  if (!traits_.http_1_0 && headers.count("Host") != 1)
    return wrong("the request must have exactly one Host header");
  const std::size_t codings = headers.count("Transfer-Encoding");
  if (codings == 0) return std::nullopt;
  // The end of the body must be unambiguous, or its remainder would be read as the next request
  // (RFC 9112, sections 6.1 and 6.3).
  if (traits_.http_1_0)
    return wrong("an HTTP/1.0 request must not have a Transfer-Encoding header");
  if (codings != 1 || !boost::beast::iequals(*headers.find("Transfer-Encoding"), "chunked"))
    return wrong("Transfer-Encoding: only 'chunked' is supported");
  return std::nullopt;
}

std::optional<std::uint64_t> RequestReader::body_bytes() const {
  if (chunked()) return std::nullopt;
  return content_length().value_or(0);
}

std::pair<Request, RequestTraits> RequestReader::take() {
  if (!body_.empty()) request_.body = Bytes{std::move(body_)};
  return {std::move(request_), traits_};
}

}  // namespace mainstay::http
