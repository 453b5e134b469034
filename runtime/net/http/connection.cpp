// A request passes through these functions in order:
//
//   begin_request     resets the state for the next request
//   read, consume     receive and parse the request, and choose the thread that handles it
//   dispatch_request  calls the handler
//   answer, send      compress the response if useful, and write it
//   on_sent           begins the next request, or lingers and closes
//
// `transport_` is the socket with optional TLS, and `reader_` parses one request. A BufferLease is
// the connection's share of a server-wide memory budget. problem() turns an Error into an HTTP
// error response.
//
// A connection may move between its own HTTP thread and the borrowed loop (connection.hpp). While
// it is on that loop, is_away() is true, and it occupies one of a limited number of slots ("seats")
// in `shared_.share`. choose_thread(), move_to(), join_round() and deliver() implement this in
// borrowing.cpp.
//
// Connections have no timers of their own. Each sets `deadline_`, and IoThread::sweep() closes
// those that are overdue.
#include "runtime/net/http/connection.hpp"

#include <algorithm>
#include <ctime>

#include "runtime/base/http_date.hpp"
#include "runtime/base/log.hpp"
#include "runtime/net/http/gzip.hpp"
#include "runtime/net/http/problem.hpp"
#include "runtime/net/http/rounds.hpp"

namespace mainstay::http {

namespace asio = boost::asio;
using boost::system::error_code;

namespace {

// Every idle connection holds a buffer of this size.
constexpr std::size_t first_read_bytes = 4 * limits::kib;
constexpr std::size_t body_read_bytes = 64 * limits::kib;
constexpr Millis linger_time{1000};
constexpr std::size_t linger_bytes_max = 4 * limits::mib;
// Responses of at least `compress_bytes_min` are compressed. If `compressions_max` responses are
// already waiting for compression, further ones are sent uncompressed.
constexpr std::size_t compress_bytes_min = 16 * limits::kib;
constexpr std::size_t compressions_max = 16;

// Appends one header line. Control characters in the value become spaces, so that the value cannot
// inject a line break.
void append_header(std::string& head, std::string_view name, std::string_view value) {
  head.append(name).append(": ");
  head.append(value);
  std::replace_if(
      head.end() - std::ssize(value), head.end(),
      [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }, ' ');
  head += "\r\n";
}

// Returns true if the response has a Cache-Control header. Without one, a cache may guess how long
// a response stays valid, even a 404 (RFC 9111, section 4.2.2). write_head() therefore adds
// "no-cache", which makes caches revalidate each time, with the ETag if there is one.
bool has_cache_control(const Response& response) {
  return std::any_of(response.headers.begin(), response.headers.end(),
                     [](const auto& field) { return field.first == "Cache-Control"; });
}

// Returns the client's address, such as "10.0.0.7:51234", or "" if the client has already
// disconnected.
std::string address_of(const asio::ip::tcp::socket& socket) {
  error_code error;
  const asio::ip::tcp::endpoint client = socket.remote_endpoint(error);
  if (error) return {};
  const std::string port = ":" + std::to_string(client.port());
  if (client.address().is_v4()) return client.address().to_string() + port;
  const asio::ip::address_v6 address = client.address().to_v6();
  // A listener on [::] sees an IPv4 client as an IPv4-mapped address.
  if (address.is_v4_mapped())
    return asio::ip::make_address_v4(asio::ip::v4_mapped, address).to_string() + port;
  return "[" + address.to_string() + "]" + port;
}

Error buffers_full() {
  return Error{Errc::busy,
               "the node has reached its memory limit for large requests and responses, because "
               "other clients are sending or reading slowly. Retry later or use another node"};
}

}  // namespace

IoThread::IoThread(std::shared_ptr<Shared> shared, asio::io_context& borrowed)
    : shared_{std::move(shared)},
      context_{borrowed},
      rounds_{std::make_shared<Rounds>(borrowed, shared_->clock, shared_->share)} {}

void IoThread::run() {
  context_.run();
}

void IoThread::adopt(std::shared_ptr<Connection> connection) {
  connections_.insert(std::move(connection));
  if (!sweeps_ && !closed_) sweep_in(shared_->options.sweep_interval);
}

void IoThread::sweep() {
  const MonotonicTime now = shared_->clock.monotonic();
  std::vector<std::shared_ptr<Connection>> overdue;
  for (const auto& connection : connections_)
    if (connection->overdue(now)) overdue.push_back(connection);
  for (const auto& connection : overdue) {
    if (!connection->idle()) ++shared_->timeouts;
    connection->close();
  }
  sweeps_ = false;
  if (!connections_.empty()) sweep_in(shared_->options.sweep_interval);
}

void IoThread::sweep_in(Millis time) {
  sweeps_ = true;
  sweep_timer_.expires_after(time);
  sweep_timer_.async_wait([self = shared_from_this()](error_code error) {
    if (!error && !self->closed_) self->sweep();
  });
}

void IoThread::begin_drain() {
  const auto all = connections_;  // The set is copied, because ending a stream may change it.
  for (const auto& connection : all) connection->end_stream_early();
}

void IoThread::begin_stop() {
  begin_drain();
  for (const auto& connection : connections_)
    if (connection->idle()) connection->wait_for_request();
  sweep_in(shared_->options.last_requests);
}

void IoThread::close() {
  {
    const std::lock_guard lock{mutex_};
    closed_ = true;
  }
  const auto all = connections_;
  for (const auto& connection : all) connection->close();
  if (rounds_) rounds_->close();
  sweep_timer_.cancel();
  work_.reset();
}

const std::string& IoThread::date(WallTime now) {
  const std::time_t second =
      std::chrono::duration_cast<std::chrono::seconds>(now.time_since_epoch()).count();
  if (second != date_second_) {
    date_ = http_date(now);
    date_second_ = second;
  }
  return date_;
}

Connection::Connection(std::shared_ptr<IoThread> thread, asio::ip::tcp::socket socket, bool refuse,
                       std::shared_ptr<IoThread> borrowed)
    : home_{std::move(thread)},
      borrowed_{std::move(borrowed)},
      thread_{home_.get()},
      shared_{thread_->shared()},
      transport_{std::move(socket)},
      refuse_{refuse} {
  ++shared_.open;
}

void Connection::start() {
  error_code ignored;  // If setting the option fails, the first read fails too.
  transport_.socket().set_option(asio::ip::tcp::no_delay{true}, ignored);
  from_ = address_of(transport_.socket());
  thread_->adopt(shared_from_this());
  error_code non_blocking_error;
  transport_.socket().non_blocking(true, non_blocking_error);
  // The thread may have closed while this connection was being accepted.
  if (non_blocking_error || thread_->is_closed()) {
    close();
    return;
  }
  if (shared_.tls)
    shake_hands();
  else
    begin_request();
}

void Connection::shake_hands() {
  transport_.secure(shared_.tls->current()->accept(transport_.socket().native_handle()));
  state_ = State::handshaking;
  deadline_in(shared_.options.request_timeout);
  transport_.handshake([self = shared_from_this()](error_code failed) {
    if (self->state_ != State::closed) self->on_handshake(failed);
  });
}

void Connection::on_handshake(error_code error) {
  if (!error) {
    begin_request();
    return;
  }
  ++shared_.handshakes_failed;
  if (!transport_.channel()->heard_plain_http()) {
    close();
    return;
  }
  // The client sent plain HTTP to a TLS port, so the error is sent without TLS.
  transport_.secure(nullptr);
  refuse_request(
      Error{Errc::invalid_argument, "this port requires TLS. Use https:// instead of http://"});
}

void Connection::close() {
  if (state_ == State::closed) return;
  state_ = State::closed;
  transport_.close();
  reader_.reset();
  request_lease_.release();
  body_lease_.release();
  drop_source();
  if (is_away()) shared_.share.leave_seat();
  shared_.closed_one();
  thread_->connections().erase(shared_from_this());
}

void Connection::deadline_in(Millis time) {
  deadline_ = shared_.clock.monotonic() + time;
}

bool Connection::overdue(MonotonicTime now) {
  if (now < deadline_) return false;
  // An idle connection with unread data is not overdue. A delayed thread may run this check before
  // it has polled its sockets.
  error_code error;
  return !idle() || transport_.socket().available(error) == 0;
}

void Connection::wait_for_request() {
  const ServerOptions& options = shared_.options;
  deadline_in(shared_.stopping ? options.last_requests : options.idle_timeout);
}

void Connection::begin_request() {
  reader_.emplace(RequestLimits{shared_.options.header_bytes_max, shared_.options.body_bytes_max});
  continue_sent_ = false;
  thread_chosen_ = false;
  head_request_ = false;
  get_request_ = false;
  request_bytes_ = 0;
  keep_alive_ = false;  // It stays false until a complete request allows keep-alive.
  state_ = State::idle;
  idle_since_ = shared_.clock.monotonic();
  wait_for_request();
  if (!reading_ && buffer_.size() == 0 && buffer_.capacity() > body_read_bytes)
    buffer_.shrink_to_fit();
  consume();
}

void Connection::read() {
  if (std::exchange(reading_, true)) return;
  const bool in_body = state_ != State::streaming && reader_ && reader_->is_header_done();
  transport_.read_some(buffer_.prepare(in_body ? body_read_bytes : first_read_bytes),
                       [self = shared_from_this()](error_code error, std::size_t size) {
                         self->on_read(error, size);
                       });
}

void Connection::on_read(error_code error, std::size_t size) {
  reading_ = false;
  if (state_ == State::closed) return;
  if (error) {
    close();
    return;
  }
  if (state_ == State::lingering) {
    lingered_bytes_ += size;
    if (lingered_bytes_ > linger_bytes_max)
      close();
    else
      read();
    return;
  }
  buffer_.commit(size);
  // A pipelined request that arrives while a response is being sent stays in the buffer until
  // later.
  if (state_ != State::streaming && state_ != State::sending) consume();
}

// Parses the buffered input, and reads more if the request is incomplete.
void Connection::consume() {
  while (buffer_.size() > 0 && !reader_->is_done()) {
    if (state_ == State::idle) {
      state_ = State::receiving;
      deadline_in(shared_.options.request_timeout);
    }
    const std::size_t used = reader_->put(buffer_.data());
    buffer_.consume(used);
    request_bytes_ += used;
    if (reader_->bad()) {
      ++shared_.bad;
      refuse_request(reader_->bad()->error, reader_->bad()->status);
      return;
    }
    if (used == 0) break;
  }
  if (!reader_->is_done() && !hold_request()) return refuse_request(buffers_full());
  // The thread is chosen once per request, as soon as its header is complete. After a move, this
  // function runs again on the other thread.
  if (reader_->is_header_done() && !std::exchange(thread_chosen_, true))
    if (IoThread& chosen = choose_thread(); &chosen != thread_)
      return move_to(chosen, [this] { consume(); });
  if (reader_->is_done())
    dispatch_request();
  else if (!continue_sent_ && reader_->expects_continue())
    send_continue();
  else
    read();
}

// Charges the request to the memory budget. Only received bytes count, so announcing a large body
// reserves nothing.
bool Connection::hold_request() {
  if (request_lease_.try_hold(request_bytes_)) return true;
  reader_.reset();
  ++shared_.buffer_refusals;
  return false;
}

void Connection::send_continue() {
  continue_sent_ = true;
  static constexpr std::string_view text = "HTTP/1.1 100 Continue\r\n\r\n";
  transport_.write({asio::buffer(text.data(), text.size())},
                   [self = shared_from_this()](error_code error) {
                     if (self->state_ == State::closed) return;
                     if (error)
                       self->close();
                     else
                       self->read();
                   });
}

void Connection::dispatch_request() {
  auto [request, traits] = reader_->take();
  request_lease_.release();
  request.from = from_;
  http_1_0_ = traits.http_1_0;
  keep_alive_ = traits.keep_alive;
  head_request_ = traits.head;
  get_request_ = request.method == Method::get;
  takes_gzip_ = accepts_gzip(request.headers);
  if (refuse_) {
    refuse_request(Error{
        Errc::busy,
        "the node has reached its limit of client connections. Retry later or use another node"});
    return;
  }
  state_ = State::handling;
  deadline_ = MonotonicTime::max();  // The handler enforces the request's own deadline.
  ++shared_.requests;
  if (!is_away()) return call_handler(std::move(request));
  // On the borrowed loop, the request is queued and handled in a batch with others.
  join_round(std::move(request));
}

void Connection::call_handler(Request request) {
  try {
    shared_.handler(std::move(request), Responder{shared_from_this()});
  } catch (const std::exception& error) {
    // Unwinding has destroyed the Responder, and its destructor has sent an error response.
    log_error("http", "an internal error occurred while the node was handling an HTTP request: {}",
              error.what());
  }
}

// Sends an error response without calling the handler, and closes the connection, because the
// remaining input cannot be trusted.
void Connection::refuse_request(const Error& error, int status) {
  keep_alive_ = false;
  ProblemDetails details;
  details.status = status;
  state_ = State::handling;
  send(problem(error, details));
}

void Connection::answer(Response response) {
  if (response.compressible) {
    response.headers.emplace_back("Vary", "Accept-Encoding");
    if (takes_gzip_ && response.body.size() >= compress_bytes_min && compress(response)) return;
  }
  thread_->dispatch([self = shared_from_this(), response = std::move(response)]() mutable {
    self->deliver(std::move(response));
  });
}

// Compresses the response on the compressor thread and then sends it. Returns false, and leaves the
// response unchanged, if too many responses are waiting.
bool Connection::compress(Response& response) {
  const auto compressor = shared_.compressor.lock();
  if (!compressor) return false;
  if (++shared_.compressing > compressions_max) {
    --shared_.compressing;
    return false;
  }
  compressor->post([self = shared_from_this(), response = std::move(response)]() mutable {
    response.body = Bytes{gzip(response.body.view())};
    response.headers.emplace_back("Content-Encoding", "gzip");
    --self->shared_.compressing;
    response.compressible = false;
    self->answer(std::move(response));
  });
  return true;
}

void Connection::post(std::function<void()> work) {
  home_->post(std::move(work));
}

// Charges the response to the memory budget. Returns false if a response to a GET does not fit.
// Other responses are always accepted, because they may carry the outcome of a write.
bool Connection::hold_response(const Response& response) {
  if (head_request_) return true;
  if (!get_request_) {
    body_lease_.hold(response.body.size());
    return true;
  }
  if (body_lease_.try_hold(response.body.size())) return true;
  ++shared_.buffer_refusals;
  return false;
}

void Connection::send(Response response) {
  if (state_ != State::handling) return;  // The connection was closed in the meantime.
  if (!hold_response(response)) response = problem(buffers_full());
  if (response.close || shared_.draining || shared_.stopping) keep_alive_ = false;
  write_head(response, Framing::length);
  body_ = head_request_ ? Bytes{} : std::move(response.body);
  state_ = State::sending;
  write({}, &Connection::on_sent);
}

// Sends `head_`, `body_` and `tail` within the request timeout. `tail` must stay valid until the
// write ends.
void Connection::write(std::string_view tail, void (Connection::*then)(error_code)) {
  deadline_in(shared_.options.request_timeout);
  const Transport::Parts parts{asio::buffer(head_), asio::buffer(body_.view().data(), body_.size()),
                               asio::buffer(tail.data(), tail.size())};
  auto go_on = [self = shared_from_this(), then](error_code error) {
    if (self->state_ != State::closed) (*self.*then)(error);
  };
  // If another piece of a stream or a pipelined request follows, the write must complete through
  // the event loop. Calling `go_on` directly would start the next write at once, so one connection
  // could monopolize the thread and overflow its stack by recursion.
  if (state_ == State::streaming || buffer_.size() > 0)
    transport_.write(parts, std::move(go_on));
  else if (transport_.write_at_once(parts, go_on))
    go_on({});
}

void Connection::write_head(const Response& response, Framing framing) {
  head_.clear();
  head_ += "HTTP/1.1 ";
  head_ += std::to_string(response.status);
  head_ += ' ';
  head_ += reason_of(response.status);
  head_ += "\r\nServer: mainstay\r\nDate: ";
  head_ += thread_->date(shared_.clock.wall());
  head_ += "\r\n";
  for (const auto& [name, value] : response.headers) append_header(head_, name, value);
  if (!has_cache_control(response)) head_ += "Cache-Control: no-cache\r\n";
  if (!response.content_type.empty()) append_header(head_, "Content-Type", response.content_type);
  if (framing == Framing::chunked) {
    head_ += "Transfer-Encoding: chunked\r\n";
  } else if (framing == Framing::length && response.status != 204 && response.status != 304) {
    head_ += "Content-Length: ";
    head_ += std::to_string(response.body.size());
    head_ += "\r\n";
  }
  if (!keep_alive_)
    head_ += "Connection: close\r\n";
  else if (http_1_0_)
    head_ += "Connection: keep-alive\r\n";
  head_ += "\r\n";
}

void Connection::on_sent(error_code error) {
  body_ = Bytes{};
  body_lease_.release();
  if (error)
    close();
  else if (keep_alive_)
    // The response promised keep-alive, so the connection stays open even if a drain has begun
    // since. The client's next request may already be in transit.
    begin_request();
  else
    linger();
}

void Connection::linger() {
  error_code error;
  // Lingering means discarding further input for a while, so that the kernel does not reset the
  // connection before the client has read the response. A stopping server skips this if the client
  // has sent nothing more.
  const bool unread = buffer_.size() > 0 || transport_.socket().available(error) > 0;
  if (shared_.stopping && !unread) {
    close();
    return;
  }
  transport_.shutdown_send(error);
  if (error) {
    close();
    return;
  }
  state_ = State::lingering;
  deadline_in(linger_time);
  buffer_.clear();
  read();
}

}  // namespace mainstay::http
