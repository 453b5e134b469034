// Client::Core owns the client's thread, the idle connections and the running calls. Each call is
// an Exchange, which runs these steps as a chain of asynchronous handlers:
//
//   1. start()         sets the deadline, and reuses an idle connection or calls connect()
//   2. connect()       resolves the host and connects; on_connected() then starts TLS if needed
//   3. write()         sends the request
//   4. on_read()       parses the received bytes, and passes on the pieces of a streamed body
//   5. finish_whole()  keeps the connection for reuse and decompresses the body
//
// Every outcome ends in finish(), which calls the caller's callback exactly once. A Transport is a
// TCP socket with optional TLS.
#include "runtime/net/http/client.hpp"

#include <algorithm>
#include <array>
#include <future>
#include <map>
#include <optional>
#include <set>
#include <thread>

#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/string.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "runtime/base/limits.hpp"
#include "runtime/net/http/chunk_guard.hpp"
#include "runtime/net/http/gzip.hpp"
#include "runtime/net/http/transport.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::http {

namespace asio = boost::asio;
namespace beast_http = boost::beast::http;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

constexpr std::size_t read_bytes = 16 * limits::kib;

// One connection to a server, with its read buffer.
struct ServerConnection {
  explicit ServerConnection(asio::io_context& context) : transport{tcp::socket{context}} {}
  Transport transport;
  boost::beast::flat_buffer buffer;
  bool used = false;  // The connection has already carried a call.
  MonotonicTime idle_since{};
};

bool is_repeatable(const Call& call) {
  return call.repeatable || (call.method != Method::post && call.method != Method::patch);
}

std::string head_of(const config::Endpoint& endpoint, const Call& call) {
  std::string head{to_string(call.method)};
  head.append(" ").append(call.target).append(" HTTP/1.1\r\nHost: ").append(to_string(endpoint));
  head += "\r\n";
  for (const auto& [name, value] : call.headers)
    head.append(name).append(": ").append(value).append("\r\n");
  const bool has_body =
      !call.body.empty() || call.method == Method::put || call.method == Method::post;
  if (has_body) head += "Content-Length: " + std::to_string(call.body.size()) + "\r\n";
  head += "\r\n";
  return head;
}

}  // namespace

// All state is accessed only on the client's thread.
class Client::Core {
 public:
  explicit Core(const ClientOptions& options) : options_{options} {
    thread_ = std::thread{[this] { context_.run(); }};
  }
  ~Core() {
    asio::post(context_, [this] { close(); });
    work_.reset();
    thread_.join();
  }
  Core(const Core&) = delete;
  Core& operator=(const Core&) = delete;

  class Exchange;
  void start(const std::shared_ptr<Exchange>& exchange);
  void close();
  // Removes and returns an idle connection that is still usable, or null if there is none.
  std::shared_ptr<ServerConnection> take_idle(const std::string& name);

  const ClientOptions options_;
  asio::io_context context_{1};
  asio::executor_work_guard<asio::io_context::executor_type> work_{context_.get_executor()};
  tcp::resolver resolver_{context_};
  std::map<std::string, std::vector<std::shared_ptr<ServerConnection>>>
      idle_;  // Keyed by "host:port".
  // The calls in progress.
  std::set<std::shared_ptr<Exchange>> open_;
  bool closed_ = false;
  std::thread thread_;
};

// Performs one call. It opens or reuses a connection, writes the request and reads the response.
class Client::Core::Exchange : public std::enable_shared_from_this<Exchange> {
 public:
  Exchange(Core& core, config::Endpoint endpoint, Call call, MonotonicTime deadline, Taking taking,
           Done done)
      : core_{core},
        endpoint_{std::move(endpoint)},
        name_{to_string(endpoint_)},
        call_{std::move(call)},
        deadline_{deadline},
        taking_{std::move(taking)},
        done_{std::move(done)},
        timer_{core.context_} {}

  void start() {
    set_timer(deadline_);
    connection_ = core_.take_idle(name_);
    // A request that must not be repeated uses a new connection, which replaces the idle one.
    if (connection_ && is_repeatable(call_))
      write();
    else
      connect();
  }

