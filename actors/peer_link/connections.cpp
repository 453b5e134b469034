// The part of the Links actor that opens and closes connections. It dials peers, hands
// authenticated connections to BASP (CAF's network protocol), and cleans up after a connection has
// closed.
//
// A Link (link.hpp) holds the state for one peer, and passes through these states:
//
//   waiting      There is no connection. dials() says whether this node dials the peer.
//   connecting   dial() has asked the Connector for a TCP connection and a TLS handshake.
//   joining      open() has handed the connection to BASP. The nodes exchange a Hello, the
//                frame in which a node identifies itself.
//   up           Both Hellos have been accepted (frames.cpp).
//
// Closing takes two steps. end_connection() shuts the socket down and sets `cutting`. Once CAF has
// released the connection, on_connection_closed() returns the link to `waiting`.
//
// Each connection has a unique `token`, so that late events of an earlier connection are ignored. A
// link's `gateway` is the handle of the peer's Links actor. `broker_` is CAF's actor that runs
// BASP, and a scribe is its object for the I/O on one connection.
#include <algorithm>
#include <set>
#include <utility>

#include <caf/all.hpp>
#include <caf/io/all.hpp>

#include "actors/kit/deadline.hpp"
#include "actors/kit/errors.hpp"
#include "actors/peer_link/peer_link.hpp"
#include "actors/peer_link/tls_scribe.hpp"
#include "runtime/base/log.hpp"

