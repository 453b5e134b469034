// Server::Core owns the threads and the listening socket. The other types are in connection.hpp:
//
//   IoThread    an event loop with its connections. There is one per HTTP thread, one that only
//               compresses responses, and one that wraps the borrowed loop, if there is any.
//   Connection  serves one client socket
//   Shared      the options, the handler and the counters, which all connections use
//
// The first HTTP thread accepts the connections and assigns them to the HTTP threads in turn. It
// also reloads the certificates and serves HAProxy's agent-check.
#include "runtime/net/http/server.hpp"

#include <future>
#include <thread>

#include <boost/asio/ip/v6_only.hpp>

#include "runtime/base/log.hpp"
#include "runtime/net/http/connection.hpp"
#include "runtime/net/http/listen.hpp"
#include "runtime/sys/ipv6.hpp"

namespace mainstay::http {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

// This many connections beyond the limit still get an error response. Further ones are closed at
// once.
constexpr std::size_t refusing_connections_max = 64;
constexpr Millis accept_pause{100};
constexpr int backlog = 4096;
// How often the key for TLS session tickets is replaced. RFC 9325, section 3.4, requires a new key
// at least once a week.
constexpr std::chrono::hours ticket_key_life{24};

}  // namespace

Result<tcp::acceptor> listen_on(asio::io_context& context, const config::Endpoint& endpoint,
                                std::string_view option) {
  error_code error;
  tcp::resolver resolver{context};
  const auto found =
      resolver.resolve(endpoint.host, std::to_string(endpoint.port),
                       tcp::resolver::passive | tcp::resolver::numeric_service, error);
  if (error || found.empty())
    return fail(Errc::invalid_argument, std::string{option} + ": '" + endpoint.host +
                                            "' cannot be resolved: " + error.message());
  tcp::endpoint address = found.begin()->endpoint();
  // [::] means all IPv4 and IPv6 addresses, regardless of the host's defaults. A host without IPv6
  // gets only IPv4.
  const bool everywhere = address.address() == asio::ip::address{asio::ip::address_v6::any()};
  if (everywhere && !sys::has_ipv6_sockets()) address.address(asio::ip::address_v4::any());
  tcp::acceptor acceptor{context};
  acceptor.open(address.protocol(), error);
  if (!error) acceptor.set_option(tcp::acceptor::reuse_address{true}, error);
  if (!error && everywhere && address.address().is_v6())
    acceptor.set_option(asio::ip::v6_only{false}, error);
  if (!error) acceptor.bind(address, error);
  if (!error) acceptor.listen(backlog, error);
  if (error)
    return fail(Errc::unavailable,
                "cannot listen on " + to_string(endpoint) + ": " + error.message());
  return acceptor;
}

class Server::Core {
 public:
  Core(const ServerOptions& options, const sys::Clock& clock, Handler handler,
       std::unique_ptr<tls::ServerContextSource> tls)
      : shared_{std::make_shared<Shared>(options, clock, std::move(handler), std::move(tls))} {
    for (std::size_t i = 0; i < std::max<std::size_t>(1, options.threads); ++i)
      threads_.push_back(std::make_shared<IoThread>(shared_));
    shared_->compressor = compressor_;
    if (options.borrowed.context != nullptr)
      borrowed_ = std::make_shared<IoThread>(shared_, *options.borrowed.context);
  }
  ~Core() { stop(Millis{0}); }
  Core(const Core&) = delete;
  Core& operator=(const Core&) = delete;

  Result<void> listen();
  void start();
  void drain();
  void end_drain() { shared_->draining = false; }
  void stop(Millis grace);
  void watch_certificates();
  void renew_tickets();

  config::Endpoint endpoint() const { return endpoint_; }
  config::Endpoint agent_endpoint() const { return agent_endpoint_; }
  Shared& shared() { return *shared_; }

 private:
  void accept();
  void on_accept(error_code error, tcp::socket socket, const std::shared_ptr<IoThread>& thread);
  void take(tcp::socket socket, const std::shared_ptr<IoThread>& thread);
  void stop_accepting();
  void close_borrowed();