  void finish(Result<Reply> result) {
    if (!done_) return;
    timer_.cancel();
    if (connection_) {
      // Pending operations keep the connection object alive until they are cancelled.
      connection_->transport.close();
      connection_.reset();
    }
    core_.open_.erase(shared_from_this());
    std::exchange(done_, nullptr)(std::move(result));
  }

  void cancel() {
    finish(fail(Errc::unavailable, "the request was cancelled because the HTTP client was closed"));
  }

 private:
  // Returns true once the call has finished, after which pending handlers must do nothing.
  bool is_finished() const { return done_ == nullptr; }

  void set_timer(MonotonicTime when) {
    timer_.expires_at(when);
    timer_.async_wait([self = shared_from_this()](error_code error) {
      // The timer may have been set to a later time after this handler was already queued.
      const bool was_postponed = self->timer_.expiry() > sys::system_clock().monotonic();
      if (!error && !was_postponed) self->finish_overdue();
    });
  }

  void finish_overdue() {
    finish(fail(Errc::deadline_exceeded, name_ + (connected_ ? " did not respond in time"
                                                             : " could not be reached in time")));
  }

  void connect() {
    connection_ = std::make_shared<ServerConnection>(core_.context_);
    error_code not_numeric;
    const auto address = asio::ip::make_address(endpoint_.host, not_numeric);
    if (!not_numeric) {  // A numeric address does not need the resolver's thread.
      connection_->transport.socket().async_connect(
          {address, endpoint_.port},
          [self = shared_from_this()](error_code error) { self->on_connected(error); });
      return;
    }
    core_.resolver_.async_resolve(
        endpoint_.host, std::to_string(endpoint_.port),
        [self = shared_from_this()](error_code error, tcp::resolver::results_type found) {
          if (self->is_finished()) return;
          if (error) return self->on_connected(error);
          asio::async_connect(
              self->connection_->transport.socket(), found,
              [self, line = self->connection_](error_code failed, const tcp::endpoint&) {
                self->on_connected(failed);
              });
        });
  }

  void on_connected(error_code error) {
    if (is_finished()) return;
    if (error) {
      finish(fail(Errc::unavailable, name_ + " cannot be reached: " + error.message()));
      return;
    }
    error_code ignored;
    tcp::socket& socket = connection_->transport.socket();
    socket.set_option(tcp::no_delay{true}, ignored);
    if (!core_.options_.tls) {
      write();
      return;
    }
    socket.native_non_blocking(true, ignored);
    connection_->transport.secure(core_.options_.tls->dial(socket.native_handle(), endpoint_.host));
    connection_->transport.handshake(
        [self = shared_from_this(), line = connection_](error_code failed) {
          if (!self->is_finished()) self->on_handshake(failed);
        });
  }

  void on_handshake(error_code error) {
    if (!error) {
      write();
      return;
    }
    const tls::Channel& channel = *connection_->transport.channel();
    if (channel.distrusted())
      finish(fail(core_.options_.distrusted, name_ + " is not trusted: " + channel.failure_text()));
    else
      finish(fail(Errc::unavailable,
                  name_ + " did not complete the TLS handshake: " +
                      (channel.failure_text().empty() ? error.message() : channel.failure_text())));
  }

  void write() {
    connected_ = true;
    head_ = head_of(endpoint_, call_);
    connection_->transport.write(
        {asio::buffer(head_), asio::buffer(call_.body.view().data(), call_.body.size())},
        [self = shared_from_this(), line = connection_](error_code error) {
          // Read the response even after a write error. A server that rejects a large body responds
          // before it has read that body.
          if (!self->is_finished()) self->read(error);
        });
  }

  void read(error_code write_error) {
    write_error_ = write_error;
    reset_response_parser();
    read_some();
  }

  // Creates a fresh parser for the next response.
  void reset_response_parser() {
    parser_.emplace();
    parser_->eager(true);
    if (taking_.take)
      // A streamed body does not accumulate, so it needs no limit.
      parser_->body_limit(boost::none);
    else
      parser_->body_limit(core_.options_.body_bytes_max);
    if (call_.method == Method::head) parser_->skip(true);
  }