namespace mainstay::peer_link {

namespace {

// The allowance for the BASP header, the type name and the forwarding stack that CAF adds to a
// frame.
constexpr std::size_t basp_overhead_bytes_max = 64 * limits::kib;
// The timeout for the BASP handshake of a dialled connection.
constexpr Millis join_ms_max{2'000};
constexpr std::chrono::seconds refusals_logged_every{10};
// A connection that has received data within this time counts as alive. A live peer sends a
// heartbeat at least every 500 ms (kit::SystemOptions).
constexpr Millis alive_within{1'500};

// The port number under which the BASP broker publishes the Links actor. It is only a lookup key,
// so any number works if both sides use it.
constexpr std::uint16_t basp_port = 1;

}  // namespace

// Runs when a dial timer fires. `round` identifies the timer, so that a superseded timer is
// ignored.
void Links::dial(NodeId node, std::uint64_t round) {
  Link* link = find(node);
  if (link == nullptr || link->dial_round != round || link->is_open()) return;
  if (link->report.state != LinkState::waiting) return;
  // A zone drill is a test that cuts one zone off from the others. While it separates this node
  // from the peer, the dial is postponed.
  if (is_isolated_from(link->hello)) return schedule_dial(*link, options_.backoff_ms_max);
  link->report.state = LinkState::connecting;
  link->report.address = link->addresses[link->dials++ % link->addresses.size()];
  connector_->dial(node, link->report.address);
}

void Links::on_dial_failed(const DialFailed& failed) {
  Link* link = find(failed.node);
  if (link == nullptr || link->report.state != LinkState::connecting) return;
  link->report.state = LinkState::waiting;
  if (link->report.last_error != failed.why)
    log_info(component, "node {} at {}: {}", failed.node.value, link->report.address, failed.why);
  link->report.last_error = failed.why;
  schedule_dial(*link, link->backoff.next());
}

// Handles a dialled or accepted connection that has completed its TLS handshake. The connection is
// opened, rejected, or kept until the link's old connection has closed.
void Links::on_connection_ready(const ConnectionReady& ready) {
  Connection& connection = *ready.connection;
  Link* link = find(connection.peer);
  const bool dialled = connection.role == tls::Role::dialler;
  // Only one node of each pair may dial. If both dialled at once, each would close the other's
  // connection.
  if (link == nullptr || dials(connection.peer) != dialled)
    return refuse(Refusal::wrong_node,
                  connection.remote + ": node " + to_string(connection.peer) +
                      (link == nullptr ? " is not a known peer of this node"
                                       : " connected in the wrong direction. This node must open "
                                         "the connection to that node"));
  if (!link->is_open()) return open(*link, connection);
  // A clone of a running node must not take over that node's links.
  if (link->report.state == LinkState::up && silence_of(link->socket.get()) < alive_within)
    return refuse(Refusal::wrong_node,
                  connection.remote + ": node " + to_string(connection.peer) +
                      " is already connected from " + remote_address_of(link->socket.get()) +
                      ". If this repeats, two hosts use the same node ID, for example because a "
                      "virtual machine was cloned. Stop the copy");
  // The peer has dialled again, so it considers the old connection dead. The second connection is
  // opened only after the old one has closed, because BASP would otherwise drop it as a duplicate.
  link->next = ready.connection;
  end_connection(*link, "the peer replaced this connection with a new connection");
}

void Links::on_connection_refused(const ConnectionRefused& refused) {
  refuse(refused.reason, refused.text);
}

// Resets a link after CAF has released its connection.
void Links::on_connection_closed(const ConnectionClosed& closed) {
  Link* link = find(closed.node);
  if (link == nullptr || link->token != closed.token) return;
  set_down(*link, "the connection was closed");
  link->token = 0;
  link->cutting = false;
  link->socket = UniqueFd{};
  link->report.state = LinkState::waiting;
  // Forget a peer that is no longer listed. Otherwise, open the connection that waits to replace
  // this one, or dial again.
  if (!link->listed) {
    links_.erase(closed.node);
  } else if (auto next = std::exchange(link->next, nullptr)) {
    open(*link, *next);
  } else if (dials(closed.node)) {
    schedule_dial(*link, link->backoff.next());
  }
}

// Closes the connection identified by `token` if its handshake has not completed by the deadline.
void Links::end_of_patience(NodeId node, std::uint64_t token) {
  Link* link = find(node);
  if (link != nullptr && link->token == token && link->report.state == LinkState::joining)
    end_connection(*link, "the peer did not identify itself in time");
}

// Handles the exit of a monitored actor, which is the BASP broker, a peer's Links actor or a local
// subscriber.
void Links::on_down(const caf::down_msg& down) {
  if (broker_ && broker_.address() == down.source) {
    const std::string why = "the internal network component stopped: " + kit::text_of(down.reason);
    log_error(component, "{}. This node can no longer communicate with other nodes", why);
    if (options_.on_broken) options_.on_broken(why);
    return quit(kit::failure(why));
  }
  for (auto& [node, link] : links_)
    if (link->gateway && link->gateway.address() == down.source)
      return end_connection(
          *link, "the other node stopped handling this connection: " + kit::text_of(down.reason));
  const auto is_source = [&down](const caf::actor& who) { return who.address() == down.source; };
  subscribers_.erase(std::remove_if(subscribers_.begin(), subscribers_.end(), is_source),
                     subscribers_.end());
  for (auto at = receivers_.begin(); at != receivers_.end();)
    at = is_source(at->second) ? receivers_.erase(at) : std::next(at);
}

// Hands an authenticated connection to BASP. REQUIRES: the link has no open connection.
void Links::open(Link& link, Connection& connection) {
  const NodeId node = connection.peer;
  link.token = connection.token;
  link.socket = duplicate(connection.socket.get());
  link.cutting = false;
  link.flow.restart();
  link.congestion_reported = false;
  link.clock.reset();
  link.round_trip = {};
  link.peer = Party{};
  link.report.state = LinkState::joining;
  const auto weak = caf::actor_cast<caf::weak_actor_ptr>(ctrl());
  auto closed = [weak, node, token = connection.token] {
    if (auto strong = weak.lock())
      caf::anon_send(caf::actor_cast<caf::actor>(strong), ConnectionClosed{node, token});
  };
  const ScribeLimits scribe_limits{options_.frame_bytes_max + basp_overhead_bytes_max,
                                   limits::link_output_bytes_max};
  auto scribe = make_tls_scribe(system(), connection, scribe_limits, std::move(closed));
  after(options_.hello_ms, [this, node, token = link.token] { end_of_patience(node, token); });
  if (connection.role == tls::Role::dialler) return join_as_dialler(link, std::move(scribe));
  // The accepting side publishes this actor on the connection, and waits for the peer's Hello.
  caf::anon_send(broker_, caf::publish_atom::value, std::move(scribe), basp_port,
                 caf::actor_cast<caf::strong_actor_ptr>(this), std::set<std::string>{});
}

// Performs the BASP handshake, which yields the handle of the peer's Links actor. Then sends the
// first Hello.
void Links::join_as_dialler(Link& link, caf::io::scribe_ptr scribe) {
  const NodeId node = link.report.node;
  const std::uint64_t token = link.token;
  request(broker_, join_ms_max, caf::connect_atom::value, std::move(scribe), basp_port)
      .then(
          [this, node, token](caf::node_id&, caf::strong_actor_ptr& gateway,
                              std::set<std::string>&) {
            Link* joined = find(node);
            if (joined == nullptr || joined->token != token || joined->cutting) return;
            if (!gateway)
              return end_connection(*joined,
                                    "the handshake failed because the other node sent no internal "
                                    "address for messages");
            joined->gateway = caf::actor_cast<caf::actor>(gateway);
            monitor(joined->gateway);
            send_hello(*joined);
          },
          [this, node, token](const caf::error& error) {
            Link* failed = find(node);
            if (failed != nullptr && failed->token == token)
              end_connection(*failed, "cannot establish the link: " + kit::text_of(error));
          });
}

// Shuts the socket down. The cleanup follows in on_connection_closed(), once CAF has released the
// connection's scribe (its I/O object).
void Links::end_connection(Link& link, const std::string& why) {
  if (!link.is_open()) return;
  set_down(link, why);
  if (std::exchange(link.cutting, true)) return;
  cut(link.socket.get());
}

// Logs why the connection is ending. If the link was up, also notifies the subscribers. The link
// then stays in the state `joining` until on_connection_closed() runs.
void Links::set_down(Link& link, const std::string& why) {
  if (link.report.state == LinkState::up) {
    ++link.report.disconnects;
    link.dials = static_cast<std::size_t>(  // The address that worked is tried first.
        std::find(link.addresses.begin(), link.addresses.end(), link.report.address) -
        link.addresses.begin());
    log_warn(component, "link to node {} is down: {}", link.report.node.value, why);
    link.report.last_error = why;
    notify_subscribers(PeerDown{link.report.node, link.peer.incarnation, link.peer.boot, why});
    link.report.state = LinkState::joining;
    link.report.protocol = 0;
    link.report.rtt_us = 0;
    dial_the_others(link);
  } else if (!link.cutting && link.is_open()) {
    if (link.report.last_error != why)
      log_info(component, "node {}: {}", link.report.node.value, why);
    link.report.last_error = why;
  }
  if (link.gateway) demonitor(link.gateway);
  link.gateway = nullptr;
}

// Redials all disconnected peers at once after a link was lost. The quorum may depend on a node
// that is reachable again, and backoff could otherwise delay the next attempt for seconds.
void Links::dial_the_others(const Link& lost) {
  for (auto& [node, link] : links_) {
    if (link.get() == &lost || !dials(node) || link->is_open()) continue;
    link->backoff.reset();
    schedule_dial(*link, Millis{0});
  }
}

// Counts a rejected connection in `refused_`, which is indexed by the reason, and logs it.
void Links::refuse(Refusal reason, const std::string& text) {
  const auto at = static_cast<std::size_t>(reason);
  ++refused_[at];
  const MonotonicTime now = kit::now_of(*this);
  // Logging is rate-limited, so that unauthorized clients cannot fill the log.
  if (refused_[at] > 1 && now - refused_logged_[at] < refusals_logged_every) return;
  refused_logged_[at] = now;
  log_warn(component,
           "rejected a peer connection (reason: {}, total rejections for this reason: {}): {}",
           to_string(reason), refused_[at], text);
}

}  // namespace mainstay::peer_link