  std::shared_ptr<Shared> shared_;
  std::vector<std::shared_ptr<IoThread>> threads_;
  std::shared_ptr<IoThread> compressor_ = std::make_shared<IoThread>(shared_);
  std::shared_ptr<IoThread> borrowed_;  // Null if there is no borrowed loop.
  std::vector<std::thread> running_;
  std::optional<tcp::acceptor> acceptor_;  // Runs on the first thread.
  std::optional<asio::steady_timer> accept_timer_, certificate_timer_;
  MonotonicTime tickets_renewed_{};
  config::Endpoint endpoint_, agent_endpoint_;
  std::optional<AgentListener> agent_;
  std::size_t next_thread_ = 0;
  bool stopped_ = false;
};

Result<void> Server::Core::listen() {
  const ServerOptions& options = shared_->options;
  asio::io_context& context = threads_.front()->context();
  TRY_ASSIGN(acceptor_, listen_on(context, options.listen, "api.listen"));
  endpoint_ = {options.listen.host, acceptor_->local_endpoint().port()};
  accept_timer_.emplace(context);
  if (!options.agent_check) return {};
  agent_.emplace(threads_.front(), options.agent_check);
  TRY_ASSIGN(agent_endpoint_, agent_->start(options.agent_listen));
  return {};
}

void Server::Core::start() {
  accept();
  tickets_renewed_ = shared_->clock.monotonic();
  if (shared_->tls) watch_certificates();
  for (const auto& thread : threads_) running_.emplace_back([thread] { thread->run(); });
  running_.emplace_back([thread = compressor_] { thread->run(); });
}

void Server::Core::watch_certificates() {
  certificate_timer_.emplace(threads_.front()->context());
  certificate_timer_->expires_after(shared_->options.certificate_interval);
  certificate_timer_->async_wait([this](error_code cancelled) {
    if (cancelled || !acceptor_->is_open()) return;
    shared_->tls->refresh();
    renew_tickets();
    watch_certificates();
  });
}

void Server::Core::renew_tickets() {
  const MonotonicTime now = shared_->clock.monotonic();
  if (now - tickets_renewed_ >= ticket_key_life && shared_->tls->renew_tickets())
    tickets_renewed_ = now;
}

void Server::Core::accept() {
  const auto& thread = threads_[next_thread_++ % threads_.size()];
  acceptor_->async_accept(thread->context(), [this, thread](error_code error, tcp::socket socket) {
    on_accept(error, std::move(socket), thread);
  });
}

void Server::Core::on_accept(error_code error, tcp::socket socket,
                             const std::shared_ptr<IoThread>& thread) {
  if (!error) take(std::move(socket), thread);
  if (!acceptor_->is_open()) return;
  if (error) {
    // The likely cause is a lack of file descriptors, so an immediate retry would only waste CPU
    // time.
    log_warn("http", "cannot accept a connection: {}", error.message());
    accept_timer_->expires_after(accept_pause);
    accept_timer_->async_wait([this](error_code cancelled) {
      if (!cancelled && acceptor_->is_open()) accept();
    });
    return;
  }
  accept();
}

// Starts serving an accepted socket on `thread`. A connection beyond the limit gets only an error
// response. Far beyond the limit, the socket is dropped, which closes it.
void Server::Core::take(tcp::socket socket, const std::shared_ptr<IoThread>& thread) {
  const std::size_t open = shared_->open;
  const std::size_t max = shared_->options.connections_max;
  if (open >= max) ++shared_->refused;
  if (open < max + refusing_connections_max) {
    if (open < max) ++shared_->accepted;
    auto connection =
        std::make_shared<Connection>(thread, std::move(socket), open >= max, borrowed_);
    thread->dispatch([connection] { connection->start(); });
  }
}

// Accepts the connections in the kernel's backlog before closing the acceptor, which would
// otherwise reset them.
void Server::Core::stop_accepting() {
  error_code error;
  acceptor_->non_blocking(true, error);
  while (!error) {
    const auto& thread = threads_[next_thread_++ % threads_.size()];
    tcp::socket socket{thread->context()};
    acceptor_->accept(socket, error);
    if (!error) take(std::move(socket), thread);
  }
  acceptor_->close(error);
  accept_timer_->cancel();
  if (certificate_timer_) certificate_timer_->cancel();
  if (agent_) agent_->close();
}

