#include "runtime/http/request_reader.hpp"

#include <algorithm>
#include <string_view>

#include <boost/beast/core/string.hpp>
#include <boost/beast/http/rfc7230.hpp>

#include "runtime/http/chunk_guard.hpp"

namespace mainstay::http {

namespace beast_http = boost::beast::http;
using boost::system::error_code;

namespace {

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

using Message = beast_http::request<beast_http::string_body>;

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

Headers headers_of(const Message& message) {
  std::size_t fields = 0, bytes = 0;
  for (const auto& field : message) {
    ++fields;
    bytes += field.name_string().size() + field.value().size();
  }
  Headers headers;
  headers.reserve(fields, bytes);
  for (const auto& field : message) {
    const auto name = field.name_string();
    const auto value = field.value();
    headers.add({name.data(), name.size()}, {value.data(), value.size()});
  }
  return headers;
}

}  // namespace

RequestReader::RequestReader(const RequestLimits& limits) : limits_{limits} {
  parser_.header_limit(static_cast<std::uint32_t>(limits.header_bytes_max));
  parser_.body_limit(limits.body_bytes_max);
  parser_.eager(false);  // Stop after the header, so that it is checked before the body is parsed.
}

std::size_t RequestReader::put(boost::asio::const_buffer bytes) {
  std::size_t taken = 0;
  while (bytes.size() > 0 && !parser_.is_done() && !bad_ &&
         !must_wait_for_more(parser_, bytes.size())) {
    error_code error;
    const std::size_t used = parser_.put(bytes, error);
    bytes += used;
    taken += used;
    if (error && error != beast_http::error::need_more)
      reject_for_parser_error(error);
    else if (error || used == 0)
      break;
    if (!bad_ && !has_header_ && parser_.is_header_done()) take_header();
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

void RequestReader::take_header() {
  const Message& message = parser_.get();
  has_header_ = true;
  bad_ = wrong_header();
  request_.method = method_of(message.method());
  request_.target = path_of({message.target().data(), message.target().size()});
  request_.headers = headers_of(message);
  traits_.http_1_0 = message.version() < 11;
  traits_.keep_alive = message.keep_alive();
  traits_.head = message.method() == beast_http::verb::head;
  beast_http::token_list expected{message[beast_http::field::expect]};
  traits_.expects_continue = !traits_.http_1_0 && expected.exists("100-continue");
}

std::optional<BadRequest> RequestReader::wrong_header() const {
  const Message& message = parser_.get();
  const auto wrong = [](std::string why) {
    return BadRequest{Error{Errc::invalid_argument, std::move(why)}};
  };
  // Several Host headers would be ambiguous (RFC 9112, section 3.2).
  if (message.version() >= 11 && message.count(beast_http::field::host) != 1)
    return wrong("the request must have exactly one Host header");
  const std::size_t codings = message.count(beast_http::field::transfer_encoding);
  if (codings == 0) return std::nullopt;
  // The end of the body must be unambiguous, or its remainder would be read as the next request
  // (RFC 9112, sections 6.1 and 6.3).
  if (message.version() < 11)
    return wrong("an HTTP/1.0 request must not have a Transfer-Encoding header");
  const auto coding = message[beast_http::field::transfer_encoding];
  if (codings != 1 || !boost::beast::iequals(coding, "chunked"))
    return wrong("Transfer-Encoding: only 'chunked' is supported");
  return std::nullopt;
}

std::optional<std::uint64_t> RequestReader::body_bytes() const {
  if (parser_.chunked()) return std::nullopt;
  return parser_.content_length().value_or(0);
}

std::pair<Request, RequestTraits> RequestReader::take() {
  Message message = parser_.release();
  if (!message.body().empty()) request_.body = Bytes{std::move(message.body())};
  return {std::move(request_), traits_};
}

}  // namespace mainstay::http