  void read_some() {
    connection_->transport.read_some(
        connection_->buffer.prepare(read_bytes),
        [self = shared_from_this(), line = connection_](error_code error, std::size_t size) {
          if (self->is_finished()) return;
          line->buffer.commit(size);
          self->on_read(error);
        });
  }

  void on_read(error_code error) {
    if (error) {
      on_end(error);
      return;
    }
    answered_ = true;
    do {
      if (const error_code bad = parse()) {
        fail_broken(bad);
        return;
      }
    } while (skip_interim_response());
    if (is_finished() || (is_body_streamed() && !deliver_body_piece())) return;
    if (parser_->is_done())
      finish_whole();
    else
      read_some();
  }

  // Feeds the buffered bytes to the parser, and returns an error if the response is invalid.
  // must_wait_for_more() holds back fewer than five bytes of a chunked body until more have
  // arrived.
  error_code parse() {
    while (connection_->buffer.size() > 0 && !parser_->is_done() &&
           !must_wait_for_more(*parser_, connection_->buffer.size())) {
      error_code bad;
      const std::size_t used = parser_->put(connection_->buffer.data(), bad);
      connection_->buffer.consume(used);
      if (bad && bad != beast_http::error::need_more) return bad;
      if (bad || used == 0) break;
    }
    return {};
  }

  // Skips an interim response with status 1xx (RFC 9110, section 15.2). Returns true if the caller
  // must parse the next response.
  bool skip_interim_response() {
    if (!parser_->is_done() || parser_->get().result_int() >= 200) return false;
    if (parser_->get().result() == beast_http::status::switching_protocols) {
      finish(fail(Errc::io_error, name_ + " sent an unexpected response: 101 Switching Protocols"));
      return false;
    }
    reset_response_parser();
    return true;
  }

  // Handles the end of the connection, which may be the regular end of the response.
  void on_end(error_code error) {
    if (connection_->used && !answered_ && is_repeatable(call_)) {
      connect();  // The server had closed the idle connection, so retry on a new one.
      return;
    }
    error_code bad;
    if (error == asio::error::eof && parser_->is_header_done()) {
      parser_->put_eof(bad);
      if (!bad) {
        finish_whole();
        return;
      }
    }
    fail_broken(error);
  }

  void fail_broken(error_code error) {
    if (error == beast_http::error::body_limit) {
      finish(fail(Errc::io_error, too_large()));
      return;
    }
    finish(fail(Errc::io_error, "the connection to " + name_ + " was lost: " +
                                    (write_error_ ? write_error_ : error).message()));
  }

  std::string too_large() const {
    return "the response from " + name_ + " is larger than " +
           std::to_string(core_.options_.body_bytes_max >> 20) + " MiB";
  }

  // Returns true if the body of this response is streamed to `taking_` instead of being collected.
  bool is_body_streamed() const {
    return taking_.take && parser_->is_header_done() && parser_->get().result_int() < 300;
  }

  // Passes the received part of the body to `taking_`. Returns false if the call has finished.
  bool deliver_body_piece() {
    if (taking_.begin) std::exchange(taking_.begin, nullptr)(head());
    std::string piece = std::exchange(parser_->get().body(), {});
    if (!piece.empty() && !taking_.take(piece)) {
      finish(head());
      return false;
    }
    if (is_finished()) return false;  // The callback closed the client.
    set_timer(sys::system_clock().monotonic() + taking_.quiet_max);
    return true;
  }

  // Returns the status and the header fields of the response, without the body.
  Reply head() const {
    Reply reply;
    reply.status = static_cast<int>(parser_->get().result_int());
    for (const auto& field : parser_->get()) {
      const auto name = field.name_string();
      const auto value = field.value();
      reply.headers.add({name.data(), name.size()}, {value.data(), value.size()});
    }
    return reply;
  }

