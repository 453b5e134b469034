// The state that the Links actor keeps for one peer. All the logic is in the actor.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <caf/actor.hpp>

#include "actors/kit/credit.hpp"
#include "actors/peer_link/clock_offset.hpp"
#include "actors/peer_link/connector.hpp"
#include "actors/peer_link/introduction.hpp"
#include "actors/peer_link/peer_link_api.hpp"
#include "actors/peer_link/round_trip.hpp"
#include "runtime/base/backoff.hpp"

namespace mainstay::peer_link {

inline constexpr const char* component = "peer_link";  // The component name in log lines.
inline constexpr const char* isolation_reason = "a zone drill isolates this node";

// The credit-based flow control of one connection. All counters are in frame bytes since the
// connection opened.
//
// The sender spends credit for each frame. The receiver returns credit by reporting the total that
// it has received. It attaches this total to its own frames, or sends it separately after
// `report_every` bytes.
struct Flow {
  explicit Flow(std::size_t limit_bytes)
      : credit{limit_bytes, limit_bytes / 2}, report_every{limit_bytes / 8} {}

  // Spends credit for a frame. Returns false if the peer must first acknowledge earlier frames.
  bool send(std::size_t bytes) {
    if (!credit.take(bytes)) return false;
    sent += bytes;
    return true;
  }
  // Handles the peer's report of the total bytes that it has received. An impossible total is
  // ignored.
  void taken(std::uint64_t total) {
    if (total <= acknowledged || total > sent) return;
    credit.give(static_cast<std::size_t>(total - acknowledged));
    acknowledged = total;
  }
  // Resets the counters for the next connection.
  void restart() {
    credit.reset();
    sent = acknowledged = received = reported = 0;
  }
  bool must_report() const { return received - reported >= report_every; }

  kit::Credit credit;
  std::size_t report_every;
  std::uint64_t sent = 0;
  std::uint64_t acknowledged = 0;
  std::uint64_t received = 0;
  // The value of `received` that was last reported to the peer.
  std::uint64_t reported = 0;
};

struct Link {
  Link(NodeId node, Backoff waits, std::size_t credit_bytes) : backoff{waits}, flow{credit_bytes} {
    report.node = node;
  }

  bool is_open() const { return token != 0; }

  LinkReport report;  // The peer's address and identity, and the link's state and counters.
  // False once the peer has been removed from the list of peers.
  bool listed = true;
  std::vector<std::string> addresses;  // The addresses at which the peer may be reachable.
  std::size_t dials = 0;               // Selects the address for the next attempt.
  Backoff backoff;
  // Increases with each scheduled dial, so that an outdated dial timer is ignored.
  std::uint64_t dial_round = 0;

  // The fields from `token` to `congestion_reported` describe the current connection. They are
  // valid from the moment that the connection is handed to CAF until CAF has released it.
  std::uint64_t token = 0;  // Identifies the connection. It is 0 if there is none.
  UniqueFd socket;          // A duplicate descriptor, used to shut the connection down.
  // True after the socket has been shut down, until CAF has released the connection.
  bool cutting = false;
  caf::actor gateway;  // The peer's Links actor.
  Party peer;
  ClusterId cluster;
  wire::Hello hello;
  // The protocol version that both nodes have agreed on, or 0 before the first Hello.
  std::uint32_t version = 0;
  Flow flow;
  ClockOffset clock;
  RoundTrip round_trip;
  bool congestion_reported = false;

  // An authenticated connection that will be opened once the current connection has closed.
  std::shared_ptr<Connection> next;
};

}  // namespace mainstay::peer_link
