#include "bench/load/http_session.hpp"

#include <optional>
#include <thread>
#include <utility>

#include <boost/asio/write.hpp>
#include <boost/beast/core/flat_buffer.hpp>

#include "bench/load/answer_parser.hpp"
#include "bench/load/dialect.hpp"
#include "bench/load/tcp_session.hpp"
#include "runtime/client/session.hpp"

namespace mainstay::bench {

namespace {

namespace asio = boost::asio;

constexpr std::size_t read_bytes = 16 << 10;

// Mainstay is not asked through runtime/client here: that has a thread and a pool of connections of
// its own, which Mainstay alone would pay for. What is measured is one loop for every server, with
// one connection a client, all on one thread.
class HttpSession final : public TcpSession {
 public:
  HttpSession(asio::io_context& io, std::unique_ptr<Dialect> dialect, const std::string& endpoint,
              Listener& listener)
      : TcpSession{io, endpoint, listener}, dialect_{std::move(dialect)} {}

  void write(std::uint64_t key, std::string_view value) override {
    writing_ = true;
    send(dialect_->write_request(key, value));
  }

  void read(std::uint64_t key) override {
    writing_ = false;
    send(dialect_->read_request(key));
  }

  bool write_many(std::uint64_t first, std::uint64_t count, std::string_view value) override {
    std::string request = dialect_->write_many_request(first, count, value);
    if (request.empty()) return false;
    writing_ = true;
    send(std::move(request));
    return true;
  }

  bool closed_by_server() override { return asked_to_close_ || TcpSession::closed_by_server(); }

 private:
  void opened() override {
    boost::system::error_code error;
    socket_.non_blocking(true, error);
    report_connected(error ? Outcome::broken : Outcome::done);
  }

  void send(std::string request) {
    request_ = std::move(request);
    parser_.emplace();
    boost::system::error_code ignored;  // comes again with the rest
    const std::size_t sent = socket_.write_some(asio::buffer(request_), ignored);
    if (sent == request_.size()) return receive();
    asio::async_write(
        socket_, asio::buffer(request_) + sent,
        [this, self = shared_from_this()](const boost::system::error_code& error, std::size_t) {
          error ? report_answered(Outcome::broken) : receive();
        });
  }

  void receive() {
    socket_.async_read_some(buffer_.prepare(read_bytes),
                            [this, self = shared_from_this()](
                                const boost::system::error_code& error, std::size_t size) {
                              buffer_.commit(size);
                              error ? report_answered(Outcome::broken) : parse();
                            });
  }

  void parse() {
    boost::system::error_code error;
    buffer_.consume(parser_->put(buffer_.data(), error));
    if (error && error != boost::beast::http::error::need_more)
      return report_answered(Outcome::broken);
    if (!parser_->is_done()) return receive();
    asked_to_close_ = !parser_->keep_alive();
    const unsigned status = parser_->status();
    const bool good = writing_ ? status / 100 == 2 : dialect_->read_done(status);
    report_answered(good ? Outcome::done : Outcome::refused);
  }

  std::unique_ptr<Dialect> dialect_;
  std::string request_;
  bool writing_ = false;
  bool asked_to_close_ = false;
  boost::beast::flat_buffer buffer_;
  std::optional<AnswerParser> parser_;
};

class HttpProtocol final : public Protocol {
 public:
  HttpProtocol(std::string dialect, std::string token)
      : dialect_{std::move(dialect)}, token_{std::move(token)} {}

  std::shared_ptr<Session> open(asio::io_context& io, const std::string& endpoint,
                                Listener& listener) override {
    return std::make_shared<HttpSession>(io, make_dialect(dialect_, endpoint, token_), endpoint,
                                         listener);
  }

  std::string prepare(const std::string& endpoint) override {
    if (dialect_ != "mainstay") return {};
    const auto place = config::parse_endpoint(endpoint);
    if (!place) return place.error().message;
    client::Session session{{.endpoints = {*place}, .token = token_},
                            sys::system_clock(),
                            [](Millis time) { std::this_thread::sleep_for(time); }};
    const auto made = session.ask({.method = http::Method::put,
                                   .target = "/v1/collections/bench",
                                   .headers = {{"Content-Type", "application/json"}},
                                   .body = Bytes{"{}"}},
                                  {});
    return made ? std::string{} : made.error().message;
  }

 private:
  std::string dialect_;
  std::string token_;
};

}  // namespace

std::unique_ptr<Protocol> make_http_protocol(std::string dialect, std::string token) {
  return std::make_unique<HttpProtocol>(std::move(dialect), std::move(token));
}

}  // namespace mainstay::bench
