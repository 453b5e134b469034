// The interface between the load generator's clients and the protocols of the measured servers. A
// Session is one client's connection to a server. It connects once, and then sends one request at a
// time. All sessions of a run share one thread and one io_context.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include <boost/asio/io_context.hpp>

#include "bench/load/options.hpp"

namespace mainstay::bench {

enum class Outcome {
  done,     // The request succeeded. A read of a missing key also counts as a success.
  refused,  // The server rejected the request. The connection is still open.
  busy,     // Like `refused`, but the reason is that the server is overloaded.
  broken,   // The connection could not be opened, or was lost during the request.
};

// Generates a value. The returned view is valid until the next call.
using NextValue = std::function<std::string_view()>;

// Receives the outcome of a session's connect or request. A session never calls its listener from
// inside the call that started the operation.
class Listener {
 public:
  virtual void connected(Outcome outcome) = 0;
  virtual void answered(Outcome outcome) = 0;

 protected:
  ~Listener() = default;
};

class Session : public std::enable_shared_from_this<Session> {
 public:
  explicit Session(Listener& listener) : listener_{&listener} {}
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  virtual ~Session() = default;

  // Starts to connect. The outcome is passed to Listener::connected.
  virtual void connect() = 0;
  // Each of these functions starts a request, whose outcome is passed to Listener::answered. Only
  // one request may be in progress.
  virtual void write(std::uint64_t key, std::string_view value) = 0;
  virtual void read(std::uint64_t key) = 0;
  // Starts one request that writes `count` keys, beginning with `first`. Returns false and starts
  // nothing if the protocol has no batch request.
  virtual bool write_many(std::uint64_t first, std::uint64_t count, const NextValue& next_value);
  // Sets the idempotency key of the writes that follow. Protocols without such keys ignore it.
  virtual void identify_writes(std::string_view key);
  // Returns whether the server has closed the idle connection, or has asked the client to close it.
  virtual bool closed_by_server() = 0;

  // Closes the session and abandons any request in progress. The listener is not called again.
  void abandon() {
    listener_ = nullptr;
    close();
  }

 protected:
  virtual void close() = 0;

  void report_connected(Outcome outcome) {
    if (listener_ != nullptr) listener_->connected(outcome);
  }
  void report_answered(Outcome outcome) {
    if (listener_ != nullptr) listener_->answered(outcome);
  }
  bool abandoned() const { return listener_ == nullptr; }

 private:
  Listener* listener_;  // This is null after abandon().
};

// Opens sessions in the protocol of one kind of server. A Protocol must outlive its sessions.
class Protocol {
 public:
  virtual ~Protocol() = default;
  virtual std::shared_ptr<Session> open(boost::asio::io_context& io, const std::string& endpoint,
                                        Listener& listener) = 0;
  // Creates the destination of the writes, such as a collection. It is called before any session is
  // opened. Returns an error message, or an empty string on success.
  virtual std::string prepare(const std::string& endpoint);
};

// The names that make_protocol() accepts, for the help text.
inline constexpr std::string_view protocol_names =
    "mainstay, call (of actors), etcd (JSON gateway), etcd-grpc, nats, postgres, mysql";

// Returns null if `options.protocol` is unknown.
std::unique_ptr<Protocol> make_protocol(const Options& options);
std::unique_ptr<Protocol> make_grpc_protocol();
std::unique_ptr<Protocol> make_nats_protocol();
std::unique_ptr<Protocol> make_postgres_protocol();
std::unique_ptr<Protocol> make_mysql_protocol();

// --- helpers for all protocols ---

// Returns the name of the key with this number. All protocols use the same names.
std::string key_name(std::uint64_t key);

struct Address {
  std::string host;
  std::string port;
};
Address split_endpoint(const std::string& endpoint);

// Returns whether the peer has shut down this socket. Unread bytes do not affect the result.
bool shut_down_by_peer(int descriptor);

}  // namespace mainstay::bench
