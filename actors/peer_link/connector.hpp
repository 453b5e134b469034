// Establishes authenticated connections to peers. The Connector accepts and dials TCP connections,
// performs the TLS handshake with a deadline, and hands over each connection that succeeds.
//
// All sockets are handled by one dedicated thread that waits in poll(). A silent, slow or hostile
// remote end therefore occupies a handshake slot until its deadline, but blocks nothing else. Host
// names are resolved on a second thread, because DNS lookups can block. A slow lookup delays only
// other dials to host names.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "actors/peer_link/peer_link_api.hpp"
#include "actors/peer_link/socket.hpp"
#include "runtime/net/tls/stream.hpp"

namespace mainstay::peer_link {

// An authenticated connection to `peer`.
struct Connection {
  UniqueFd socket;
  std::unique_ptr<tls::Stream> stream;  // Uses `socket`, so it must be destroyed first.
  tls::Role role = tls::Role::listener;
  NodeId peer;
  std::uint64_t token = 0;  // Identifies this connection. Only its two ends know the value.
  std::string remote;

  ~Connection() { stream.reset(); }
};

// The Connector's callbacks. They normally run on its thread and must not block.
struct ConnectorEvents {
  std::function<void(std::shared_ptr<Connection>)> established;
  std::function<void(NodeId, std::string)> dial_failed;
  // Reports a rejected handshake. For a dialled connection, `dial_failed` is called as well.
  std::function<void(Refusal, std::string)> refused;
  // Called when the time passed to set_alarm() is reached.
  std::function<void()> alarm;
};

struct ConnectorLimits {
  // The time for the TCP connect and the TLS handshake together, for each address.
  Millis handshake_ms{3'000};
  // The maximum number of unfinished inbound handshakes. Beyond this number, the oldest is dropped.
  std::size_t handshakes_max = 64;
};

class Resolver;

class Connector {
 public:
  // Starts the threads.
  Connector(UniqueFd listener, std::shared_ptr<tls::ContextSource> contexts, ConnectorLimits limits,
            ConnectorEvents events);
  // Closes all unfinished connections. No callback runs afterwards.
  ~Connector();
  Connector(const Connector&) = delete;
  Connector& operator=(const Connector&) = delete;

  // Starts to connect to a node. Exactly one of `established` and `dial_failed` is called as a
  // result. Any thread may call this.
  void dial(NodeId node, const std::string& address);
  // Works like the overload above, but tries already resolved addresses in the given order.
  void dial(NodeId node, std::vector<SocketAddress> addresses);

  // Schedules one call of `alarm`. If an earlier alarm is pending, only that alarm fires. Any
  // thread may call this. The Links actor uses this instead of a CAF timer, which would keep the
  // stopped actor alive until the timer is due.
  void set_alarm(MonotonicTime at);

  std::uint16_t port() const { return port_; }

 private:
  // A connection whose TCP connect or TLS handshake is in progress.
  struct Attempt {
    UniqueFd socket;
    std::unique_ptr<tls::Stream> stream;
    tls::Role role = tls::Role::listener;
    NodeId target;                    // The node being dialled.
    std::vector<SocketAddress> more;  // The addresses not yet tried, in reverse order.
    bool connecting = false;
    // The poll() events that the attempt waits for.
    short wanted = 0;
    MonotonicTime deadline{};
    ~Attempt() { stream.reset(); }
  };
  using Attempts = std::list<Attempt>;
  struct Dial {
    NodeId node;
    std::vector<SocketAddress> addresses;
  };

  void run();
  void wait();
  void take_dials();
  void fire_alarm_if_due();
  void accept_waiting();
  void start_dial(Dial dial);
  // Starts a TCP connect to the next untried address. Returns false if none is left. `why` receives
  // the last connect error.
  bool try_next_address(Attempt& attempt, std::string& why);
  // These three continue an attempt whose socket is ready. They return false when the attempt is
  // over, because it has succeeded or failed.
  bool advance(Attempt& attempt);
  bool finish_connect(Attempt& attempt);
  bool continue_handshake(Attempt& attempt);
  void hand_over(Attempt& attempt);
  void give_up(Attempt& attempt, Refusal reason, const std::string& why);
  // Interrupts the connector thread's poll().
  void wake();

  const std::shared_ptr<tls::ContextSource> contexts_;
  const ConnectorLimits limits_;
  const ConnectorEvents events_;
  const UniqueFd listener_;
  const UniqueFd wakeup_;
  const std::uint16_t port_;
  // No connection is accepted before this time. Only the connector thread uses it.
  MonotonicTime accept_again_{};
  Attempts attempts_;  // Only the connector thread uses this list.
  // For each entry of `attempts_`, whether its socket is ready. Only the connector thread uses it.
  std::vector<bool> ready_;
  std::mutex mutex_;
  std::vector<Dial> dials_;                     // Guarded by `mutex_`.
  MonotonicTime alarm_ = MonotonicTime::max();  // Guarded by `mutex_`.
  bool stopping_ = false;                       // Guarded by `mutex_`.
  std::shared_ptr<Resolver> resolver_;
  std::thread thread_;
};

}  // namespace mainstay::peer_link
