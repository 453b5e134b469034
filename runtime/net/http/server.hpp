// The HTTP/1.1 server. It owns its threads. Each connection runs on one thread at a time, so it
// needs no locks. The requests of one connection are handled sequentially and in order, even if
// they are pipelined. The server limits the number of connections, the sizes of headers and bodies,
// and the time that a client may take to send a request or to read a response.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "runtime/base/config/values.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/net/http/agent_check.hpp"
#include "runtime/net/http/message.hpp"
#include "runtime/net/http/responder.hpp"
#include "runtime/sys/clock.hpp"

namespace boost::asio {
class io_context;
}

namespace mainstay::http {

// Another component's event loop, which the server borrows to handle small ("brief") requests when
// the loop has time (rounds.hpp). In mainstayd, this is the node's network thread. If the responses
// depend on that loop anyway, this saves waking another thread.
//
// The handler of a brief request must not stream. It must not block either, except in work that it
// passes to Responder::post().
struct BorrowedLoop {
  // Null for no borrowed loop. The loop must run until the server has stopped, and must outlive
  // every Responder.
  boost::asio::io_context* context = nullptr;
  // Decides from the header whether a request with a small body is "brief", and may thus be handled
  // on this loop. It is called from any thread.
  std::function<bool(const Request& head)> is_brief = nullptr;
};

struct ServerOptions {
  config::Endpoint listen;  // Port 0 selects a free port.
  std::size_t threads = 2;
  std::size_t connections_max = limits::http_connections_max;
  std::size_t header_bytes_max = limits::http_header_bytes_max;
  std::size_t body_bytes_max = limits::http_body_bytes_max;
  Millis idle_timeout{75'000};  // How long a connection may stay open without a request.
  // The time limit for receiving a request, and for sending a response.
  Millis request_timeout{15'000};
  Millis sweep_interval{200};  // How often these timeouts are checked.
  // How long an idle connection stays open after stop(), for requests that are in transit.
  Millis last_requests{100};
  // The PEM files of the TLS certificate chain and its key. If both are empty, the server uses
  // plain HTTP.
  std::string tls_certificate = {};
  std::string tls_key = {};
  // The callback for HAProxy's agent-check, which is served at `agent_listen`. Null disables it.
  AgentCheck agent_check = nullptr;
  config::Endpoint agent_listen = {};
  Millis certificate_interval{2'000};  // How often the certificate files are checked for changes.
  BorrowedLoop borrowed = {};
  // The total memory for requests that are still being received, and for responses that are still
  // being sent (buffer_budget.hpp).
  std::size_t receiving_bytes_max = 128 * limits::mib;
  std::size_t sending_bytes_max = 256 * limits::mib;
};

struct ServerCounts {
  std::uint64_t connections_open = 0;
  std::uint64_t connections_accepted = 0;
  std::uint64_t connections_refused = 0;  // Connections beyond `connections_max`.
  std::uint64_t requests = 0;             // Requests that were passed to the handler.
  std::uint64_t requests_bad = 0;         // Requests that were rejected as malformed or too large.
  std::uint64_t timeouts = 0;             // Clients that were disconnected for being slow.
  std::uint64_t streams_open = 0;         // Responses whose body is being streamed.
  std::uint64_t handshakes_failed = 0;    // Failed TLS handshakes.
  std::uint64_t requests_borrowed = 0;    // Requests that were handled on the borrowed loop.
  std::uint64_t buffered_bytes = 0;       // The memory for large requests and responses in transit.
  // Rejections due to `receiving_bytes_max` or `sending_bytes_max`.
  std::uint64_t buffer_refusals = 0;
};

class Server {
 public:
  // Runs on an HTTP thread or on the borrowed loop, and must not block for long. It may respond
  // later from any thread, through the Responder.
  using Handler = std::function<void(Request request, const Responder& responder)>;

  // Starts the server. `clock` must outlive it.
  // Errors: invalid_argument (the host cannot be resolved, or the certificate and the key do not
  // match), not_found (a certificate or key file is missing), unavailable (the address cannot be
  // bound).
  static Result<std::unique_ptr<Server>> start(const ServerOptions& options,
                                               const sys::Clock& clock, Handler handler);
  ~Server();  // Stops the server without a grace period.

  config::Endpoint endpoint() const;        // Includes the port that was actually bound.
  config::Endpoint agent_endpoint() const;  // The bound address of `agent_listen`.
  ServerCounts counts() const;
  // Returns the expiry time of the certificate in use, or nullopt without TLS. Any thread may call
  // this.
  std::optional<WallTime> certificate_expires() const;

  // Reloads the certificate and the key for new connections. The server also does this
  // automatically when the files change. If the files are invalid, the previous certificate stays
  // in use. The result is logged in both cases. Does nothing without TLS. Any thread may call this.
  void reload_certificates();
  // Makes clients move to other nodes. The server keeps serving, but closes each connection after
  // its response, and ends change feeds.
  void drain();
  // Ends the drain, so that connections stay open again.
  void end_drain();
  // Stops accepting connections, but serves every request that a client has already sent. Idle
  // connections close after `last_requests`. Running requests have up to `grace` to finish, and all
  // remaining connections are then closed. The call blocks, and is idempotent.
  void stop(Millis grace);

 private:
  class Core;
  explicit Server(std::unique_ptr<Core> core);

  std::unique_ptr<Core> core_;
};

}  // namespace mainstay::http