void Server::Core::drain() {
  shared_->draining = true;
  for (const auto& thread : threads_) thread->post([thread] { thread->begin_drain(); });
}

// Stops the server in four steps:
//
//   1. The first thread stops accepting connections.
//   2. Each thread ends its change feeds and shortens the timeout of its idle connections.
//   3. The caller waits up to `grace` for all connections to close.
//   4. The remaining connections are closed, and the threads are joined.
void Server::Core::stop(Millis grace) {
  if (std::exchange(stopped_, true) || running_.empty()) return;
  shared_->stopping = true;
  threads_.front()->post([this] {
    stop_accepting();
    // Posting again lets the connections that were just accepted start first.
    threads_.front()->post([this] {
      for (const auto& thread : threads_) thread->post([thread] { thread->begin_stop(); });
      if (borrowed_) borrowed_->post([thread = borrowed_] { thread->begin_stop(); });
      shared_->accepted_last();
    });
  });
  // This wait uses real time instead of the injected clock. It only bounds the shutdown for the
  // operator, and no decision depends on it.
  shared_->wait_until_closed(grace);
  close_borrowed();
  for (const auto& thread : threads_) thread->post([thread] { thread->close(); });
  compressor_->post([thread = compressor_] { thread->close(); });
  for (std::thread& thread : running_) thread.join();
}

// Closes the connections on the borrowed loop. When this returns, no handler runs there any more.
void Server::Core::close_borrowed() {
  if (!borrowed_) return;
  const auto closed = std::make_shared<std::promise<void>>();
  const std::future<void> is_closed = closed->get_future();
  borrowed_->post([thread = borrowed_, closed] {
    thread->close();
    // Posting again lets the work that is already queued finish first.
    asio::post(thread->context(), [closed] { closed->set_value(); });
  });
  is_closed.wait();
}

Server::Server(std::unique_ptr<Core> core) : core_{std::move(core)} {}

Server::~Server() = default;

Result<std::unique_ptr<Server>> Server::start(const ServerOptions& options, const sys::Clock& clock,
                                              Handler handler) {
  std::unique_ptr<tls::ServerContextSource> certificates;
  if (!options.tls_certificate.empty()) {
    TRY_ASSIGN(certificates,
               tls::ServerContextSource::open({options.tls_certificate, options.tls_key}));
  }
  auto core = std::make_unique<Core>(options, clock, std::move(handler), std::move(certificates));
  TRY(core->listen());
  core->start();
  return std::unique_ptr<Server>{new Server{std::move(core)}};
}

config::Endpoint Server::endpoint() const {
  return core_->endpoint();
}

config::Endpoint Server::agent_endpoint() const {
  return core_->agent_endpoint();
}

ServerCounts Server::counts() const {
  const Shared& shared = core_->shared();
  ServerCounts counts;
  counts.connections_open = shared.open;
  counts.connections_accepted = shared.accepted;
  counts.connections_refused = shared.refused;
  counts.requests = shared.requests;
  counts.requests_bad = shared.bad;
  counts.timeouts = shared.timeouts;
  counts.streams_open = shared.streams;
  counts.handshakes_failed = shared.handshakes_failed;
  counts.requests_borrowed = shared.requests_borrowed;
  counts.buffered_bytes = shared.receiving.used() + shared.sending.used();
  counts.buffer_refusals = shared.buffer_refusals;
  return counts;
}

std::optional<WallTime> Server::certificate_expires() const {
  if (!core_->shared().tls) return std::nullopt;
  return core_->shared().tls->current()->expires();
}

void Server::reload_certificates() {
  if (!core_->shared().tls) return;
  // reload() logs its result itself.
  static_cast<void>(core_->shared().tls->reload());
}

void Server::drain() {
  core_->drain();
}

void Server::end_drain() {
  core_->end_drain();
}

void Server::stop(Millis grace) {
  core_->stop(grace);
}

}  // namespace mainstay::http
