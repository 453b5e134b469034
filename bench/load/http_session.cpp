#include "bench/load/http_session.hpp"

#include <optional>
#include <thread>
#include <utility>

#include <boost/asio/ssl.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/flat_buffer.hpp>

#include "bench/load/answer_parser.hpp"
#include "bench/load/dialect.hpp"
#include "bench/load/tcp_session.hpp"
#include "runtime/net/client/session.hpp"
#include "runtime/net/tls/api_context.hpp"

namespace mainstay::bench {

namespace {

namespace asio = boost::asio;

constexpr std::size_t read_bytes = 16 << 10;

// This class deliberately does not use runtime/net/client for Mainstay. That client has its own
// thread and connection pool, which would add a cost only to Mainstay's results. Instead, every
// server is measured with the same loop, which has one connection per client and runs on one
// thread.
class HttpSession final : public TcpSession {
 public:
  HttpSession(asio::io_context& io, std::unique_ptr<Dialect> dialect, const std::string& endpoint,
              Listener& listener, asio::ssl::context* tls)
      : TcpSession{io, endpoint, listener}, dialect_{std::move(dialect)} {
    if (tls != nullptr) tls_.emplace(socket_, *tls);
  }

  void identify_writes(std::string_view key) override { idempotency_key_ = key; }

  void write(std::uint64_t key, std::string_view value) override {
    writing_ = true;
    send(dialect_->write_request(key, value, idempotency_key_));
  }

  void read(std::uint64_t key) override {
    writing_ = false;
    send(dialect_->read_request(key));
  }

  bool write_many(std::uint64_t first, std::uint64_t count, const NextValue& next_value) override {
    std::string request = dialect_->write_many_request(first, count, next_value);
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
    if (error || !tls_) return report_connected(error ? Outcome::broken : Outcome::done);
    tls_->async_handshake(
        asio::ssl::stream_base::client,
        [this, self = shared_from_this()](const boost::system::error_code& failed) {
          report_connected(failed ? Outcome::broken : Outcome::done);
        });
  }

  void send(std::string request) {
    request_ = std::move(request);
    parser_.emplace();
    auto written = [this, self = shared_from_this()](const boost::system::error_code& error,
                                                     std::size_t) {
      error ? report_answered(Outcome::broken) : receive();
    };
    if (tls_) return asio::async_write(*tls_, asio::buffer(request_), std::move(written));
    // If this write fails, the async_write below reports the error.
    boost::system::error_code ignored;
    const std::size_t sent = socket_.write_some(asio::buffer(request_), ignored);
    if (sent == request_.size()) return receive();
    asio::async_write(socket_, asio::buffer(request_) + sent, std::move(written));
  }

  void receive() {
    auto received = [this, self = shared_from_this()](const boost::system::error_code& error,
                                                      std::size_t size) {
      buffer_.commit(size);
      error ? report_answered(Outcome::broken) : parse();
    };
    if (tls_) return tls_->async_read_some(buffer_.prepare(read_bytes), std::move(received));
    socket_.async_read_some(buffer_.prepare(read_bytes), std::move(received));
  }

  void parse() {
    boost::system::error_code error;
    buffer_.consume(parser_->put(buffer_.data(), error));
    if (error && error != boost::beast::http::error::need_more)
      return report_answered(Outcome::broken);
    if (!parser_->is_done()) return receive();
    asked_to_close_ = !parser_->keep_alive();
    if (parser_->is_busy()) return report_answered(Outcome::busy);
    const unsigned status = parser_->status();
    const bool good = writing_ ? status / 100 == 2 : dialect_->read_done(status);
    report_answered(good ? Outcome::done : Outcome::refused);
  }

  std::unique_ptr<Dialect> dialect_;
  std::optional<asio::ssl::stream<asio::ip::tcp::socket&>> tls_;
  std::string idempotency_key_;
  std::string request_;
  bool writing_ = false;
  bool asked_to_close_ = false;
  boost::beast::flat_buffer buffer_;
  std::optional<AnswerParser> parser_;
};

class HttpProtocol final : public Protocol {
 public:
  explicit HttpProtocol(const Options& options) : options_{options} {}

  std::shared_ptr<Session> open(asio::io_context& io, const std::string& endpoint,
                                Listener& listener) override {
    return std::make_shared<HttpSession>(
        io, make_dialect(options_.protocol, endpoint, options_.token, options_.path), endpoint,
        listener, options_.ca.empty() ? nullptr : &tls_);
  }

  std::string prepare(const std::string& endpoint) override {
    if (options_.protocol != "mainstay") return {};
    const auto parsed = config::parse_endpoint(endpoint);
    if (!parsed) return parsed.error().message;
    client::Options settings{.endpoints = {*parsed}, .token = options_.token};
    if (!options_.ca.empty()) {
      const auto trusted = tls::ClientContext::load(options_.ca, "--ca");
      if (!trusted) return trusted.error().message;
      settings.tls = *trusted;
      tls_.load_verify_file(options_.ca);
      tls_.set_verify_mode(asio::ssl::verify_peer);
    }
    client::Session session{std::move(settings), sys::system_clock(),
                            [](Millis time) { std::this_thread::sleep_for(time); }};
    const auto made = session.ask({.method = http::Method::put,
                                   .target = "/v1/collections/bench",
                                   .headers = {{"Content-Type", "application/json"}},
                                   .body = Bytes{"{}"}},
                                  {});
    return made ? std::string{} : made.error().message;
  }

 private:
  const Options& options_;
  asio::ssl::context tls_{asio::ssl::context::tls_client};
};

}  // namespace

std::unique_ptr<Protocol> make_http_protocol(const Options& options) {
  return std::make_unique<HttpProtocol>(options);
}

}  // namespace mainstay::bench