  // Finishes the call with the complete response, and keeps the connection for reuse if possible.
  void finish_whole() {
    Reply reply = head();
    reply.body = std::move(parser_->get().body());
    if (parser_->get().keep_alive() && !write_error_ && connection_->buffer.size() == 0) {
      connection_->used = true;
      connection_->idle_since = sys::system_clock().monotonic();
      core_.idle_[name_].push_back(std::move(connection_));
    }
    finish(unpacked(std::move(reply)));
  }

  // Decompresses the body, unless the caller has set Accept-Encoding and thus handles that itself.
  Result<Reply> unpacked(Reply reply) const {
    const bool asked = std::any_of(
        call_.headers.begin(), call_.headers.end(),
        [](const auto& field) { return boost::beast::iequals(field.first, "Accept-Encoding"); });
    if (asked || reply.body.empty() || !is_packed(reply.headers)) return reply;
    auto body = unpack(reply.body, core_.options_.body_bytes_max);
    if (!body)
      return fail(Errc::io_error, body.error().code == Errc::too_large
                                      ? too_large()
                                      : name_ + ": " + body.error().message);
    reply.body = *std::move(body);
    return reply;
  }

  Core& core_;
  const config::Endpoint endpoint_;
  // The endpoint as "host:port". It is used in messages and as the key of the idle connections.
  const std::string name_;
  const Call call_;
  const MonotonicTime deadline_;
  Taking taking_;
  // The caller's callback. It is null once the call has finished.
  Done done_;
  asio::steady_timer timer_;
  std::shared_ptr<ServerConnection> connection_;
  // The request line and header fields, which must stay alive during the write.
  std::string head_;
  std::optional<beast_http::response_parser<beast_http::string_body>> parser_;
  // An error from sending the request. It is reported only if no complete response arrives.
  error_code write_error_;
  bool connected_ = false;
  bool answered_ = false;  // At least one byte of a response has arrived.
};

std::shared_ptr<ServerConnection> Client::Core::take_idle(const std::string& name) {
  auto& idle = idle_[name];
  const MonotonicTime oldest = sys::system_clock().monotonic() - options_.idle_max;
  while (!idle.empty()) {
    std::shared_ptr<ServerConnection> line = std::move(idle.back());
    idle.pop_back();
    if (line->idle_since > oldest && line->transport.is_quiet()) return line;
    line->transport.close();
  }
  return nullptr;
}

void Client::Core::start(const std::shared_ptr<Exchange>& exchange) {
  const bool room = open_.size() < options_.connections_max;
  open_.insert(exchange);
  if (closed_)
    exchange->cancel();
  else if (!room)
    exchange->finish(
        fail(Errc::busy,
             "the request was not sent because the HTTP client has too many requests in progress"));
  else
    exchange->start();
}

void Client::Core::close() {
  closed_ = true;
  idle_.clear();
  const auto all = open_;
  for (const auto& exchange : all) exchange->cancel();
}

Client::Client(const ClientOptions& options) : core_{std::make_unique<Core>(options)} {}

Client::~Client() = default;

void Client::send(const config::Endpoint& endpoint, Call call, MonotonicTime deadline, Done done) {
  send(endpoint, std::move(call), deadline, Taking{}, std::move(done));
}

void Client::send(const config::Endpoint& endpoint, Call call, MonotonicTime deadline,
                  Taking taking, Done done) {
  auto exchange = std::make_shared<Core::Exchange>(*core_, endpoint, std::move(call), deadline,
                                                   std::move(taking), std::move(done));
  asio::post(core_->context_, [core = core_.get(), exchange] { core->start(exchange); });
}

Result<Reply> Client::call(const config::Endpoint& endpoint, Call call, MonotonicTime deadline) {
  return this->call(endpoint, std::move(call), deadline, Taking{});
}

Result<Reply> Client::call(const config::Endpoint& endpoint, Call call, MonotonicTime deadline,
                           Taking taking) {
  std::promise<Result<Reply>> promise;
  auto future = promise.get_future();
  send(endpoint, std::move(call), deadline, std::move(taking),
       [&promise](Result<Reply> result) { promise.set_value(std::move(result)); });
  return future.get();
}

}  // namespace mainstay::http
