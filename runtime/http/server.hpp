// The HTTP/1.1 server. It owns its threads; each connection is on one thread at a time, so that
// nothing in it is locked. Requests of one connection are handled one after the other, in order,
// pipelined or not. Everything is bounded: connections, header and body sizes, the time a client
// may take to send a request or to take an answer.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "runtime/base/limits.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/config/values.hpp"
#include "runtime/http/agent_check.hpp"
#include "runtime/http/message.hpp"
#include "runtime/http/responder.hpp"
#include "runtime/sys/clock.hpp"

namespace boost::asio {
class io_context;
}

namespace mainstay::http {

// Somebody else's event loop, on which brief requests are served as far as it has time
// (rounds.hpp): where that is the loop that their answers wait for, no thread is woken for
// them. Their handler must not wait, except in what it gives to Responder::post(), nor stream.
struct BorrowedLoop {
  // Null: none. It runs until the server has stopped, and outlives every responder.
  boost::asio::io_context* context = nullptr;
  // Of a request without its body, which is small. Any thread.
  std::function<bool(const Request& head)> is_brief = nullptr;
};

struct ServerOptions {
  config::Endpoint listen;  // port 0: a free one
  std::size_t threads = 2;
  std::size_t connections_max = limits::http_connections_max;
  std::size_t header_bytes_max = limits::http_header_bytes_max;
  std::size_t body_bytes_max = limits::http_body_bytes_max;
  Millis idle_timeout{75'000};     // without a request
  Millis request_timeout{15'000};  // for a whole request to come in, and for an answer to be taken
  Millis sweep_interval{200};      // how often those times are checked
  Millis last_requests{100};       // from a stop: for requests that are on their way
  // TLS: PEM files of the certificate chain and its key; both empty: plain HTTP.
  std::string tls_certificate = {};
  std::string tls_key = {};
  // HAProxy's agent-check, on a port of its own; null: none.
  AgentCheck agent_check = nullptr;
  config::Endpoint agent_listen = {};
  Millis certificate_interval{2'000};  // how often those files are looked at
  BorrowedLoop borrowed = {};
  // Memory for the requests that all clients together are still sending, and for the responses that
  // they are still reading (buffer_budget.hpp).
  std::size_t receiving_bytes_max = 128 * limits::mib;
  std::size_t sending_bytes_max = 256 * limits::mib;
};

struct ServerCounts {
  std::uint64_t connections_open = 0;
  std::uint64_t connections_accepted = 0;
  std::uint64_t connections_refused = 0;  // over connections_max
  std::uint64_t requests = 0;             // handed to the handler
  std::uint64_t requests_bad = 0;         // refused before: not HTTP, too large
  std::uint64_t timeouts = 0;             // clients cut off for being slow
  std::uint64_t streams_open = 0;         // answers whose body is made while it is sent
  std::uint64_t handshakes_failed = 0;    // of TLS
  std::uint64_t requests_borrowed = 0;    // handed to the handler on the borrowed loop
  std::uint64_t buffered_bytes = 0;       // of large requests and responses in transit
  std::uint64_t buffer_refusals = 0;      // over receiving_bytes_max or sending_bytes_max
};

class Server {
 public:
  // Runs on an HTTP thread, or on the borrowed loop, and must not block for long. It answers from
  // any thread, through the responder.
  using Handler = std::function<void(Request request, const Responder& responder)>;

  // Errors: invalid_argument (the host has no address; certificate and key do not belong together),
  // not_found (their files), unavailable (the address cannot be bound).
  // `clock` must outlive the server.
  static Result<std::unique_ptr<Server>> start(const ServerOptions& options,
                                               const sys::Clock& clock, Handler handler);
  ~Server();  // stop with no grace

  config::Endpoint endpoint() const;        // with the port that was bound
  config::Endpoint agent_endpoint() const;  // the same of agent_listen
  ServerCounts counts() const;
  // When the certificate in use ends; nothing without TLS. Any thread.
  std::optional<WallTime> certificate_expires() const;

  // Reads certificate and key again, for new connections; done by itself too when the files change.
  // A pair that is no good is refused, and the one before stays; the log tells either way. Does
  // nothing without TLS. Any thread.
  void reload_certificates();
  // Goes on serving, but every answer ends its connection, and feeds end, so that clients move to
  // other nodes.
  void drain();
  // Connections stay open again.
  void end_drain();
  // Takes no more connections, but every request that a client has sent already: idle connections
  // end after `last_requests`. Requests in flight have up to `grace` to finish; then the rest ends.
  // Blocks; idempotent.
  void stop(Millis grace);

 private:
  class Core;
  explicit Server(std::unique_ptr<Core> core);

  std::unique_ptr<Core> core_;
};

}  // namespace mainstay::http
