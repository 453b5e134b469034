// Parses one HTTP response. The parser keeps only the status and the body of a server error (5xx),
// because the load generator shares the CPU with the server that it measures.
#pragma once

#include <cstdint>
#include <string>

#include <boost/beast/http/basic_parser.hpp>

namespace mainstay::bench {

class AnswerParser final : public boost::beast::http::basic_parser<false> {
 public:
  AnswerParser() {
    eager(true);
    body_limit(std::uint64_t{16} << 20);
  }

  unsigned status() const { return status_; }
  bool is_busy() const { return problem_.find("/errors/busy") != std::string::npos; }

 private:
  using Text = boost::beast::string_view;
  using Error = boost::system::error_code;

  void on_response_impl(int status, Text, int, Error&) override {
    status_ = static_cast<unsigned>(status);
  }
  void on_request_impl(boost::beast::http::verb, Text, Text, int, Error&) override {}
  void on_field_impl(boost::beast::http::field, Text, Text, Error&) override {}
  void on_header_impl(Error&) override {}
  void on_body_init_impl(const boost::optional<std::uint64_t>&, Error&) override {}
  std::size_t on_body_impl(Text body, Error&) override {
    if (status_ >= 500) problem_.append(body.data(), body.size());
    return body.size();
  }
  void on_chunk_header_impl(std::uint64_t, Text, Error&) override {}
  std::size_t on_chunk_body_impl(std::uint64_t, Text body, Error&) override { return body.size(); }
  void on_finish_impl(Error&) override {}

  unsigned status_ = 0;
  std::string problem_;
};

}  // namespace mainstay::bench
